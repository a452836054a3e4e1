package io.quorate.api.tls;

import java.security.cert.CertificateException;
import java.util.Locale;

/// Thrown if a certificate is not accepted. The message names the certificate and the cause, and
/// fits one line of a log.
public sealed class Refusal extends CertificateException {
  private static final long serialVersionUID = 1;

  Refusal(String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
  }

  /// No trusted CA has issued the certificate.
  public static final class UnknownAuthority extends Refusal {
    private static final long serialVersionUID = 1;

    UnknownAuthority(String format, Object... arguments) {
      super(format, arguments);
    }
  }
}
