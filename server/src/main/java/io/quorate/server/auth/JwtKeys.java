package io.quorate.server.auth;

import static java.util.Objects.requireNonNull;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/// The keys for signed tokens.
///
/// @param signer null if the node has only a public key
record JwtKeys(@Nullable JWSSigner signer, JWSVerifier verifier) {
  private static final int MAX_FILE_BYTES = 1 << 20;

  /// Reads the keys. At least one file must be given.
  ///
  /// @throws UsageException if they are not usable
  static JwtKeys read(JWSAlgorithm method, @Nullable Path privateFile, @Nullable Path publicFile) {
    try {
      if (JWSAlgorithm.Family.HMAC_SHA.contains(method)) {
        if (privateFile == null) {
          throw new UsageException(
              "--auth-token: %s needs a secret: add priv-key=FILE".formatted(method));
        }
        var secret = content(privateFile);
        return new JwtKeys(new MACSigner(secret), new MACVerifier(secret));
      }
      var keys =
          KeyFactory.getInstance(
              JWSAlgorithm.Family.RSA.contains(method)
                  ? "RSA"
                  : JWSAlgorithm.Family.EC.contains(method) ? "EC" : "Ed25519");
      var secret = privateFile == null ? null : privateKey(privateFile);
      var known = publicFile == null ? publicOf(requireNonNull(secret)) : publicKey(publicFile);
      return new JwtKeys(
          secret == null
              ? null
              : signer(keys.generatePrivate(new PKCS8EncodedKeySpec(secret.getEncoded()))),
          verifier(keys.generatePublic(new X509EncodedKeySpec(known.getEncoded()))));
    } catch (GeneralSecurityException e) {
      throw new UsageException(
          "--auth-token: the keys do not suit the method %s: RS and PS need RSA keys, ES needs ECDSA, and EdDSA needs Ed25519"
              .formatted(method));
    } catch (IOException | JOSEException | IllegalArgumentException e) {
      throw new UsageException(
          "--auth-token: the keys do not suit the method %s: %s".formatted(method, e.getMessage()));
    }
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

  private static byte[] content(Path file) {
    try (var in = Files.newInputStream(file)) {
      return in.readNBytes(MAX_FILE_BYTES);
    } catch (IOException e) {
      throw new UsageException(
          "--auth-token: cannot read %s: %s"
              .formatted(
                  file, Files.exists(file) ? FileDisk.reason(e) : "the file does not exist"));
    }
  }

  private static List<Object> blocks(Path file) {
    var blocks = new ArrayList<Object>();
    var text = new String(content(file), StandardCharsets.UTF_8).replace("\uFEFF", "");
    try (var parser = new PEMParser(new StringReader(text))) {
      for (var next = parser.readObject(); next != null; next = parser.readObject()) {
        blocks.add(next);
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new UsageException(
          "--auth-token: %s is not a valid PEM file: %s".formatted(file, e.getMessage()));
    }
    return blocks;
  }

  private static PrivateKeyInfo privateKey(Path file) {
    for (var block : blocks(file)) {
      if (block instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo();
      } else if (block instanceof PrivateKeyInfo key) {
        return key;
      }
    }
    throw new UsageException(
        "--auth-token: priv-key needs a private key in PEM without a passphrase, but %s has none"
            .formatted(file));
  }

  private static SubjectPublicKeyInfo publicKey(Path file) {
    for (var block : blocks(file)) {
      if (block instanceof SubjectPublicKeyInfo key) {
        return key;
      } else if (block instanceof X509CertificateHolder certificate) {
        return certificate.getSubjectPublicKeyInfo();
      }
    }
    throw new UsageException(
        "--auth-token: pub-key needs a public key or a certificate in PEM, but %s has none"
            .formatted(file));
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
