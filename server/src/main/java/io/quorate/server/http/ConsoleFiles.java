package io.quorate.server.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The static files of the console. Only the listed files are served, so no request can name
/// another resource.
final class ConsoleFiles {
  private static final String PATH = "/console/";
  private static final String RESOURCES = "/io/quorate/server/console/";

  private static final List<String> FILES =
      List.of(
          "actions.js",
          "activity.js",
          "api.js",
          "app.js",
          "backup.js",
          "bytes.js",
          "chart.js",
          "cluster.js",
          "console.css",
          "coordination.js",
          "dev.js",
          "dialog.js",
          "difference.js",
          "distances.js",
          "download.js",
          "editor.js",
          "events.js",
          "feed.js",
          "format.js",
          "grid.js",
          "groups.js",
          "history.js",
          "icon.svg",
          "json.js",
          "key-actions.js",
          "keys.js",
          "listing.js",
          "live.js",
          "load.js",
          "local-reads.js",
          "login.js",
          "machine.js",
          "map.js",
          "matches.js",
          "nodes.js",
          "overview.js",
          "placement.js",
          "previews.js",
          "problems.js",
          "queues.js",
          "rates.js",
          "readable-keys.js",
          "route.js",
          "scan.js",
          "sizes.js",
          "summary.js",
          "tree.js",
          "user-actions.js",
          "users.js",
          "widgets.js",
          "znodes.js");

  private ConsoleFiles() {}

  static void addTo(Map<String, HttpPages.Page> pages) {
    // The target of the redirect is relative, so that it also works behind a proxy that adds a path
    // prefix.
    var moved =
        new HttpPages.Answer(
            HttpResponseStatus.FOUND, HttpPages.TEXT, ByteString.EMPTY, "console/");
    pages.put("/", (query, reader) -> reader.answer(moved));
    pages.put("/console", (query, reader) -> reader.answer(moved));
    pages.put(PATH, own("index.html"));
    FILES.forEach(name -> pages.put(PATH + name, own(name)));
    for (var name : WebLibraries.names()) {
      pages.put(PATH + "lib/" + name, new File(name, () -> WebLibraries.read(name)));
    }
  }

  private static File own(String name) {
    return new File(name, () -> WebLibraries.resource(RESOURCES + name));
  }

  /// A file of the console. It is read when it is first requested.
  private static final class File implements HttpPages.Page {
    private final String type;
    private final Supplier<String> source;
    private HttpPages.@Nullable Answer answer;

    File(String name, Supplier<String> source) {
      this.source = source;
      this.type =
          switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "js" -> "text/javascript; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> throw new IllegalArgumentException(name + " has no known type");
          };
    }

    @Override
    public void show(Map<String, List<String>> query, HttpPages.Reader reader) {
      if (answer == null) {
        answer = HttpPages.Answer.ok(type, source.get());
      }
      reader.answer(answer);
    }
  }
}
