package io.quorate.server.auth;

import static java.util.Objects.requireNonNull;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.base.Bytes;
import io.quorate.server.auth.JwtKeyFiles.Content;
import io.quorate.server.config.UsageException;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/// The keys for signed tokens.
///
/// @param signer null if the node has only public keys
/// @param accepted the keys that verify tokens, once for each method that they suit
record JwtKeys(@Nullable JWSSigner signer, List<Key> accepted) {
  /// A key that verifies tokens of one method.
  ///
  /// @param name the key's `kid`; null if it has none, and so fits a token with any `kid`
  /// @param id a hash of the key
  record Key(@Nullable String name, Bytes id, JWSAlgorithm method, JWSVerifier verifier) {}

  /// The members of a JWK that hold its public key. The others are left out before parsing, so that
  /// an odd certificate or extension does not cost the key.
  private static final Set<String> KEY_MEMBERS = Set.of("kty", "n", "e", "crv", "x", "y");

  /// Parses the keys, and skips the public keys that suit none of the methods.
  ///
  /// @param methods the accepted methods; the first one signs
  /// @throws UsageException if a file is not usable
  static JwtKeys of(List<JWSAlgorithm> methods, @Nullable Content secret, @Nullable Content known) {
    var first = methods.getFirst();
    try {
      if (JWSAlgorithm.Family.HMAC_SHA.contains(first)) {
        if (secret == null) {
          throw new UsageException(
              "--auth-token: %s needs a secret: add priv-key=FILE".formatted(first));
        }
        var bytes = secret.bytes().toArray();
        return new JwtKeys(
            working(new MACSigner(bytes), first),
            keys(null, bytes, new MACVerifier(bytes), methods));
      }
      var accepted = known == null ? null : publicKeys(known, methods);
      if (secret == null) {
        return new JwtKeys(null, requireNonNull(accepted));
      }
      var key = privateKey(secret);
      var own = keys(null, publicOf(key), methods);
      if (own.stream().noneMatch(each -> each.method.equals(first))) {
        throw unsuitable(List.of(first));
      } else if (accepted != null
          && accepted.stream().noneMatch(each -> each.id.equals(own.getFirst().id))) {
        throw new JOSEException("pub-key does not belong to priv-key");
      }
      var spec = new PKCS8EncodedKeySpec(key.getEncoded());
      var signer = signer(factory(key.getPrivateKeyAlgorithm()).generatePrivate(spec));
      return new JwtKeys(working(signer, first), accepted == null ? own : accepted);
    } catch (UsageException e) {
      throw e;
    } catch (GeneralSecurityException | IOException | JOSEException | RuntimeException e) {
      throw new UsageException(
          "--auth-token: the keys do not suit the method %s: %s".formatted(first, e.getMessage()));
    }
  }

  /// Signs once, because only that shows whether a key is long enough for a method.
  private static JWSSigner working(JWSSigner signer, JWSAlgorithm method) throws JOSEException {
    signer.sign(new JWSHeader(method), new byte[1]);
    return signer;
  }

  static UsageException unsuitable(List<JWSAlgorithm> methods) {
    return new UsageException(
        ("--auth-token: the keys do not suit the method %s: RS and PS need RSA keys, EdDSA needs"
                + " Ed25519, and each ES needs ECDSA on another curve. A JWK must be meant for"
                + " signatures")
            .formatted(
                methods.stream().map(JWSAlgorithm::getName).collect(Collectors.joining("+"))));
  }

  /// Returns the key that has signed a token; null if there is none.
  @Nullable Key signerOf(SignedJWT token) throws JOSEException {
    var name = token.getHeader().getKeyID();
    for (var key : accepted) {
      if (key.method.equals(token.getHeader().getAlgorithm())
          && (name == null || key.name == null || name.equals(key.name))
          && token.verify(key.verifier)) {
        return key;
      }
    }
    return null;
  }

  boolean accepts(Bytes id) {
    return accepted.stream().anyMatch(key -> key.id.equals(id));
  }

  private static KeyFactory factory(AlgorithmIdentifier type) throws GeneralSecurityException {
    var algorithm = type.getAlgorithm();
    return KeyFactory.getInstance(
        algorithm.equals(PKCSObjectIdentifiers.rsaEncryption)
            ? "RSA"
            : algorithm.equals(X9ObjectIdentifiers.id_ecPublicKey) ? "EC" : "Ed25519");
  }

  private static List<Key> keys(
      @Nullable String name, SubjectPublicKeyInfo info, List<JWSAlgorithm> methods) {
    try {
      var key =
          factory(info.getAlgorithm()).generatePublic(new X509EncodedKeySpec(info.getEncoded()));
      return keys(name, key.getEncoded(), verifier(key), methods);
    } catch (GeneralSecurityException | IOException | JOSEException e) {
      return List.of(); // The key is of a type or on a curve that no method uses.
    }
  }

  private static List<Key> keys(
      @Nullable String name, byte[] key, JWSVerifier verifier, List<JWSAlgorithm> methods) {
    var id = Bytes.of(SnapshotFormat.digest().digest(key));
    return methods.stream()
        .filter(verifier.supportedJWSAlgorithms()::contains)
        .map(method -> new Key(name, id, method, verifier))
        .toList();
  }

