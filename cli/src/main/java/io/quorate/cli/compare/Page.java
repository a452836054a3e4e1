package io.quorate.cli.compare;

import com.google.gson.Gson;
import io.quorate.cli.compare.Advice.Sentence;
import io.quorate.cli.compare.Measure.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// A self-contained HTML page with the figures of a run. It needs no network and no script, is also
/// well-formed XML, and contains the figures as JSON.
public final class Page {
  private static final String STYLE = "page.css";

  private final Figures figures;
  private final StringBuilder html = new StringBuilder();

  private Page(Figures figures) {
    this.figures = figures;
  }

  public static String of(Figures figures) {
    var page = new Page(figures);
    page.write();
    return page.html.toString();
  }

  /// Returns the figures and the ranked configurations as JSON, without the sentences of advice.
  public static String json(Figures figures) {
    return new Gson().toJson(figures);
  }

  /// Escapes text for HTML, also within quotes.
  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  private void line(String template, Object... values) {
    var escaped =
        Arrays.stream(values).map(value -> escape(String.valueOf(value))).toArray(Object[]::new);
    html.append(String.format(Locale.ROOT, template, escaped)).append('\n');
  }

  private void write() {
    html.append("<!DOCTYPE html>\n");
    line("<html lang=\"en\"><head><meta charset=\"utf-8\"/>");
    line("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>");
    line("<title>Quorate: %s compared</title>", ResultFormatter.list(figures.protocols()));
    html.append("<style>\n").append(style()).append("</style></head>\n<body><main>\n");
    head();
    verdict();
    advice();
    for (var part : Part.values()) {
      part(part);
      if (part == Part.TAKEOVER) {
        partitions();
      }
    }
    tables();
    method();
    // The JSON is safe inside a script element, because Gson escapes characters that could end the
    // element.
    html.append("<script type=\"application/json\" id=\"figures\">").append(json(figures));
    html.append("</script>\n</main></body></html>\n");
  }

