package io.quorate.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.regex.Pattern;

/// The host and the resource that an HTTP request asks for.
///
/// @param host the host with its port, as the client wrote it; empty if the client sent none
record Target(String host, QueryStringDecoder resource) {
  private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?#]*)");

  /// Returns the target of a request. A target in absolute form replaces the header `Host` (RFC
  /// 9112, section 3.2.2).
  static Target of(HttpRequest request) {
    var uri = request.uri();
    var absolute = ABSOLUTE.matcher(uri);
    return absolute.lookingAt()
        ? new Target(absolute.group(1), new QueryStringDecoder(uri.substring(absolute.end())))
        : new Target(request.headers().get(HttpHeaderNames.HOST, ""), new QueryStringDecoder(uri));
  }
}
