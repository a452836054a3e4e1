package io.quorate.client.shell;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Lets the JDK verify the certificate of a node, and explains a refusal.
final class ServerTrust extends X509ExtendedTrustManager {
  private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";

  /// The message completes the sentence "cannot connect to NODE: ".
  static final class Refusal extends CertificateException {
    private static final long serialVersionUID = 1;

    Refusal(String why, @Nullable Throwable cause) {
      super(why, cause);
    }
  }

  private final X509ExtendedTrustManager jdk;
  private final @Nullable Path file;

  /// @param file has the authorities; null to trust those of the JDK
  ServerTrust(List<X509Certificate> authorities, @Nullable Path file)
      throws GeneralSecurityException, IOException {
    this.file = file;
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (var each : authorities) {
      store.setCertificateEntry("ca" + store.size(), each);
    }
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(file == null ? null : store);
    jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  /// Says how a certificate is out of date; empty if it is valid now.
  static Optional<String> outOfDate(X509Certificate certificate) {
    var now = Instant.now();
    var start = certificate.getNotBefore().toInstant();
    var end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return Optional.of("expired on %s: renew it".formatted(end));
    }
    return now.isBefore(start)
        ? Optional.of("is not valid before %s: check the clocks".formatted(start))
        : Optional.empty();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      chain[0].checkValidity(); // the JDK omits this for a certificate that is trusted itself
      jdk.checkServerTrusted(chain, type, engine);
    } catch (CertificateException e) {
      throw new Refusal(explain(chain, type, engine.getPeerHost(), e), e);
    }
  }

  private String explain(
      X509Certificate[] chain, String type, String host, CertificateException failure)
      throws CertificateException {
    for (var each : chain) {
      var why = outOfDate(each);
      if (why.isPresent()) {
        return "its certificate %s %s".formatted(each.getSubjectX500Principal(), why.get());
      }
    }
    var uses = chain[0].getExtendedKeyUsage();
    if (uses != null && !uses.contains(SERVER_USE)) {
      return "its certificate is not for servers: issue it with the extended key usage serverAuth";
    }
    try {
      jdk.checkServerTrusted(chain, type); // checks everything but the name
    } catch (CertificateException e) {
      return explainChain(chain, e);
    }
    var message = String.valueOf(failure.getMessage());
    return message.contains("name") || message.contains("Name")
        ? "its certificate is valid for %s, not for %s: connect by a name that it lists, or issue a new one"
            .formatted(names(chain[0]), host)
        : "its certificate is not acceptable: " + message;
  }

  private String explainChain(X509Certificate[] chain, CertificateException failure) {
    var issuer = chain[chain.length - 1].getIssuerX500Principal();
    if (file == null) {
      return "its certificate is signed by the unknown CA %s: name the file of that CA"
          .formatted(issuer);
    }
    boolean isNameKnown =
        Arrays.stream(getAcceptedIssuers())
            .anyMatch(each -> each.getSubjectX500Principal().equals(issuer));
    return isNameKnown
        ? "its certificate is invalid, or signed by an unknown CA with the same name %s as one in %s (%s)"
            .formatted(issuer, file, Failures.rootOf(failure).getMessage())
        : "its certificate is signed by the unknown CA %s, which is not in %s"
            .formatted(issuer, file);
  }

  private static String names(X509Certificate certificate) throws CertificateException {
    var names = certificate.getSubjectAlternativeNames();
    return names == null
        ? certificate.getSubjectX500Principal() + " without alternative names"
        : names.stream().map(each -> String.valueOf(each.get(1))).collect(Collectors.joining(", "));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    jdk.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    jdk.checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    jdk.checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    jdk.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    jdk.checkClientTrusted(chain, type);
  }
}
