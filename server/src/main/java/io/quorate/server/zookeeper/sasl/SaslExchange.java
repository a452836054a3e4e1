package io.quorate.server.zookeeper.sasl;

import io.quorate.api.tls.Certificates;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The exchange of SASL tokens with one client. Its steps may block, and never overlap.
///
/// ZooKeeper's protocol does not negotiate a mechanism. The first token reveals it: that token is
/// empty for DIGEST-MD5.
public final class SaslExchange {
  static final String SERVICE = "zookeeper";
  private static final String DIGEST_REALM = "zk-sasl-md5";

  /// The size limit of a SASL token. Kerberos tickets of Active Directory have up to 64 KiB.
  private static final int MAX_TOKEN_BYTES = 128 << 10;

  /// The maximum number of steps in a SASL exchange. Both mechanisms, GSSAPI and DIGEST-MD5, take
  /// two or three.
  private static final int MAX_STEPS = 4;

  /// Advice for some Kerberos errors, keyed by a part of the JDK's error message, because the JDK
  /// offers nothing else to tell the errors apart.
  private static final Map<String, String> ADVICE =
      Map.of(
          "Clock skew",
          "set the clocks of the client and of this node",
          "Ticket expired",
          "renew the client's ticket, and check the clocks",
          "Checksum failed",
          "the ticket is for another principal or key than the keytab has",
          "Cannot find key",
          "the keytab lacks the ticket's principal or its type of key",
          "not supported/enabled",
          "use keys for AES, or set allow_weak_crypto = true in krb5.conf",
          "Specified version of key",
          "the keytab is older or newer than the client's ticket");

  /// The result of one step of the SASL exchange.
  public sealed interface Step {}

  /// A step of the exchange that has succeeded.
  ///
  /// @param name the client's identity; null if further steps follow
  @SuppressWarnings("ArrayRecordComponent") // the record only passes on the JDK's token array
  public record Passed(byte @Nullable [] token, @Nullable String name) implements Step {}

  /// A step of the exchange that has failed.
  ///
  /// @param why the reason, for the log. It contains no secret
  public record Failed(String why) implements Step {}

  private final SaslAcceptor acceptor;

  /// The JAAS section and the JDK's SASL server that this exchange uses. Both are null before the
  /// first step.
  private @Nullable JaasSection section;

  private @Nullable SaslServer server;
  private @Nullable Subject subject;
  private int steps;

  /// The user that a client of DIGEST-MD5 has named.
  private @Nullable String claimedUser;

  /// The identity that the client has proved. The authorization id, which names whom the client
  /// asks to act as, is ignored.
  private @Nullable String principal;

  SaslExchange(SaslAcceptor acceptor) {
    this.acceptor = acceptor;
  }

  public Step step(byte[] token) {
    if (token.length > MAX_TOKEN_BYTES) {
      return new Failed("a token is larger than 128 KiB");
    } else if (++steps > MAX_STEPS) {
      return new Failed("the exchange has too many steps");
    }
    var secrets = section == null ? acceptor.currentSection() : section;
    section = secrets;
    try {
      var mechanism = server == null ? begin(secrets, token.length == 0) : server;
      server = mechanism;
      var challenge = Subject.callAs(subject, () -> mechanism.evaluateResponse(token));
      if (!mechanism.isComplete()) {
        return new Passed(challenge, null);
      }
      var realm = secrets.kerberos().map(JaasSection.Kerberos::defaultRealm).orElse("");
      var names = acceptor.config().names();
      return new Passed(challenge, names.nameOf(Objects.requireNonNull(principal), realm));
    } catch (SaslException | RuntimeException e) {
      // The JDK's parsers also throw unchecked exceptions for damaged tokens.
      return new Failed(describe(e, secrets));
    }
  }

  private SaslServer begin(JaasSection secrets, boolean isDigest) throws SaslException {
    if (isDigest) {
      if (!secrets.hasPasswords()) {
        throw new SaslException(
            "the client uses DIGEST-MD5, but the JAAS file has no user_NAME that is valid: beside a"
                + " keytab, they need --zookeeper-passwords-with-keytab");
      }
      return Sasl.createSaslServer("DIGEST-MD5", SERVICE, DIGEST_REALM, null, this::answer);
    }
    var kerberos =
        secrets
            .kerberos()
            .orElseThrow(() ->
                new SaslException(
                    "the client does not use DIGEST-MD5, and the JAAS file has no keytab for"
                        + " Kerberos"));
    subject = kerberos.subject();
    // The SASL server is created without a host name, so that the JDK takes the principals of the
    // subject and makes no DNS lookup.
    return Subject.callAs(
        subject,
        () -> Sasl.createSaslServer("GSSAPI", kerberos.service(), null, null, this::answer));
  }

  private void answer(Callback[] questions) {
    for (var question : questions) {
      switch (question) {
        case NameCallback name -> claimedUser = name.getDefaultName();
        case PasswordCallback password ->
            Optional.ofNullable(claimedUser)
                .flatMap(Objects.requireNonNull(section)::passwordOf)
                .ifPresent(secret -> password.setPassword(secret.toCharArray()));
        case AuthorizeCallback proved -> {
          principal = proved.getAuthenticationID();
          proved.setAuthorized(true);
        }
        default -> {}
      }
    }
  }

  private String describe(Exception failure, JaasSection secrets) {
    if (claimedUser != null) {
      var user = Certificates.printable(claimedUser);
      return secrets.passwordOf(claimedUser).isPresent()
          ? "the password of the user \"%s\" is wrong".formatted(user)
          : "the JAAS file has no user \"%s\"".formatted(user);
    }
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof RuntimeException || cause.getMessage() == null) {
      return "the client has sent a malformed token";
    }
    var text = Certificates.printable(cause.getMessage());
    return ADVICE.entrySet().stream()
        .filter(each -> text.contains(each.getKey()))
        .findAny()
        .map(each -> text + ": " + each.getValue())
        .orElse(text);
  }
}
