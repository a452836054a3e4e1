package io.quorate.server.http;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.server.pacing.SharedResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The HTTP pages by path. Pages answer asynchronously.
public final class HttpPages {
  static final String TEXT = "text/plain; charset=utf-8";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  static final String JSON = "application/json";

  /// An HTTP response. Its body is encoded already, so that many readers can share it.
  ///
  /// @param location the target of a redirection
  /// @param gzipped compresses the body at its first call
  record Answer(
      HttpResponseStatus status,
      String type,
      ByteString body,
      @Nullable String location,
      Supplier<ByteString> gzipped) {
    Answer(HttpResponseStatus status, String type, ByteString body, @Nullable String location) {
      this(status, type, body, location, Suppliers.memoize(() -> Gzip.compress(body))::get);
    }

    Answer(HttpResponseStatus status, String type, String body) {
      this(status, type, ByteString.copyFromUtf8(body), null);
    }

    static Answer ok(String type, String body) {
      return new Answer(HttpResponseStatus.OK, type, body);
    }
  }

  /// The recipient of a page.
  interface Reader {
    void answer(Answer answer);

    /// Runs one step of the work that builds a page. An exception in that step fails only this
    /// request, because pages do not change the node.
    void take(Runnable step);
  }

  /// Builds a page. It must not change the node.
  interface Page {
    /// Builds the page for one request, and passes it to the reader.
    ///
    /// @param query the values of the query parameters by name
    /// @param reader the recipient of the page. It runs this method, and the page must run any
    ///   later step of its work through the reader too
    void show(Map<String, List<String>> query, Reader reader);
  }

  private final Map<String, Page> pages;
  private final BrowserRules rules;
  private final @Nullable HttpApi api;

  HttpPages(Map<String, Page> pages) {
    this(pages, BrowserRules.DEFAULT, null);
  }

  private HttpPages(Map<String, Page> pages, BrowserRules rules, @Nullable HttpApi api) {
    this.pages = pages;
    this.rules = rules;
    this.api = api;
  }

  /// Creates the pages for monitoring (etcd-H1 to H4, H6).
  ///
  /// @param counts counts the results of the probes
  /// @param metrics writes all metrics in the Prometheus format
  /// @param nextIteration runs a task on the node loop, after the loop has read its sockets again
  public static HttpPages toWatch(
      Health health, HealthCounts counts, Supplier<String> metrics, Executor nextIteration) {
    var pages = new TreeMap<String, Page>();
    pages.put("/health", new HealthPage(health, counts));
    new ReadyPages(health, counts).addTo(pages);
    var text = new SharedResult<>(() -> Answer.ok(PROMETHEUS, metrics.get()), nextIteration);
    pages.put(
        "/metrics",
        (_, reader) -> text.request(answer -> reader.take(() -> reader.answer(answer.get()))));
    return new HttpPages(pages);
  }

  /// Returns these pages together with the page `/version` (etcd-H5).
  ///
  /// @param version the version of Quorate
  public HttpPages withVersion(Health health, String version, String etcdVersion) {
    var more = new TreeMap<>(pages);
    more.put(
        "/version",
        (query, reader) -> {
          boolean begun = health.hasBegun();
          reader.answer(
              Answer.ok(
                  JSON,
                  "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\",\"quorate\":\"%s\"}"
                      .formatted(
                          etcdVersion,
                          begun ? etcdVersion : "not_decided",
                          begun ? etcdVersion : "unknown",
                          version)));
        });
    return new HttpPages(more, rules, api);
  }

  /// Adds the files of the console, which needs the JSON gateway.
  public HttpPages withConsole() {
    var more = new TreeMap<>(pages);
    ConsoleFiles.addTo(more);
    return new HttpPages(more, rules, api);
  }

  public HttpPages with(BrowserRules others) {
    return new HttpPages(pages, others, api);
  }

  /// Adds an API beside the pages.
  public HttpPages with(HttpApi added) {
    return new HttpPages(pages, rules, added);
  }

  BrowserRules rules() {
    return rules;
  }

  @Nullable HttpApi api() {
    return api;
  }

  @Nullable Page at(String path) {
    return pages.get(path);
  }
}
