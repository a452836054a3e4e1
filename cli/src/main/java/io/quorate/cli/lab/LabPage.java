package io.quorate.cli.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/// Provides the files of the lab's web page, either separately or combined into one HTML file.
public final class LabPage {
  static final String INDEX = "index.html";

  static final List<String> FILES =
      List.of(
          INDEX,
          "lab.css",
          "main.js",
          "address.js",
          "board.js",
          "clients.js",
          "controls.js",
          "diagram.js",
          "dom.js",
          "geometry.js",
          "guide.js",
          "inspector.js",
          "logs.js",
          "panel.js",
          "player.js",
          "recording.js",
          "session.js");

  private static final String STYLE = "<link rel=\"stylesheet\" href=\"lab.css\">";
  private static final String SCRIPT = "<script type=\"module\" src=\"main.js\"></script>";

  private LabPage() {}

  /// Returns a resource of this package, such as one of [#FILES].
  static String read(String name) {
    try (var in = LabPage.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the resource %s is missing".formatted(name));
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a page that contains its style, its modules and a run, and may load nothing else.
  public static String standalone(Show show) {
    var imports = new JsonObject();
    for (var name : FILES) {
      if (name.endsWith(".js")) {
        imports.addProperty("lab/" + name, moduleUrl(name));
      }
    }
    var map = "{\"imports\":%s}".formatted(imports);
    var head =
        """
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; \
        script-src data: 'sha256-%s'; style-src data:; img-src data:; base-uri 'none'; \
        form-action 'none'">
        <link rel="stylesheet" href="%s">\
        """
            .formatted(sha256(map), dataUrl("text/css", read("lab.css")));
    var scripts =
        """
        <script type="importmap">%s</script>
        <script type="module" src="%s"></script>
        <script type="application/json" id="saved">%s</script>\
        """
            .formatted(map, moduleUrl("main.js"), show.toJson());
    return read(INDEX).replace(STYLE, head).replace(SCRIPT, scripts);
  }

  /// Encodes a JavaScript module as a `data:` URL. Such a module has no folder, so its imports of
  /// other modules are changed to use the import map.
  private static String moduleUrl(String name) {
    return dataUrl("text/javascript", read(name).replace(" from './", " from 'lab/"));
  }

  private static String dataUrl(String type, String content) {
    return "data:%s;charset=utf-8;base64,%s"
        .formatted(type, Base64.getEncoder().encodeToString(content.getBytes(UTF_8)));
  }

  private static String sha256(String text) {
    try {
      var hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      return Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
