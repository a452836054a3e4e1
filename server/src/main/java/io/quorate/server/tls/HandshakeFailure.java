package io.quorate.server.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.Refusal;
import java.util.Locale;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/// Turns the errors of both TLS engines into a cause that an operator can act on.
final class HandshakeFailure {
  static final String NO_CERTIFICATE = "it sent no certificate";

  private HandshakeFailure() {}

  static String explain(Throwable failure, Contexts contexts) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      switch (cause) {
        case Refusal refusal -> {
          return String.valueOf(refusal.getMessage());
        }
        case NotSslRecordException _ -> {
          return "it does not speak TLS";
        }
        case SslHandshakeTimeoutException _ -> {
          return "it did not finish the handshake within %s s".formatted(TlsSide.HANDSHAKE_SECONDS);
        }
        case RejectedExecutionException _ -> {
          return "too many handshakes are waiting";
        }
        default -> {}
      }
    }
    return Certificates.missingName(failure)
        .map(what -> "it sent " + what)
        .orElseGet(() -> explain(rootMessage(failure), contexts));
  }

  private static String explain(String message, Contexts contexts) {
    var words = message.toLowerCase(Locale.ROOT).replace('_', ' ');
    boolean isFromOtherEnd = words.contains("alert");
    if (has(words, "did not return a certificate", "empty client certificate")) {
      return NO_CERTIFICATE
          + " from a trusted CA: check that its file also has the intermediate CAs"
          + (contexts.provider() == SslProvider.JDK
              ? ""
              : " (Ed25519 and P-521 keys need --tls-engine jdk)");
    } else if (has(words, "key usage bit incorrect")) {
      return "its certificate lacks the key usage digitalSignature, which BoringSSL demands: issue"
          + " it with that usage, or set --tls-engine jdk";
    } else if (has(words, "non-ldh ascii characters")) {
      return "it names a host that the JDK's engine refuses, such as one with \"_\": connect by"
          + " another name, or set --tls-engine boringssl";
    } else if (has(words, "protocol version", "unsupported protocol")) {
      return "there is no common version of TLS: check --tls-min-version and --tls-max-version";
    } else if (has(words, "no shared cipher", "no cipher suites in common", "wrong curve")) {
      return "there is no common cipher suite: check --cipher-suites";
    } else if (has(words, "wrong version number")) {
      return "it does not speak TLS";
    } else if (isFromOtherEnd && has(words, "certificate", "unknown ca", "decrypt error")) {
      return "it refused this node's certificate: " + suspicion(contexts);
    } else if ((isFromOtherEnd && has(words, "internal error"))
        || has(words, "bad packet length")) {
      // BoringSSL sends "internal error" for most refusals. OpenSSL sends its alert unencrypted,
      // which shows as a bad packet length.
      return "it probably refused this node's certificate: " + suspicion(contexts);
    }
    return isFromOtherEnd ? "it ended the handshake, and its log may say why: " + message : message;
  }

  /// Whether the failure of an open connection is the refusal of a second handshake.
  static boolean isRenegotiation(Throwable failure) {
    return has(
        rootMessage(failure).toLowerCase(Locale.ROOT), "renegotiation", "no appropriate protocol");
  }

  /// Guesses why this node's certificate was refused, because the other end does not report that.
  private static String suspicion(Contexts contexts) {
    return contexts
        .own()
        .map(own ->
            Certificates.outdated(own)
                .orElseGet(() ->
                    "check that it trusts the CA \"%s\", has not revoked the certificate, and expects its hosts (it is valid for %s)"
                        .formatted(own.getIssuerX500Principal(), Certificates.hosts(own))))
        .orElse("set --peer-cert-file and --peer-key-file");
  }

  private static boolean has(String words, String... phrases) {
    return Stream.of(phrases).anyMatch(words::contains);
  }

  static Throwable root(Throwable failure) {
    var root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  static String rootMessage(Throwable failure) {
    var root = root(failure);
    var message = root.getMessage();
    return Certificates.printable(message == null ? root : message);
  }
}
