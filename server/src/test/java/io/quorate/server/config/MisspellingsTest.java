package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which unknown environment variables keep a node from starting.
class MisspellingsTest {
  private static List<String> warningsOf(String variable) {
    var flags = new Flags(ServerFlags.all());
    flags.read(List.of(), Map.of(variable, "1"));
    return flags.warnings();
  }

  @ParameterizedTest
  @CsvSource({
    "QUORATE_TRUSTED_CA_FIL, QUORATE_TRUSTED_CA_FILE",
    "ETCD_PEER_TRUSTED_CAFILE, ETCD_PEER_TRUSTED_CA_FILE",
    "QUORATE_DEFAULT_DATADIR, QUORATE_DEFAULT_DATA_DIR",
    "QUORATE_NMAE, QUORATE_NAME",
    "QUORATE_trusted_ca_file, QUORATE_TRUSTED_CA_FILE",
    "QUORATE_TRUSTED-CA-FILE, QUORATE_TRUSTED_CA_FILE",
    "QUOARTE_CLIENT_CERT_AUTH, QUORATE_CLIENT_CERT_AUTH",
    "QUORATE_TRUSTED_CA, no flag --trusted-ca",
    "QUORATE_MTLS, no flag --mtls",
    "QUORATE_ALLOWED_CN, no flag --allowed-cn",
    "ETCD_TRUSTED_CA, no flag --trusted-ca",
    "ETCD_CLIENT_CRL, no flag --client-crl",
    "ETCD_CLIENT_AUTH, no flag --client-auth",
    "QUORATE_CA_FILE, no flag --ca-file"
  })
  void nearMissIsRefused(String variable, String advice) {
    assertThatThrownBy(() -> warningsOf(variable))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll(variable, advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "QUORATE_PORT",
        "QUORATE_PORT_2379_TCP_ADDR",
        "QUORATE_SERVICE_HOST",
        "QUORATE_AUTH_SERVICE_PORT_CLIENT",
        "ETCD_CLIENT_PORT",
        "ETCDCTL_CERT_FILE",
        "ETCD1_NAME",
        "etcd_name"
      })
  void variableOfAnotherProgramIsIgnored(String variable) {
    assertThat(warningsOf(variable)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"QUORATE_HOME", "QUORATE_JDK", "ETCD_NODE", "ETCD_WAL_DIR", "ETCD_SNAPSHOT_COUNT"})
  void otherVariableOnlyWarns(String variable) {
    assertThat(warningsOf(variable)).singleElement().asString().contains(variable, "no effect");
  }
}
