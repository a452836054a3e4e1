package io.quorate.cli.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/// Serves the lab's page and its runs on the loopback address, and only to that page.
///
/// | request | answer |
/// | --- | --- |
/// | `GET /`, `GET /FILE` | a file of the page |
/// | `POST /run` | the [Show] of a request; `{}` stands for the first run |
/// | `POST /save` | the same as one HTML file |
public final class LabServer implements AutoCloseable {
  private static final String ADDRESS = "127.0.0.1";
  private static final int MAX_BODY_BYTES = 1 << 20;

  /// The allowed values of the header `Host`. Any port is allowed, so that a tunnel works.
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:[0-9]+)?");

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private record Answer(int status, String type, String body) {
    static Answer error(int status, String message) {
      return new Answer(status, "text/plain", message + "\n");
    }
  }

  private final HttpServer http;
  private final Programme programme;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private LabServer(HttpServer http, Programme programme) {
    this.http = http;
    this.programme = programme;
  }

  /// Starts the lab's HTTP server on the loopback address.
  ///
  /// @param port the port to listen on, or 0 for any free port
  public static LabServer start(int port, Programme programme) throws IOException {
    HttpServer http;
    try {
      http = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(ADDRESS), port), 0);
    } catch (IOException e) {
      throw new IOException(
          "cannot listen at %s:%s: %s. Choose another --port, or leave it out."
              .formatted(ADDRESS, port, e.getMessage()),
          e);
    }
    var server = new LabServer(http, programme);
    http.createContext("/", server::handle);
    http.setExecutor(server.threads);
    http.start();
    return server;
  }

  InetSocketAddress address() {
    return http.getAddress();
  }

  public String url() {
    return "http://%s:%s/".formatted(ADDRESS, address().getPort());
  }

  @Override
  public void close() {
    http.stop(0);
    threads.shutdownNow();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      var answer = answer(exchange);
      var headers = exchange.getResponseHeaders();
      headers.set("Content-Type", answer.type + "; charset=utf-8");
      headers.set("Content-Security-Policy", POLICY);
      headers.set("Cross-Origin-Resource-Policy", "same-origin");
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Cache-Control", "no-store");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(answer.status, -1);
      } else {
        var body = answer.body.getBytes(UTF_8);
        exchange.sendResponseHeaders(answer.status, body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    if (isForeign(exchange.getRequestHeaders())) {
      return Answer.error(
          403, "The lab answers only its own page. Enter %s in the address bar.".formatted(url()));
    }
    var path = exchange.getRequestURI().getPath();
    var method = exchange.getRequestMethod();
    var file = path.equals("/") ? LabPage.INDEX : path.substring(1);
    if (path.equals("/run") || path.equals("/save")) {
      return method.equals("POST")
          ? run(exchange, path.equals("/save"))
          : wrongMethod(exchange, "POST");
    } else if (!LabPage.FILES.contains(file)) {
      return Answer.error(404, "There is no such page. The lab is at " + url());
    } else if (!method.equals("GET") && !method.equals("HEAD")) {
      return wrongMethod(exchange, "GET, HEAD");
    }
    var type = file.endsWith(".js") ? "javascript" : file.endsWith(".css") ? "css" : "html";
    return new Answer(200, "text/" + type, LabPage.read(file));
  }

  private static Answer wrongMethod(HttpExchange exchange, String allowed) {
    exchange.getResponseHeaders().set("Allow", allowed);
    return Answer.error(405, "This path takes only %s.".formatted(allowed));
  }

  /// Whether a request comes from another site. The check of `Host` stops DNS rebinding.
  /// `Sec-Fetch-Site` covers the requests for which browsers send no `Origin`.
  private static boolean isForeign(Headers headers) {
    var host = headers.getFirst("Host");
    var origin = headers.getFirst("Origin");
    var site = headers.getFirst("Sec-Fetch-Site");
    return host == null
        || !LOCAL_HOST.matcher(host).matches()
        || (origin != null && !origin.equals("http://" + host))
        || (site != null && !site.equals("same-origin") && !site.equals("none"));
  }

  private Answer run(HttpExchange exchange, boolean asFile) throws IOException {
    var body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      return Answer.error(413, "The request is larger than 1 MiB.");
    }
    try {
      return execute(parse(body), asFile);
    } catch (IllegalArgumentException e) {
      return Answer.error(400, String.valueOf(e.getMessage()));
    } catch (RuntimeException | AssertionError e) {
      LoggerFactory.getLogger(LabServer.class).error("a run of the lab failed", e);
      return Answer.error(500, "The run failed: %s. The terminal has the details.".formatted(e));
    }
  }

  /// Executes the requested simulation run. Only one executes at a time, which bounds the memory.
  private synchronized Answer execute(JsonObject request, boolean asFile) {
    var show = programme.show(request.isEmpty() ? programme.opening() : request);
    return asFile
        ? new Answer(200, "text/html", LabPage.standalone(show))
        : new Answer(200, "application/json", show.toJson());
  }

  private static JsonObject parse(byte[] body) {
    try {
      if (JsonParser.parseString(new String(body, UTF_8)) instanceof JsonObject object) {
        return object;
      }
    } catch (JsonParseException e) {
      throw new IllegalArgumentException("the request is not valid JSON", e);
    }
    throw new IllegalArgumentException("the request must be a JSON object");
  }
}
