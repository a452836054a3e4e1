package io.quorate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.peers.PeerClaim;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerGuardTest {
  private static List<String> urls(String hosts) {
    return List.of(hosts.split(" ", -1)).stream()
        .filter(host -> !host.isEmpty())
        .map(host -> "https://" + host + ":2380")
        .toList();
  }

  /// The last column says whether the sender is admitted.
  @ParameterizedTest
  @CsvSource({
    // hosts in the certificate, hosts listed for the id, hosts in the hello, on loopback
    "10.0.0.1, 10.0.0.1, 10.0.0.1, false, true",
    "10.0.0.1, 10.0.0.1 n1, n1, false, true",
    "10.0.0.2, 10.0.0.1, 10.0.0.2, false, false",
    "fd00::1, [fd00:0::1], '', false, true",
    "N1.example, n1.example., '', false, true",
    "*.example, n1.example, '', false, true",
    "*.example, a.n1.example, '', false, false",
    "*.example, example, '', false, false",
    "other, common, '', false, false",
    "localhost, localhost, '', true, true",
    "localhost, localhost 10.0.0.1, '', false, false",
    "127.0.0.1, 127.0.0.1, '', false, false",
    "10.0.0.4, '', 10.0.0.4, false, true",
    "10.0.0.4, '', 10.0.0.4 10.0.0.1, false, false",
    "10.0.0.4, '', '', false, false",
  })
  void certificateMustCoverTheNode(
      String host, String listed, String claimed, boolean isLocal, boolean isAdmitted) {
    var certificate =
        Issuer.selfSigned("common", List.of(host), Instant.now().plusSeconds(60)).certificate();
    var claim = new PeerClaim(false, 1, urls(claimed));
    assertThat(PeerGuard.objection(claim, urls(listed), certificate, isLocal).isEmpty())
        .isEqualTo(isAdmitted);
  }
}
