package io.quorate.api.tls;

import java.security.cert.CertificateException;
import java.util.Locale;

/// A certificate is not accepted. The message names it and the cause, and fits one line of a log.
public final class Refusal extends CertificateException {
  private static final long serialVersionUID = 1;

  Refusal(String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
  }
}
