package io.quorate.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rules of RFC 9112 that Netty's decoder does not enforce. A proxy and the node could read a
/// request that breaks them in different ways.
final class MessageRules {
  /// The characters of a host and a port (RFC 3986, section 3.2).
  private static final Pattern HOST = Pattern.compile("[\\w.~%!$&'()*+,;=:\\[\\]-]*");

  private MessageRules() {}

  /// Returns the error response for a request that breaks a rule of RFC 9112.
  ///
  /// @return null if the request may be handled
  static HttpPages.@Nullable Answer refusal(HttpRequest request) {
    var version = request.protocolVersion();
    if (!version.protocolName().equals("HTTP") || version.majorVersion() != 1) {
      return answer(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "use HTTP/1.1");
    }
    boolean isOld = version.equals(HttpVersion.HTTP_1_0);
    var hosts = request.headers().getAll(HttpHeaderNames.HOST);
    if (hosts.isEmpty() ? !isOld : hosts.size() > 1 || !HOST.matcher(hosts.getFirst()).matches()) {
      return answer(HttpResponseStatus.BAD_REQUEST, "a request needs one valid Host header");
    }
    var codings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (codings.isEmpty()) {
      return null;
    } else if (isOld) {
      return answer(
          HttpResponseStatus.BAD_REQUEST, "HTTP/1.0 has no Transfer-Encoding: use Content-Length");
    }
    return codings.size() == 1 && codings.getFirst().equalsIgnoreCase("chunked")
        ? null
        : answer(HttpResponseStatus.NOT_IMPLEMENTED, "the only Transfer-Encoding is chunked");
  }

  private static HttpPages.Answer answer(HttpResponseStatus status, String line) {
    return new HttpPages.Answer(status, HttpPages.TEXT, line + "\n");
  }
}
