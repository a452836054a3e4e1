package io.quorate.move.ports;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// An HTTP URL of a server.
///
/// @param host the host name or IP address; an IPv6 address is in brackets
/// @param path empty, or a slash and the name of a group
public record Url(boolean isTls, String host, int port, String path) {
  private static final int MAX_PORT = 65_535;
  private static final Pattern FORM =
      Pattern.compile("(https?)://([\\w.-]+|\\[[^]\\s]+]):([0-9]{1,5})(?:/|(/\\S+))?");

  /// Parses an HTTP or HTTPS URL with a port. Returns nothing for any other text, such as the URL
  /// of a Unix socket.
  public static Optional<Url> parse(String text) {
    var parts = FORM.matcher(text);
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > MAX_PORT) {
      return Optional.empty();
    }
    return Optional.of(
        new Url(
            parts.group(1).equals("https"),
            parts.group(2),
            Integer.parseInt(parts.group(3)),
            Objects.requireNonNullElse(parts.group(4), "")));
  }

  /// Parses a list of URLs, and leaves out the texts that [#parse] does not accept.
  public static List<Url> parseAll(List<String> texts) {
    return texts.stream().flatMap(text -> parse(text).stream()).toList();
  }

  /// Whether the URL names a loopback or wildcard address, so that it leads to a different server
  /// on each host.
  public boolean isLocal() {
    return host.matches("localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[::1?]");
  }

  @Override
  public String toString() {
    return "%s://%s:%s%s".formatted(isTls ? "https" : "http", host, port, path);
  }
}