  private static JWSSigner signer(PrivateKey key) throws JOSEException {
    if (key instanceof ECPrivateKey curve) {
      return new ECDSASigner(curve);
    }
    return key.getAlgorithm().equals("RSA")
        ? new RSASSASigner(key)
        : new Ed25519Signatures.Signer(key);
  }

  private static JWSVerifier verifier(PublicKey key) throws JOSEException {
    return switch (key) {
      case RSAPublicKey rsa -> new RSASSAVerifier(rsa);
      case ECPublicKey curve -> new ECDSAVerifier(curve);
      default -> new Ed25519Signatures.Verifier(key);
    };
  }

  /// The text of a file, without a byte order mark. Keys are ASCII, so dropping the zero bytes also
  /// decodes UTF-16.
  private static String text(Content content) {
    var text = new String(content.bytes().toArray(), StandardCharsets.UTF_8);
    return text.replace("\0", "").replaceAll("[\uFEFF\uFFFD]", "").strip();
  }

  private static List<Object> blocks(Content content) {
    var blocks = new ArrayList<Object>();
    var text = text(content);
    try (var parser = new PEMParser(new StringReader(text))) {
      for (var next = parser.readObject(); next != null; next = parser.readObject()) {
        blocks.add(next);
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new UsageException(
          "--auth-token: %s is not a valid PEM file: %s".formatted(content.file(), e.getMessage()));
    }
    return blocks;
  }

  private static PrivateKeyInfo privateKey(Content content) {
    for (var block : blocks(content)) {
      if (block instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo();
      } else if (block instanceof PrivateKeyInfo key) {
        return key;
      }
    }
    throw new UsageException(
        "--auth-token: priv-key needs a private key in PEM without a passphrase, but %s has none"
            .formatted(content.file()));
  }

  private static List<Key> publicKeys(Content content, List<JWSAlgorithm> methods) {
    if (text(content).startsWith("{")) {
      return keySet(content, methods);
    }
    var found = new ArrayList<SubjectPublicKeyInfo>();
    for (var block : blocks(content)) {
      if (block instanceof SubjectPublicKeyInfo key) {
        found.add(key);
      } else if (block instanceof X509CertificateHolder certificate) {
        found.add(certificate.getSubjectPublicKeyInfo());
      }
    }
    if (found.isEmpty()) {
      throw new UsageException(
          "--auth-token: pub-key needs a JWK set, or public keys or certificates in PEM, but %s has none"
              .formatted(content.file()));
    }
    return found.stream().flatMap(key -> keys(null, key, methods).stream()).toList();
  }

  /// Parses a JWK set (RFC 7517), or a single JWK.
  private static List<Key> keySet(Content content, List<JWSAlgorithm> methods) {
    try {
      var json = JSONObjectUtils.parse(text(content));
      var keys = JSONObjectUtils.getJSONObjectArray(json, "keys");
      if (keys == null && !json.containsKey("kty")) {
        throw new ParseException(
            "it lacks the member \"keys\"; save the page that jwks_uri names", 0);
      }
      return (keys == null ? Stream.of(json) : Arrays.stream(keys))
          .flatMap(jwk -> keysOf(jwk, methods).stream())
          .toList();
    } catch (ParseException e) {
      throw new UsageException(
          "--auth-token: %s is not a valid JWK set: %s".formatted(content.file(), e.getMessage()));
    }
  }

  private static List<Key> keysOf(Map<String, Object> jwk, List<JWSAlgorithm> methods) {
    if (!"sig".equals(jwk.getOrDefault("use", "sig"))
        || (jwk.get("key_ops") instanceof List<?> uses && !uses.contains("verify"))) {
      return List.of();
    }
    var bare = new HashMap<>(jwk);
    bare.keySet().retainAll(KEY_MEMBERS);
    try {
      var info =
          switch (JWK.parse(bare)) {
            case OctetKeyPair pair when Curve.Ed25519.equals(pair.getCurve()) ->
                SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(
                    new Ed25519PublicKeyParameters(pair.getDecodedX()));
            case AsymmetricJWK key ->
                SubjectPublicKeyInfo.getInstance(key.toPublicKey().getEncoded());
            default -> throw new JOSEException("not a public key");
          };
      var method = jwk.get("alg");
      return keys(
          JSONObjectUtils.getString(jwk, "kid"),
          info,
          methods.stream()
              .filter(each -> method == null || method.equals(each.getName()))
              .toList());
    } catch (ParseException | JOSEException | IOException | IllegalArgumentException e) {
      return List.of(); // RFC 7517 says to ignore a key that is not understood.
    }
  }

  private static SubjectPublicKeyInfo publicOf(PrivateKeyInfo secret) throws IOException {
    AsymmetricKeyParameter key =
        switch (PrivateKeyFactory.createKey(secret)) {
          case RSAPrivateCrtKeyParameters rsa ->
              new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
          case ECPrivateKeyParameters curve ->
              new ECPublicKeyParameters(
                  curve.getParameters().getG().multiply(curve.getD()), curve.getParameters());
          case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
          default -> throw new IOException("the key is not of RSA, ECDSA or Ed25519");
        };
    return SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(key);
  }
}
