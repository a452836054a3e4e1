package io.quorate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.services.auth.AuthPorts;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JwtTokensTest {
  private static final long NOW = 1_800_000_000_000L;

  @TempDir Path folder;

  /// Two pairs of each kind serve all tests, because making an RSA key takes long.
  private static final Map<String, KeyPair> pairs = new HashMap<>();

  private static KeyPair pair(String kind) throws Exception {
    return shared("own", kind);
  }

  private static KeyPair otherPair(String kind) throws Exception {
    return shared("other", kind);
  }

  private static KeyPair shared(String whose, String kind) throws Exception {
    var pair = pairs.get(whose + kind);
    if (pair == null) {
      pair = generate(kind);
      pairs.put(whose + kind, pair);
    }
    return pair;
  }

  private static KeyPair generate(String kind) throws Exception {
    var generator = KeyPairGenerator.getInstance(kind.startsWith("secp") ? "EC" : kind);
    if (kind.startsWith("secp")) {
      generator.initialize(new ECGenParameterSpec(kind));
    } else if (kind.equals("RSA")) {
      generator.initialize(2048);
    }
    return generator.generateKeyPair();
  }

  /// Writes a key to a PEM file with a byte order mark and CRLF line ends, as an editor on Windows
  /// saves it.
  private String file(Key key) throws IOException {
    var label = key.getFormat().equals("PKCS#8") ? "PRIVATE KEY" : "PUBLIC KEY";
    var text =
        "\uFEFF-----BEGIN %s-----\r\n%s\r\n-----END %s-----\r\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(key.getEncoded()), label);
    return file(text);
  }

  private String file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "key", ".pem"), text).toString();
  }

  @ParameterizedTest
  @CsvSource({"RS256, RSA", "PS512, RSA", "ES256, secp256r1", "ES512, secp521r1", "EdDSA, Ed25519"})
  void publicKeyVerifiesOnlyItsOwnTokens(String method, String kind) throws Exception {
    var keys = pair(kind);
    var signer =
        new JwtTokens(
            Map.of("sign-method", method, "priv-key", file(keys.getPrivate()), "ttl", "1m"));
    var verifier = new JwtTokens(Map.of("sign-method", method, "pub-key", file(keys.getPublic())));
    var token = signer.sign("ann", 7, NOW);
    assertThat(verifier.canSign()).isFalse();
    assertThat(verifier.verify(token, NOW + 59_000))
        .extracting(AuthPorts.Claims::user, AuthPorts.Claims::revision)
        .containsExactly("ann", 7L);
    assertThat(verifier.verify(token, NOW + 60_000)).isNull();

    var stranger =
        new JwtTokens(
            Map.of("sign-method", method, "priv-key", file(otherPair(kind).getPrivate())));
    assertThat(verifier.verify(stranger.sign("ann", 7, NOW), NOW)).isNull();
    var byPublicKey =
        new JwtTokens(Map.of("sign-method", "HS256", "priv-key", file(keys.getPublic())));
    assertThat(verifier.verify(byPublicKey.sign("ann", 7, NOW), NOW)).isNull();
    var unsigned =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));
    for (var forged :
        List.of(
            unsigned + token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1),
            "..",
            "bnVsbA.bnVsbA.x",
            token + "xxxx")) {
      assertThat(verifier.verify(forged, NOW)).as(forged).isNull();
    }
  }

  private static String signedElsewhere(String claims) throws Exception {
    var token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.RS256), JWTClaimsSet.parse(claims.replace('\'', '"')));
    token.sign(new RSASSASigner(pair("RSA").getPrivate()));
    return token.serialize();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | {'sub':'ann', 'exp':1900000000, 'iss':'sso', 'aud':'store'}
          true  | {'sub':'ann', 'exp':1900000000, 'iss':'sso', 'aud':['mail', 'store']}
          false | {'sub':'ann', 'exp':1900000000, 'iss':'sso', 'aud':'mail', 'revision':7}
          false | {'sub':'ann', 'exp':1900000000, 'iss':'other', 'aud':'store'}
          false | {'sub':'ann', 'exp':1900000000, 'iss':'sso'}
          false | {'sub':'ann', 'exp':1900000000, 'aud':'store'}
          false | {'sub':'ann', 'exp':1700000000, 'iss':'sso', 'aud':'store'}
          false | {'sub':'ann', 'iss':'sso', 'aud':'store'}
          false | {'username':'ann', 'exp':1900000000, 'iss':'sso', 'aud':'store'}
          """)
  void anotherServiceNeedsUserExpiryIssuerAndAudience(boolean isValid, String claims)
      throws Exception {
    var tokens =
        new JwtTokens(
            Map.of(
                "sign-method",
                "RS256",
                "priv-key",
                file(pair("RSA").getPrivate()),
                "issuer",
                "sso",
                "audience",
                "store",
                "user-claim",
                "sub"));

    assertThat(tokens.verify(signedElsewhere(claims), NOW) != null).isEqualTo(isValid);
    assertThat(tokens.verify(tokens.sign("ann", 7, NOW), NOW)).isNotNull();
  }

  @Test
  void withoutAnIssuerATokenNeedsItsRevision() throws Exception {
    var tokens =
        new JwtTokens(Map.of("sign-method", "RS256", "pub-key", file(pair("RSA").getPublic())));

    assertThat(tokens.verify(signedElsewhere("{'username':'ann', 'exp':1900000000}"), NOW))
        .isNull();
    assertThat(tokens.verify(signedElsewhere("{'username':'ann', 'revision':7}"), NOW)).isNotNull();
  }

  @Test
  void twoLoginsOfOneSecondHaveDifferentTokens() throws Exception {
    var tokens =
        new JwtTokens(Map.of("sign-method", "RS256", "priv-key", file(pair("RSA").getPrivate())));
    assertThat(tokens.sign("ann", 7, NOW)).isNotEqualTo(tokens.sign("ann", 7, NOW));
  }

  @Test
  void keyMayBeInPkcs1() throws Exception {
    var text = new StringWriter();
    try (var out = new JcaPEMWriter(text)) {
      out.writeObject(pair("RSA").getPrivate());
    }
    assertThat(text.toString()).contains("BEGIN RSA PRIVATE KEY");
    var tokens = new JwtTokens(Map.of("sign-method", "RS256", "priv-key", file(text.toString())));
    assertThat(tokens.verify(tokens.sign("ann", 7, NOW), NOW)).isNotNull();
  }

  @Test
  void wrongFlagsSayWhatToChange() throws Exception {
    var rsa = file(pair("RSA").getPrivate());
    var jwt = "jwt,sign-method=RS256,";
    var advice =
        Map.ofEntries(
            Map.entry("fancy", "must begin with simple or jwt"),
            Map.entry("jwt", "needs sign-method"),
            Map.entry(jwt, "needs a key"),
            Map.entry(
                jwt + "priv-key=" + rsa + ",issuer=sso", "both issuer=NAME and audience=NAME"),
            Map.entry(jwt + "key=x", "has no option \"key\""),
            Map.entry(jwt + "priv-key", "NAME=VALUE"),
            Map.entry(jwt + "priv-key=" + folder.resolve("missing"), "does not exist"),
            Map.entry(jwt + "priv-key=" + file("text"), "needs a private key"),
            Map.entry(jwt + "priv-key=" + rsa + ",ttl=5", "such as 10m"),
            Map.entry(
                jwt + "priv-key=" + rsa + ",pub-key=" + file(otherPair("RSA").getPublic()),
                "does not belong to"),
            Map.entry("jwt,sign-method=ES256,priv-key=" + rsa, "do not suit the method ES256"),
            Map.entry(
                "jwt,sign-method=ES384,pub-key=" + file(pair("secp256r1").getPublic()),
                "another curve"),
            Map.entry("jwt,sign-method=HS256,priv-key=" + file("short"), "256 bits"));
    advice.forEach((flag, expected) ->
        assertThatThrownBy(
                () ->
                    new ServerAuth(
                        new ServerConfig.Auth(
                            flag, Duration.ofMinutes(5), 4, Optional.empty(), true)),
                flag)
            .isInstanceOf(UsageException.class)
            .hasMessageContaining(expected));
  }
}
