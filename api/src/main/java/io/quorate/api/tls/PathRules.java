package io.quorate.api.tls;

import static io.quorate.api.tls.Certificates.describe;
import static io.quorate.api.tls.Certificates.printable;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// The rules for a certificate path whose signatures are correct. They are etcd's rules: the dates
/// and the extended key usage of each certificate count, and so do the name constraints and the
/// path length of each CA (etcd-A20).
///
/// The JDK's rules differ. They ignore the dates and limits of a trusted CA and the extended key
/// usage of any CA, and they demand a key usage of the first certificate.
final class PathRules {
  private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final String POLICY_CONSTRAINTS = "2.5.29.36";

  /// The certificate extensions that may be marked as critical.
  private static final Set<String> UNDERSTOOD =
      Set.of(
          "2.5.29.15", // the key usage extension
          "2.5.29.19", // the basic constraints extension
          "2.5.29.31", // the extension for distribution points of revocation lists
          "2.5.29.32", // the certificate policies extension
          "2.5.29.33", // the policy mappings extension
          "2.5.29.54", // the "inhibit anyPolicy" extension
          POLICY_CONSTRAINTS,
          EXTENDED_KEY_USAGE,
          AltName.EXTENSION,
          NameConstraints.EXTENSION);

  private static final Pattern SECURE = Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)|Ed25519");
  private static final String PSS = "RSASSA-PSS";
  private static final int LEAST_RSA_BITS = 1_024;
  private static final int KEY_CERT_SIGN = 5;

  private PathRules() {}

  /// Checks a certificate path against all rules.
  ///
  /// @param path a certificate, followed by its issuers; the last one is trusted
  static void check(List<X509Certificate> path, Purpose purpose) throws Refusal {
    for (int i = 0; i < path.size(); i++) {
      var certificate = path.get(i);
      checkAlone(certificate);
      checkPurpose(certificate, purpose, i > 0);
      if (i > 0) {
        checkSignatureAlgorithm(path.get(i - 1));
        checkIssuer(certificate, path.subList(0, i), i == path.size() - 1);
      }
    }
    checkPolicies(path);
  }

  /// Checks a single certificate against the rules that need no other certificate.
  static void checkAlone(X509Certificate certificate) throws Refusal {
    var outdated = Certificates.outdated(certificate);
    if (outdated.isPresent()) {
      throw new Refusal("%s", outdated.get());
    }
    Set<String> critical =
        Objects.requireNonNullElse(certificate.getCriticalExtensionOIDs(), Set.of());
    for (var id : critical) {
      if (!UNDERSTOOD.contains(id)) {
        throw new Refusal(
            "%s has the unknown critical extension %s: issue it without that extension",
            describe(certificate), printable(id));
      }
    }
    if (critical.contains(NameConstraints.EXTENSION)
        && !NameConstraints.of(certificate).areUnderstood()) {
      throw new Refusal(
          "%s has critical name constraints of an unsupported type: limit only host names, IP"
              + " addresses, URIs and e-mail addresses",
          describe(certificate));
    }
    if (certificate.getPublicKey() instanceof RSAPublicKey key
        && key.getModulus().bitLength() < LEAST_RSA_BITS) {
      throw new Refusal(
          "%s has an RSA key of only %s bits: make a new key",
          describe(certificate), key.getModulus().bitLength());
    }
  }

  private static void checkPurpose(X509Certificate certificate, Purpose purpose, boolean isIssuer)
      throws Refusal {
    if (Der.extension(certificate, EXTENDED_KEY_USAGE).isEmpty()) {
      return;
    }
    List<String> usages;
    try {
      usages = Objects.requireNonNullElse(certificate.getExtendedKeyUsage(), List.of());
    } catch (CertificateParsingException e) {
      usages = List.of();
    }
    if (!usages.contains(purpose.id) && !usages.contains(ANY_USAGE)) {
      throw new Refusal(
          "%s lacks the extended key usage %s: %s",
          describe(certificate),
          purpose.usage,
          isIssuer ? "use a certificate from another CA" : "issue it with that usage");
    }
  }

  private static void checkSignatureAlgorithm(X509Certificate certificate) throws Refusal {
    var name = certificate.getSigAlgName();
    if (name.equals(PSS)) {
      name = digestOfPss(certificate).replace("-", "") + "withRSA";
    }
    if (!SECURE.matcher(name).matches()) {
      throw new Refusal(
          "%s is signed with %s, which is not accepted: issue it with SHA-256",
          describe(certificate), printable(name));
    }
  }

  private static String digestOfPss(X509Certificate certificate) throws Refusal {
    try {
      var parameters = AlgorithmParameters.getInstance(PSS);
      parameters.init(certificate.getSigAlgParams());
      return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
    } catch (GeneralSecurityException | IOException e) {
      throw new Refusal("%s", Certificates.unreadable(e));
    }
  }

  /// Checks that a CA was allowed to issue the certificates below it in a path.
  ///
  /// @param below the certificates that depend on this issuer
  private static void checkIssuer(
      X509Certificate ca, List<X509Certificate> below, boolean isTrusted) throws Refusal {
    // A version 1 certificate has no extensions, so it counts as a CA only if it is in the file of
    // trusted CAs.
    int mostCas = isTrusted && ca.getVersion() < 3 ? Integer.MAX_VALUE : ca.getBasicConstraints();
    var usage = ca.getKeyUsage();
    var signed = describe(below.get(below.size() - 1));
    if (mostCas < 0) {
      throw new Refusal(
          "%s has signed %s, but is not a CA: it needs the basic constraint CA:TRUE",
          describe(ca), signed);
    } else if (usage != null && !usage[KEY_CERT_SIGN]) {
      throw new Refusal(
          "%s has signed %s, but lacks the key usage keyCertSign: issue it with that usage",
          describe(ca), signed);
    } else if (below.size() - 1 > mostCas) {
      throw new Refusal(
          "%s allows %s further CAs (its path length), but the chain has %s: use a shorter chain",
          describe(ca), mostCas, below.size() - 1);
    }
    var constraints = NameConstraints.of(ca);
    for (var certificate : below) {
      var name = constraints.violation(certificate);
      if (name.isPresent()) {
        throw new Refusal(
            "%s has the name %s, which the name constraints of %s forbid: issue it without that"
                + " name",
            describe(certificate), printable(name.get()), describe(ca));
      }
    }
  }

  /// Checks the certificate policies, which matter only if a CA demands one. That is rare, so the
  /// check is left to the JDK.
  private static void checkPolicies(List<X509Certificate> path) throws Refusal {
    var issued = path.subList(0, path.size() - 1);
    if (issued.stream().allMatch(each -> each.getExtensionValue(POLICY_CONSTRAINTS) == null)) {
      return;
    }
    try {
      var parameters = new PKIXParameters(Set.of(new TrustAnchor(path.get(issued.size()), null)));
      parameters.setRevocationEnabled(false);
      parameters.setPolicyQualifiersRejected(false);
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(issued), parameters);
    } catch (GeneralSecurityException e) {
      throw new Refusal(
          "%s does not meet the policy constraints of its chain: %s",
          describe(path.get(0)), printable(String.valueOf(e.getMessage())));
    }
  }
}
