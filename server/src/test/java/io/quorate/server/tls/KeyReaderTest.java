package io.quorate.server.tls;

import static io.quorate.server.tls.Samples.text;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.TlsFile;
import io.quorate.api.tls.TlsFileException;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class KeyReaderTest {
  /// The ways in which people and programs save a PEM file.
  private static final List<Function<String, byte[]>> FORMS =
      List.of(
          text -> text.getBytes(UTF_8),
          text -> text.replace("\n", "\r\n").getBytes(UTF_8),
          text -> text.replace("\n", "\r\n").getBytes(UTF_16),
          text -> ("\ufeff" + text.strip()).getBytes(UTF_8),
          text -> ("Bag Attributes\n  name: ä\n" + text + "# the end").getBytes(UTF_8),
          text -> text.indent(4).getBytes(UTF_8),
          text -> text.replace("\n", "\\n").getBytes(UTF_8),
          KeyReaderTest::der);

  /// The content of the last block.
  private static byte[] der(String text) {
    var parts = text.split("-----", -1);
    return Base64.getMimeDecoder().decode(parts[parts.length - 3]);
  }

  private static byte[] pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label)
        .getBytes(UTF_8);
  }

  private static KeyAndChain read(byte[] certificates, byte[] key) {
    return KeyAndChain.of(TlsFile.of("CERT", certificates), TlsFile.of("KEY", key));
  }

  private static KeyAndChain read(String certificates, String key) {
    return read(certificates.getBytes(UTF_8), key.getBytes(UTF_8));
  }

  private static void refused(String certificates, String key, String cause) {
    assertThatThrownBy(() -> read(certificates, key))
        .isInstanceOf(TlsFileException.class)
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @FieldSource("io.quorate.server.tls.Samples#NAMES")
  void everyFormGivesTheSamePair(String name) {
    var both = text(name + ".key") + text(name + ".crt");
    var expected = read(both, both);
    assertThat(Certificates.commonName(expected.certificate())).isEqualTo(name);
    assertThat(KeyAndChain.needsJdk(expected.certificate()))
        .isEqualTo(name.equals("p521") || name.equals("ed25519"));
    for (var form : FORMS) {
      assertThat(read(form.apply(text(name + ".crt")), form.apply(text(name + ".key"))))
          .isEqualTo(expected);
    }
  }

  @Test
  void chainIsOrderedAndStrangersAreLeftOut() throws Exception {
    var end = Instant.now().plusSeconds(60);
    var issuer = Issuer.create("ca", end);
    var leaf = issuer.client("ann", end);
    var ca = new String(pem("CERTIFICATE", issuer.ca().certificate().getEncoded()), UTF_8);
    var own = new String(pem("CERTIFICATE", leaf.certificate().getEncoded()), UTF_8);
    var all = ca + text("pkcs1.crt") + own + ca;
    assertThat(read(all.getBytes(UTF_8), pem("PRIVATE KEY", leaf.key().getEncoded())).chain())
        .containsExactly(leaf.certificate(), issuer.ca().certificate());
  }

  @Test
  void renewedIssuerIsPreferredToItsExpiredCertificate() throws Exception {
    var end = Instant.now().plusSeconds(60);
    var renewed = Issuer.create("ca", end);
    var expired = Issuer.create("ca", Instant.now().minusSeconds(60));
    var leaf = renewed.client("ann", end);
    var all = new ByteArrayOutputStream();
    for (var each : List.of(leaf, expired.ca(), renewed.ca())) {
      all.write(pem("CERTIFICATE", each.certificate().getEncoded()));
    }
    assertThat(read(all.toByteArray(), pem("PRIVATE KEY", leaf.key().getEncoded())).chain())
        .startsWith(leaf.certificate(), renewed.ca().certificate());
  }

  @Test
  void keyOfAnotherCertificateIsNamed() {
    for (var certificate : Samples.NAMES) {
      for (var key : Samples.NAMES) {
        if (!key.equals(certificate)) {
          refused(
              text(certificate + ".crt"),
              text(key + ".key"),
              "KEY does not belong to the certificate in CERT");
        }
      }
    }
  }

  @Test
  void wrongFileGetsItsCause() {
    var certificate = text("sec1.crt");
    var key = text("pkcs8.key");
    refused(certificate, text("encrypted.key"), "the key in KEY is encrypted");
    refused(certificate, text("encrypted-sec1.key"), "the key in KEY is encrypted");
    refused(key, certificate, "CERT contains no certificate: its first block is PRIVATE KEY");
    refused(certificate, certificate, "KEY contains no private key");
    refused(text("nameless.crt"), key, "CERT contains a certificate with an empty issuer");
    refused("\n", key, "it is empty");
    refused(certificate + certificate.substring(0, 100), key, "without its BEGIN or END line");
    refused(certificate + "-----BEGIN CERT", key, "cut off");
    refused(certificate.replaceFirst("\n.{8}", "\n"), key, "a certificate that is damaged");
    refused(Base64.getEncoder().encodeToString(certificate.getBytes(UTF_8)), key, "base64 -d");
    refused(certificate, key.replace("PRIVATE", "OPENSSH PRIVATE"), "of the type OPENSSH");
  }

  /// `-Dfuzz.seconds=60` continues with further seeds for that time.
  @Test
  void damagedFilesAreReadOrRefused() {
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000;
    var outcomes = new ArrayList<Boolean>();
    for (int seed = 0; seed < 500 || System.nanoTime() < end; seed++) {
      var random = new Random(seed);
      var name = Samples.NAMES.get(random.nextInt(Samples.NAMES.size()));
      var files =
          new byte[][] {text(name + ".crt").getBytes(UTF_8), text(name + ".key").getBytes(UTF_8)};
      int victim = random.nextInt(2);
      files[victim] = damage(new String(files[victim], UTF_8), random);
      try {
        read(files[0], files[1]);
        outcomes.add(true);
      } catch (TlsFileException e) {
        assertThat(e).as("seed %s", seed).hasMessageMatching("(?s).*(CERT|KEY).*");
        outcomes.add(false);
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(outcomes).contains(true, false);
  }

  /// Changes the text, or the bytes that it encodes.
  private static byte[] damage(String text, Random random) {
    boolean isInside = random.nextInt(4) > 0;
    var bytes = isInside ? der(text) : text.getBytes(UTF_8);
    for (int left = 1 + random.nextInt(3); left > 0 && bytes.length > 0; left--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(8)) {
        case 0 -> bytes = Arrays.copyOf(bytes, at);
        case 1, 2, 3 -> bytes[at] = (byte) random.nextInt();
        default -> bytes[at] ^= (byte) (1 << random.nextInt(8));
      }
    }
    var label = text.substring(text.lastIndexOf("END ") + 4).replace("-", "").strip();
    return isInside && random.nextBoolean() ? pem(label, bytes) : bytes;
  }
}
