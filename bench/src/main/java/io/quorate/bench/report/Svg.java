package io.quorate.bench.report;

import java.util.Locale;

/// An SVG picture. It has its own white background, so it is legible on light and on dark pages.
public final class Svg {
  static final String INK = "#1f2328";
  static final String MUTED = "#59636e";
  static final String GRID = "#d8dee4";

  /// The two colours for series, blue and orange, which colour-blind readers can also tell apart.
  static final String BLUE = "#0a64b4";

  static final String ORANGE = "#c24e00";

  /// Which part of a text label is placed at the label's x position.
  enum Anchor {
    START,
    MIDDLE,
    END
  }

  private final StringBuilder text = new StringBuilder();

  Svg(String title, String subtitle, int width, int height) {
    text.append(
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" \
        role="img" font-family="Helvetica, Arial, sans-serif" font-size="13">
        <title>%3$s</title>
        <rect width="%1$s" height="%2$s" rx="8" fill="#ffffff"/>
        <text x="20" y="30" font-size="16" font-weight="bold" fill="%4$s">%3$s</text>
        """
            .formatted(width, height, escaped(title), INK));
    label(20, 50, Anchor.START, MUTED, subtitle);
  }

  private static String escaped(String plain) {
    return plain.replace("&", "&amp;").replace("<", "&lt;");
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  /// Draws a text label.
  ///
  /// @param y the position of the text's baseline
  void label(double x, double y, Anchor anchor, String colour, String content) {
    text.append(
        "<text x=\"%s\" y=\"%s\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n"
            .formatted(
                number(x),
                number(y),
                anchor.name().toLowerCase(Locale.ROOT),
                colour,
                escaped(content)));
  }

  void line(double x1, double y1, double x2, double y2, String colour, int width) {
    text.append(
        "<line x1=\"%s\" y1=\"%s\" x2=\"%s\" y2=\"%s\" stroke=\"%s\" stroke-width=\"%s\"/>\n"
            .formatted(number(x1), number(y1), number(x2), number(y2), colour, width));
  }

  void dot(double x, double y, double radius, String colour) {
    text.append(
        "<circle cx=\"%s\" cy=\"%s\" r=\"%s\" fill=\"%s\"/>\n"
            .formatted(number(x), number(y), number(radius), colour));
  }

  @Override
  public String toString() {
    return text + "</svg>\n";
  }

  void legend(double x, double y, String colour, String name) {
    dot(x, y - 4, 5, colour);
    label(x + 10, y, Anchor.START, colour, name);
  }
}
