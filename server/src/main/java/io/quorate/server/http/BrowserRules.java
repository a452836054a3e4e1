package io.quorate.server.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps foreign web pages from using a node through a visitor's browser (etcd-H7, H8).
///
/// Browsers send `Origin` with each POST and each WebSocket, so a request with a foreign origin is
/// refused. With DNS rebinding, a page can also point its own host name at the node, and its origin
/// then does not look foreign. So a plaintext request of a browser must use a host name that no
/// stranger controls. With TLS, the certificate prevents that attack.
///
/// A node assumes that a request comes from a browser if the request has an `Origin` header, or has
/// `Accept-Language` but no `Sec-Fetch-Mode`.
public final class BrowserRules {
  private static final String ALL = "*";
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  private static final HttpPages.Answer FOREIGN_ORIGIN =
      new HttpPages.Answer(
          HttpResponseStatus.FORBIDDEN,
          HttpPages.TEXT,
          "this web page may not use the node: to allow it, add its origin to --cors\n");
  private static final HttpPages.Answer UNKNOWN_HOST =
      new HttpPages.Answer(
          HttpResponseStatus.MISDIRECTED_REQUEST,
          HttpPages.TEXT,
          "the node does not answer to this host name: use TLS, or add it to --host-whitelist\n");

  static final BrowserRules DEFAULT = new BrowserRules(List.of(), List.of(), List.of());

  private final Set<String> origins;
  private final Set<String> whitelist;
  private final Set<String> advertised;

  /// Creates the rules from the node's flags.
  ///
  /// @param origins the allowed origins, from `--cors`
  /// @param whitelist the allowed hosts, from `--host-whitelist`
  /// @param advertised the hosts of the advertised client URLs
  public BrowserRules(List<String> origins, List<String> whitelist, List<String> advertised) {
    this.origins = normalized(origins, BrowserRules::origin);
    this.whitelist = normalized(whitelist, BrowserRules::hostName);
    this.advertised = normalized(advertised, BrowserRules::hostName);
  }

  private static Set<String> normalized(List<String> all, UnaryOperator<String> normal) {
    return all.stream().map(normal).collect(Collectors.toUnmodifiableSet());
  }

  /// Normalizes an origin to the form that browsers write: in lower case, without a final slash or
  /// a default port.
  private static String origin(String url) {
    var origin = url.toLowerCase(Locale.ROOT);
    origin = withoutSuffix(origin, "/");
    return withoutSuffix(origin, origin.startsWith("https:") ? ":443" : ":80");
  }

  private static String withoutSuffix(String text, String suffix) {
    return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
  }

  /// Returns a host name in lower case, without port and brackets.
  private static String hostName(String host) {
    var name = host.toLowerCase(Locale.ROOT);
    int bracket = name.indexOf(']');
    if (name.startsWith("[") && bracket > 0) {
      return name.substring(1, bracket);
    }
    int colon = name.indexOf(':');
    return colon >= 0 && colon == name.lastIndexOf(':') ? name.substring(0, colon) : name;
  }

  /// Returns the response that refuses a request from a foreign origin or for an unknown host.
  ///
  /// @param host the requested host with its port, as the client wrote it
  /// @return null if the request may be served
  HttpPages.@Nullable Answer refusal(HttpHeaders request, String host, boolean isTls) {
    var origin = request.get(HttpHeaderNames.ORIGIN);
    if (!isTls && !allowsHost(hostName(host), origin != null || isPlainGetOfBrowser(request))) {
      return UNKNOWN_HOST;
    }
    if (origin == null || isListed(origin)) {
      return null;
    }
    var own = origin((isTls ? "https://" : "http://") + host);
    return own.equals(origin(origin)) ? null : FOREIGN_ORIGIN;
  }

  /// Whether a request without TLS comes from a browser. `Origin` does not show that, because a GET
  /// to the page's own host has none. But browsers add `Accept-Language`, which a page cannot
  /// remove. Node.js adds that header too, and is told apart by `Sec-Fetch-Mode`. A page cannot set
  /// `Sec-Fetch-Mode`, and browsers send it only with TLS or to loopback.
  private static boolean isPlainGetOfBrowser(HttpHeaders request) {
    return request.contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !request.contains("Sec-Fetch-Mode");
  }

  private boolean allowsHost(String name, boolean isFromBrowser) {
    if (!whitelist.isEmpty()) {
      return whitelist.contains(ALL) || whitelist.contains(name);
    }
    return !isFromBrowser
        || name.equals("localhost")
        || advertised.contains(name)
        || NetUtil.isValidIpV4Address(name)
        || NetUtil.isValidIpV6Address(name);
  }

  private boolean isListed(String origin) {
    return origins.contains(ALL) || origins.contains(origin(origin));
  }

  /// The headers that every response to this request has.
  HttpHeaders responseHeaders(HttpHeaders request) {
    var headers =
        new DefaultHttpHeaders()
            .set("X-Content-Type-Options", "nosniff")
            .set("Cache-Control", "no-store")
            .set("Content-Security-Policy", POLICY);
    var origin = origins.contains(ALL) ? ALL : request.get(HttpHeaderNames.ORIGIN);
    if (origin != null && isListed(origin)) {
      var asked = request.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
      headers
          .set("Access-Control-Allow-Origin", origin)
          .set("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
          .set(
              "Access-Control-Allow-Headers",
              asked == null ? "accept, content-type, authorization" : asked);
    }
    return headers;
  }
}