  private static String style() {
    try (InputStream in = Page.class.getResourceAsStream(STYLE)) {
      if (in == null) {
        throw new IllegalStateException("the resource " + STYLE + " is missing");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the resource " + STYLE, e);
    }
  }

  private int placeOf(String protocol) {
    return figures.protocols().indexOf(protocol);
  }

  private void head() {
    var setting = figures.setting();
    if (figures.recommendation() != null) {
      recommendation(figures.recommendation());
    }
    line("<h1>Which consensus protocol: %s?</h1>", ResultFormatter.list(figures.protocols()));
    line(
        "<p>Store, clients and faults are the same for all; only the protocol differs. All figures"
            + " were measured by one run of <code>%s</code>.</p>",
        setting.command());
    line("<p class=\"soft\">%s</p>", setting.machine());
    html.append("<p>");
    for (var protocol : figures.protocols()) {
      line(
          "<span class=\"key\"><svg viewBox=\"0 0 28 12\" aria-hidden=\"true\"><rect class=\"s%s\""
              + " x=\"0\" y=\"1\" width=\"28\" height=\"4\"/><path class=\"curve s%s\" d=\"M0 10"
              + " H28\"/></svg>%s</span>",
          placeOf(protocol), placeOf(protocol), protocol);
    }
    html.append("</p>\n");
  }

  // The methods below write the sections with advice.

  private void recommendation(Recommendation recommendation) {
    int start = html.length();
    line("<section id=\"recommendation\"><h1>Recommended configuration</h1>");
    line("<p class=\"lead\">%s</p>", recommendation.lead());
    recommendation.best().commands().forEach(each -> line("<pre><code>%s</code></pre>", each));
    line("<h3>%s</h3>", recommendation.times().title());
    table(recommendation.times());
    bullets(recommendation.notes());
    line("<h3>What other choices would change</h3>");
    bullets(recommendation.alternatives());
    line("<p class=\"soft\">%s</p>", Recommendation.RULE);
    line("</section>");
    // The names of options are wrapped in a span, because a browser would otherwise break lines
    // within them.
    var section =
        html.substring(start).replaceAll(" (--[a-z-]+)", " <span class=\"flag\">$1</span>");
    html.replace(start, html.length(), section);
  }

  private void bullets(List<String> sentences) {
    line("<ul>");
    sentences.forEach(sentence -> line("<li>%s</li>", sentence));
    line("</ul>");
  }

  private void verdict() {
    line("<h2>In short</h2>");
    line("<div class=\"cards\">");
    for (var verdict : ShortAnswer.of(figures)) {
      line("<div class=\"verdict\"><h3>");
      line(
          "<span class=\"choice t%s\">%s</span></h3>",
          placeOf(verdict.protocol()), verdict.protocol());
      verdict.paragraphs().forEach(this::paragraph);
      line("</div>");
    }
    line("</div>");
    ShortAnswer.remarks(figures).forEach(remark -> line("<p><strong>%s</strong></p>", remark));
  }

  private void paragraph(ShortAnswer.Paragraph paragraph) {
    if (paragraph.reasons().isEmpty()) {
      line("<p class=\"soft\">%s</p>", paragraph.lead());
      return;
    }
    line("<h4>%s</h4>", paragraph.lead());
    bullets(paragraph.reasons());
  }

  private void advice() {
    var sentences = Advice.of(figures);
    Predicate<Sentence> alike = each -> each.chosen().size() == figures.protocols().size();
    var telling = sentences.stream().filter(alike.negate()).toList();
    var silent = sentences.stream().filter(alike).toList();
    line("<h2>Recommendations</h2>");
    line(
        "<p>This run compared the protocols for %s purposes. For %s of them there is a clear"
            + " winner; for the other %s there is no clear difference, or too few samples. Choose"
            + " by the purposes that matter to you.</p>",
        sentences.size(), telling.size(), silent.size());
    list(telling);
    if (!silent.isEmpty()) {
      line("<details><summary>No clear difference (%s)</summary>", silent.size());
      list(silent);
      line("</details>");
    }
  }

  private void list(List<Sentence> sentences) {
    line("<ul class=\"advice\">");
    for (var sentence : sentences) {
      html.append("<li>");
      if (sentence.chosen().size() < figures.protocols().size()) {
        for (var protocol : sentence.chosen()) {
          line("<span class=\"choice t%s\">%s</span>", placeOf(protocol), protocol);
        }
      }
      line("<span class=\"concern\">%s:</span> %s</li>", sentence.concern(), sentence.because());
    }
    line("</ul>");
  }

  // The methods below write the sections with the measured figures.

  private void part(Part part) {
    if (figures.metrics().stream().noneMatch(metric -> metric.measure().part() == part)) {
      return;
    }
    line("<h2>%s</h2>", part.title());
    line("<p class=\"soft\">%s</p>", part.explanation());
    var all =
        Arrays.stream(Measure.values())
            .filter(measure -> measure.part() == part && !figures.of(measure).isEmpty())
            .toList();
    Predicate<Measure> differs =
        measure -> figures.of(measure).stream().anyMatch(Metric::hasDifference);
    charts(all.stream().filter(differs).toList());
    var alike = all.stream().filter(differs.negate()).toList();
    if (!alike.isEmpty()) {
      line("<details><summary>No clear difference (%s)</summary>", alike.size());
      charts(alike);
      line("</details>");
    }
  }

  private void charts(List<Measure> measures) {
    line("<div class=\"cards\">");
    for (var measure : measures) {
      figure(
          measure.title(),
          "%s, %s is better".formatted(measure.unit(), measure.better().word()),
          Plot.bars(figures.of(measure)));
      if (measure == Measure.TAKEOVER_PROCESS || measure == Measure.TAKEOVER_HOST) {
        for (var metric : figures.of(measure)) {
          figure(
              "%s, %s nodes".formatted(measure.title(), metric.nodes()),
              "share of runs in which writes had resumed by then",
              Plot.shares(metric));
        }
      }
    }
    line("</div>");
  }

  private void figure(String title, String caption, String drawing) {
    line("<figure><h3>%s</h3><figcaption>%s</figcaption>", title, caption);
    html.append(drawing).append("</figure>\n");
  }

  private void partitions() {
    var sizes = figures.partitions().stream().map(PartitionFigure::nodes).distinct().toList();
    if (sizes.isEmpty()) {
      return;
    }
    line("<h2>Partial partitions, simulated</h2>");
    line(
        "<p class=\"soft\">The longest time without an answered write at any node, as the median of"
            + " the runs. A partition lasts ten election timeouts of a second. Green: writes"
            + " resumed within four election timeouts in every run. Red: in no run. Grey: no node"
            + " reaches a majority, so there can be no leader. In the drawings, the leader is"
            + " filled, and lines are links that still work.</p>");
    line("<div class=\"cards\">");
    for (int nodes : sizes) {
      matrix(nodes);
    }
    line("</div>");
  }

  private void matrix(int nodes) {
    line("<figure><h3>%s nodes</h3><table class=\"matrix\"><thead><tr><th>partition</th>", nodes);
    figures.protocols().forEach(protocol -> line("<th>%s</th>", protocol));
    line("</tr></thead><tbody>");
    var all = figures.partitions().stream().filter(each -> each.nodes() == nodes).toList();
    for (var kind : all.stream().map(PartitionFigure::partition).distinct().toList()) {
      html.append("<tr><th scope=\"row\">").append(Plot.links(kind, nodes));
      line("%s</th>", kind.label());
      all.stream().filter(each -> each.partition() == kind).forEach(this::cell);
      line("</tr>");
    }
    line("</tbody></table></figure>");
  }

  private void cell(PartitionFigure figure) {
    var pause = ResultFormatter.seconds(figure.gap().median());
    if (!figure.partition().leavesQuorum(figure.nodes())) {
      line("<td class=\"none\">–</td>");
    } else if (figure.isAlwaysInTime()) {
      line("<td class=\"good\">%s</td>", pause);
    } else if (figure.inTime() == 0) {
      line("<td class=\"bad\">never</td>");
    } else {
      line("<td class=\"partly\">%s, %s of %s</td>", pause, figure.inTime(), figure.runs());
    }
  }

  private void tables() {
    line("<h2>All figures</h2>");
    for (var sheet : Sheet.of(figures)) {
      line("<details><summary>%s</summary>", sheet.title());
      table(sheet);
      line("</details>");
    }
  }

  private void table(Sheet sheet) {
    line("<div class=\"wide\"><table><thead><tr>");
    sheet.heads().forEach(head -> line("<th>%s</th>", head.toLowerCase(Locale.ROOT)));
    line("</tr></thead><tbody>");
    for (var row : sheet.rows()) {
      html.append("<tr>");
      row.forEach(cell -> line("<td>%s</td>", cell));
      html.append("</tr>\n");
    }
    line("</tbody></table></div>");
  }

  private void method() {
    line("<h2>How to read this</h2>");
    line(
        "<p>A figure is the median of its samples. The range in brackets, and the line over a bar,"
            + " is its 95 %% confidence interval (for fewer than six samples, the minimum and the"
            + " maximum). Two protocols differ clearly only if there are at least four samples of"
            + " each, these ranges do not overlap, and the medians differ by more than 5 %%. For"
            + " real processes, about one in thirty comparisons shows a difference by chance.</p>");
    line(
        "<p>Simulated figures are in virtual time, so the same seeds give the same figures on any"
            + " machine. Figures of real processes depend on this machine, where three nodes and"
            + " their clients share %s cores. Compare them with each other, not with those of"
            + " another run.</p>",
        Runtime.getRuntime().availableProcessors());
  }
}
