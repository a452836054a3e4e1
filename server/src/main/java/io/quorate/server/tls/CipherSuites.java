package io.quorate.server.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import io.quorate.server.config.UsageException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the value of `--cipher-suites`, which uses Go's names, into the cipher suites of a TLS
/// engine.
final class CipherSuites {
  private static final Logger LOG = LoggerFactory.getLogger(CipherSuites.class);

  /// The suites of TLS 1.3. As in etcd, they cannot be turned off.
  private static final List<String> OF_TLS_13 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private static final List<String> DEFAULT =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /// Matches older cipher suites that etcd knows, and that a TLS engine may no longer support.
  private static final Pattern OLDER =
      Pattern.compile(
          "TLS_(ECDHE_ECDSA|ECDHE_RSA|RSA)_WITH_(RC4_128_SHA|3DES_EDE_CBC_SHA|AES_(128|256)_CBC_SHA"
              + "|AES_128_(CBC|GCM)_SHA256|AES_256_GCM_SHA384)");

  private CipherSuites() {}

  /// Returns the cipher suites to enable: those of TLS 1.3, and the configured ones of TLS 1.2.
  ///
  /// @param wanted the configured names; empty for the default suites
  /// @throws UsageException if a name is unknown, or no suite of TLS 1.2 remains
  static List<String> of(List<String> wanted, SslProvider provider)
      throws GeneralSecurityException {
    var suites = new ArrayList<>(OF_TLS_13);
    suites.addAll(wanted.isEmpty() ? DEFAULT : ofTls12(wanted, provider));
    return suites;
  }

  private static List<String> ofTls12(List<String> wanted, SslProvider provider)
      throws GeneralSecurityException {
    Predicate<String> isOffered =
        provider == SslProvider.JDK
            ? List.of(SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites())::contains
            : OpenSsl::isCipherSuiteAvailable;
    var suites = new ArrayList<String>();
    for (var name : wanted) {
      var suite = name.endsWith("_POLY1305") ? name + "_SHA256" : name;
      boolean isOlder = OLDER.matcher(suite).matches();
      if (DEFAULT.contains(suite) || (isOlder && isOffered.test(suite))) {
        suites.add(suite);
      } else if (isOlder) {
        LOG.warn("--cipher-suites: ignored {}, which the TLS engine does not offer", name);
      } else if (!OF_TLS_13.contains(suite)) {
        throw new UsageException(
            "--cipher-suites: \"%s\" is unknown: use names such as %s"
                .formatted(name, DEFAULT.getFirst()));
      }
    }
    if (suites.isEmpty()) {
      throw new UsageException(
          "--cipher-suites has no usable suite of TLS 1.2: add one such as %s, or use --tls-min-version=TLS1.3 instead"
              .formatted(DEFAULT.getFirst()));
    }
    return suites;
  }
}
