package io.quorate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslProvider;
import io.quorate.api.tls.Certificates;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsSettingsTest {
  @TempDir Path directory = Path.of("");

  /// In the test data, `@` stands for the directory of the sample keys.
  private Tls load(String flags) {
    var all = new ArrayList<>(List.of("--data-dir=" + directory));
    for (var flag : flags.split(" ", -1)) {
      all.add(flag.replace("@", Samples.path("sec1.key").getParent() + "/"));
    }
    return new Tls(ServerConfig.parse(all, Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --cert-file=a | --cert-file and --key-file belong together
          --peer-client-key-file=a | --peer-client-cert-file and --peer-client-key-file belong together
          --listen-metrics-urls=https://127.0.0.1:1 | --listen-metrics-urls has an https URL, which needs --cert-file
          --listen-metrics-urls=unixs://metrics | --listen-metrics-urls has a unixs URL, which needs --cert-file
          --client-cert-auth | --client-cert-auth needs --trusted-ca-file
          --peer-crl-file=a | --peer-crl-file needs --peer-trusted-ca-file
          --peer-cert-allowed-cn=a | --peer-cert-allowed-cn needs --peer-trusted-ca-file
          --tls-min-version=TLS1.3 --tls-max-version=TLS1.2 | must not be above
          --tls-min-version=TLS1.3 --cipher-suites=a | applies only to TLS 1.2
          --auto-tls --cipher-suites=AES | "AES" is unknown
          --peer-trusted-ca-file=@none | --peer-trusted-ca-file: cannot read
          --cert-file=@sec1.crt --key-file=@pkcs1.key | does not belong to the certificate
          --trusted-ca-file=@sec1.crt --client-crl-file=@sec1.crt | contains no revocation list
          --cert-file=@ed25519.crt --key-file=@ed25519.key --tls-engine=boringssl | use jdk or auto
          """)
  void mistakeStopsTheStart(String flags, String cause) {
    assertThatThrownBy(() -> load(flags))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({"ed25519, sec1", "p521, sec1", "sec1, ed25519"})
  void rareKeysSelectTheJdk(String own, String ca) {
    var tls =
        load(
            "--cert-file=@%s.crt --key-file=@%s.key --trusted-ca-file=@%s.crt"
                .formatted(own, own, ca));
    assertThat(tls.clients().current().provider()).isEqualTo(SslProvider.JDK);
  }

  @Test
  void peerCertificateWithoutDigitalSignatureSelectsTheJdkUnlessTheEngineIsSet() {
    var files = "--peer-cert-file=@encipherment.crt --peer-key-file=@pkcs1.key";
    assertThat(load(files).peers().current().provider()).isEqualTo(SslProvider.JDK);
    assertThat(load(files + " --tls-engine=boringssl").peers().current().provider())
        .isEqualTo(SslProvider.OPENSSL);
  }

  @Test
  void selfSignedCertificateIsKeptUntilTheHostsChange() {
    var first = load("--auto-tls").expiries();
    assertThat(load("--auto-tls").expiries()).isEqualTo(first);
    var moved = load("--auto-tls --advertise-client-urls=https://n1:1").expiries().getFirst();
    assertThat(Certificates.isValidFor(moved.certificate(), "n1")).isTrue();
  }

  @Test
  void sectionsOfAFileStandForTheFlags() throws Exception {
    var file =
        Files.writeString(
            directory.resolve("c.yml"),
            """
            client-transport-security: {cert-file: a, key-file: b, trusted-ca-file: c, crl-file: d, client-cert-auth: true}
            peer-transport-security:
              client-cert-file: e
              client-key-file: g
              trusted-ca-file: h
              allowed-cn: [x, y]
              allowed-hostname: z
              skip-client-san-verification: true
            """);
    var flags =
        "--cert-file=a --key-file=b --trusted-ca-file=c --client-crl-file=d --client-cert-auth"
            + " --peer-client-cert-file=e --peer-client-key-file=g --peer-trusted-ca-file=h"
            + " --peer-cert-allowed-cn=x,y --peer-cert-allowed-hostname=z"
            + " --experimental-peer-skip-client-san-verification";
    assertThat(ServerConfig.parse(List.of("--config-file=" + file), Map.of()).tls())
        .isEqualTo(ServerConfig.parse(List.of(flags.split(" ", -1)), Map.of()).tls());
  }
}
