package io.quorate.server.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.services.auth.AuthPorts;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    assertThat(signer.verify(token, NOW + 60_000)).isNull();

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

  private static JwtTokens signOn(String methods, String file) {
    return new JwtTokens(
        Map.of("sign-method", methods, "pub-key", file, "issuer", "sso", "audience", "store"));
  }

  private static String issued(String method, @Nullable String kid, KeyPair keys) throws Exception {
    var token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.parse(method)).keyID(kid).build(),
            new JWTClaimsSet.Builder(
                    JWTClaimsSet.parse(Map.of("exp", NOW / 1_000 + 60, "nbf", NOW / 1_000)))
                .issuer("sso")
                .audience("store")
                .claim("username", "ann")
                .build());
    token.sign(
        switch (keys.getPrivate()) {
          case ECPrivateKey curve -> new ECDSASigner(curve);
          case RSAPrivateKey rsa -> new RSASSASigner(rsa);
          default -> new Ed25519Signatures.Signer(keys.getPrivate());
        });
    return token.serialize();
  }

  /// A JWK with further members, which are written with single quotes.
  private static String jwk(KeyPair keys, String more) {
    var encoded = keys.getPublic().getEncoded();
    JWK key =
        switch (keys.getPublic()) {
          case RSAPublicKey rsa -> new RSAKey.Builder(rsa).build();
          case ECPublicKey curve -> new ECKey.Builder(Curve.P_256, curve).build();
          default ->
              new OctetKeyPair.Builder(
                      Curve.Ed25519,
                      Base64URL.encode(
                          Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length)))
                  .build();
        };
    return "{" + more.replace('\'', '"') + "," + key.toJSONString().substring(1);
  }

  private static String set(String... keys) {
    return "{\"keys\": [\r\n" + String.join(",", keys) + "]}\r\n";
  }

  @Test
  void clocksMayDiffer() throws Exception {
    var tokens = signOn("RS256", file(pair("RSA").getPublic()));
    var token = issued("RS256", null, pair("RSA"));
    assertThat(tokens.verify(token, NOW - 61_000)).isNull();
    assertThat(tokens.verify(token, NOW - 30_000)).isNotNull();
    assertThat(tokens.verify(token, NOW + 69_000))
        .extracting(AuthPorts.Claims::expiresMillis, AuthPorts.Claims::isExternal)
        .containsExactly(NOW + 70_000, true);
    assertThat(tokens.verify(token, NOW + 70_000)).isNull();
  }

  @Test
  void ownTokenIsNotExternal() throws Exception {
    var tokens =
        new JwtTokens(Map.of("sign-method", "RS256", "priv-key", file(pair("RSA").getPrivate())));
    assertThat(tokens.verify(tokens.sign("ann", 7, NOW), NOW))
        .returns(false, AuthPorts.Claims::isExternal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void keySetNamesItsKeysAndSkipsTheUnsuitable(String encoding) throws Exception {
    var rsa = pair("RSA");
    var other = otherPair("RSA");
    var text =
        set(
            "{\"kty\": \"AKP\", \"alg\": \"ML-DSA-44\", \"pub\": \"AA\"}",
            "{\"kty\": \"EC\", \"crv\": \"BP-256\", \"x\": \"AA\", \"y\": \"AA\"}",
            "{\"kty\": \"oct\", \"k\": \"AAAA\"}",
            jwk(other, "'kid':'sealing', 'use':'enc'"),
            jwk(other, "'kid':'wrapping', 'key_ops':['wrapKey']"),
            jwk(other, "'kid':'padded', 'alg':'PS256'"),
            jwk(rsa, "'kid':'rsa', 'use':'sig', 'x5c':['AAAA'], 'cloud_instance_name':'example'"),
            jwk(pair("secp256r1"), "'kid':'curve', 'alg':'ES256'"),
            jwk(pair("Ed25519"), "'kid':'edwards'"));
    var file =
        Files.writeString(folder.resolve("keys"), "\uFEFF" + text, Charset.forName(encoding));
    var tokens = signOn("RS256+ES256+EdDSA", file.toString());

    assertThat(tokens.verify(issued("RS256", "rsa", rsa), NOW)).isNotNull();
    assertThat(tokens.verify(issued("RS256", null, rsa), NOW)).isNotNull();
    assertThat(tokens.verify(issued("EdDSA", "edwards", pair("Ed25519")), NOW)).isNotNull();
    var byCurve = issued("ES256", "curve", pair("secp256r1"));
    assertThat(tokens.verify(byCurve, NOW)).isNotNull();
    assertThat(signOn("RS256", file.toString()).verify(byCurve, NOW)).isNull();
    assertThat(tokens.verify(issued("RS256", "curve", rsa), NOW)).isNull();
    assertThat(tokens.verify(issued("RS512", "rsa", rsa), NOW)).isNull();
    for (var kid : Arrays.asList("sealing", "wrapping", "padded", "rsa", null)) {
      assertThat(tokens.verify(issued("RS256", kid, other), NOW)).as(kid).isNull();
    }
  }

  @Test
  void keysFollowTheirFile() throws Exception {
    var oldPem = Files.readString(Path.of(file(pair("RSA").getPublic())));
    var newPem = Files.readString(Path.of(file(otherPair("RSA").getPublic())));
    var file = Path.of(file(oldPem + newPem));
    var tokens = signOn("RS256", file.toString());
    var byOld = issued("RS256", "old", pair("RSA"));
    var byNew = issued("RS256", "new", otherPair("RSA"));
    var oldKey = requireNonNull(tokens.verify(byOld, NOW)).key();
    var newKey = requireNonNull(tokens.verify(byNew, NOW)).key();

    var next = set(jwk(otherPair("RSA"), "'kid':'new'"));
    for (var broken :
        List.of(
            "", next.substring(0, 90), newPem.substring(0, 90), "{}", "<html>", "{\"keys\": 1}")) {
      replace(tokens, file, broken);
      assertThat(tokens.keyFiles().warning().orElseThrow())
          .contains("stay in use", file.toString());
      assertThat(tokens.verify(byOld, NOW)).as(broken).isNotNull();
    }
    Files.writeString(file, oldPem);
    tokens.keyFiles().reload();
    assertThat(tokens.hasKey(newKey)).as("the file may be half written").isTrue();

    replace(tokens, file, next);
    assertThat(tokens.keyFiles().warning()).isEmpty();
    assertThat(tokens.verify(byOld, NOW)).isNull();
    assertThat(tokens.hasKey(oldKey)).isFalse();
    assertThat(tokens.hasKey(newKey)).as("the same key in another format").isTrue();
    assertThat(tokens.verify(byNew, NOW)).isNotNull();

    replace(tokens, file, set());
    assertThat(tokens.verify(byNew, NOW)).isNull();
    assertThat(tokens.keyFiles().warning().orElseThrow()).contains("no signed token is accepted");
  }

  private static void replace(JwtTokens tokens, Path file, String text) throws IOException {
    Files.writeString(file, text);
    tokens.keyFiles().reload();
    tokens.keyFiles().reload();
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
