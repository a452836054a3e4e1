package io.quorate.client.shell;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import io.quorate.api.errors.Failure;
import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.Refusal;
import io.quorate.client.core.CallError;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains a failed attempt to connect, if the cause is TLS or the lack of it.
final class TlsFailures {
  private static final String NO_TLS =
      "it does not answer with TLS. For a plaintext port, use http://";

  /// The explanation of a failed attempt to connect.
  ///
  /// @param isCertain false if a node that is starting or stopping would cause the same failure
  private record Cause(String text, boolean isCertain, @Nullable Failure reason) {}

  private final TlsProbe probe = new TlsProbe();

  /// Whether the JDK's engine may succeed where BoringSSL has failed.
  static boolean isMismatch(Status failure) {
    var text = alertOf(failure);
    return text.contains("handshake_failure")
        || text.contains("signature")
        || text.contains("curve")
        || text.contains("key_usage");
  }

  /// Explains why an attempt to connect has failed. Must not be called on the loop.
  ///
  /// @param context the TLS context of the attempt, or null for a connection in plaintext
  CallError explain(Status failure, String address, Tls.@Nullable Context context) {
    var cause = context == null ? ofPlaintext(address) : ofTls(failure, address, context.own());
    return cause
        .map(each ->
            CallError.unavailable(
                (each.isCertain ? Status.UNAUTHENTICATED : Status.UNAVAILABLE)
                    .withDescription("no secure connection to %s: %s".formatted(address, each.text))
                    .withCause(failure.getCause()),
                each.reason))
        .orElseGet(() -> CallError.unavailable(failure));
  }

  private Optional<Cause> ofPlaintext(String address) {
    return probe.of(address) == TlsProbe.Result.TLS
        ? certain("it expects TLS, but the client sent plaintext. Use https://" + address)
        : Optional.empty();
  }

  private Optional<Cause> ofTls(Status failure, String address, @Nullable X509Certificate own) {
    var refusal = find(failure, Refusal.class);
    var alert = alertOf(failure);
    var missingName = find(failure, SSLException.class).flatMap(Certificates::missingName);
    if (refusal.isPresent()) {
      var reason =
          refusal.get() instanceof Refusal.UnknownAuthority ? Failure.UNKNOWN_AUTHORITY : null;
      return Optional.of(new Cause(String.valueOf(refusal.get().getMessage()), true, reason));
    } else if (missingName.isPresent()) {
      return certain("it sent " + missingName.get());
    } else if (find(failure, NotSslRecordException.class).isPresent()) {
      return certain(NO_TLS);
    } else if (alert.contains("certificate") || alert.contains("unknown_ca")) {
      return Optional.of(
          new Cause(ofOwnCertificate(own, alert), true, Failure.CERTIFICATE_REFUSED));
    }
    return switch (probe.of(address)) {
      case NO_TLS -> certain(NO_TLS);
      case CLOSED -> Optional.of(new Cause(NO_TLS, false, null));
      case UNKNOWN -> Optional.empty();
      // In TLS 1.3, a node refuses a client's certificate only after the handshake. The reset of
      // the connection can then arrive before the alert that gives the reason.
      case TLS ->
          Optional.of(
              new Cause(
                  "%s. If that is the node's client port, then probably %s"
                      .formatted(
                          alert.contains("alert")
                              ? "the handshake failed with " + alert
                              : "it closed the connection",
                          ofOwnCertificate(own, "")),
                  false,
                  Failure.CERTIFICATE_REFUSED));
    };
  }

  private static Optional<Cause> certain(String text) {
    return Optional.of(new Cause(text, true, null));
  }

  private static String ofOwnCertificate(@Nullable X509Certificate own, String alert) {
    if (own == null) {
      return "it requires a client certificate, and none is set";
    }
    var outdated = Certificates.outdated(own);
    if (outdated.isPresent()) {
      return "it refuses the client, because %s: renew it".formatted(outdated.get());
    }
    String why;
    if (alert.contains("revoked")) {
      why = "is revoked";
    } else if (Certificates.lacksDigitalSignature(own)) {
      why = "lacks the key usage digitalSignature. The node's log names the cause";
    } else {
      why =
          "must be for clients, not revoked, and from a CA that the node trusts; its issuer is %s. The node's log names the cause"
              .formatted(own.getIssuerX500Principal());
    }
    return "it refuses the client certificate %s, which %s"
        .formatted(own.getSubjectX500Principal(), why);
  }

  /// The TLS engine's own error message, in lower case; empty if the engine has not failed.
  private static String alertOf(Status failure) {
    return find(failure, SSLException.class)
        .map(each -> String.valueOf(each.getMessage()).toLowerCase(Locale.ROOT))
        .orElse("");
  }

  private static <T> Optional<T> find(Status failure, Class<T> type) {
    for (var each = failure.getCause(); each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return Optional.of(type.cast(each));
      }
    }
    return Optional.empty();
  }
}
