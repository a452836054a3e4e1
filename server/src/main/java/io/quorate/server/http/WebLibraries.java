package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;

/// The libraries that Quorate's pages import from `lib/`. They come from WebJars.
public final class WebLibraries {
  private static final String WEBJARS = "/META-INF/resources/webjars/";

  /// The path of each library in its WebJar. The versions in these paths must match
  /// `server/pom.xml`.
  private static final Map<String, String> FILES =
      Map.of(
          "preact.js", "preact/10.28.0/dist/preact.module.js",
          "uplot.js", "uplot/1.6.30/dist/uPlot.esm.js",
          "uplot.css", "uplot/1.6.30/dist/uPlot.min.css");

  private WebLibraries() {}

  public static Set<String> names() {
    return FILES.keySet();
  }

  /// Returns the content of a library's file.
  ///
  /// @param name one of [#names]
  public static String read(String name) {
    var file = FILES.get(name);
    if (file == null) {
      throw new IllegalArgumentException("there is no library " + name);
    }
    return resource(WEBJARS + file);
  }

  static String resource(String path) {
    try (var in = WebLibraries.class.getResourceAsStream(path)) {
      if (in == null) {
        throw new IllegalStateException(path + " is not on the class path");
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
