package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Risk;
import io.quorate.move.ports.Link;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each difference that clients would meet is found by the dry run.
class ChecksTest {
  private final World world = new World();
  private final FakeEtcd.Server last = world.etcd.members.getLast();

  private void assertOnlyFinding(String start) {
    assertThat(world.follow()).isEqualTo("killed");
    assertThat(world.dryRun())
        .filteredOn(line -> !line.startsWith("ok: "))
        .singleElement()
        .asString()
        .startsWith(start);
  }

  /// Asserts that a risk stops the cut-over unless `--accept` names exactly that risk.
  private void assertRisk(Risk risk, String start) {
    world.accepted.addAll(EnumSet.complementOf(EnumSet.of(risk)));
    assertOnlyFinding("problem: " + start);
    assertThat(world.dryRun()).anyMatch(line -> line.endsWith("--accept " + risk));
    assertThat(world.cutOver()).contains("has not begun");

    world.accepted.add(risk);
    assertOnlyFinding("warning: " + start);
    assertThat(world.cutOver()).isEmpty();
  }

  @Test
  void nodeThatAdmitsEverybody() {
    world.etcd.demandsCertificate = true;
    assertRisk(Risk.OPEN_ACCESS, "etcd demands a client certificate, but the node n1 admits");
  }

  @Test
  void moreOperationsAtOneMember() {
    last.maxTxnOps++;
    assertOnlyFinding("problem: etcd accepts transactions with more than 128 operations");
  }

  @Test
  void largerRequestsAtOneMember() {
    last.maxRequestBytes += 10;
    assertOnlyFinding("problem: etcd accepts requests of more than 1000 bytes");
  }

  @Test
  void largerQuota() {
    world.etcd.members.forEach(member -> member.quota = 8L << 30);
    assertOnlyFinding("warning: the quota is 8589934592 bytes in etcd");
  }

  @Test
  void keysOfV2() {
    last.keysOfV2 =
        new Link.Page(200, "{\"node\":{\"dir\":true,\"nodes\":[{\"key\":\"/service\"}]}}");
    assertRisk(Risk.V2_KEYS, "etcd has keys of the v2 API");
  }

  @Test
  void hiddenKeysOfV2() {
    last.keysOfV2 = new Link.Page(401, "");
    assertRisk(Risk.V2_KEYS, "etcd may have keys of the v2 API");
  }

  @Test
  void nodeWithoutGateway() {
    world.group.hasGateway = false;
    assertOnlyFinding("warning: etcd serves its API as JSON, but the node n1 does not");
  }

  @Test
  void addressOfAnotherHost() {
    world.group.report.getAddressesBuilder(1).setIsInUse(false).setError("no such address");
    assertOnlyFinding("problem: the node n1 cannot bind http://e2:2379: no such address");
  }

  @Test
  void addressThatIsFreeOnTheHostOfTheNode() {
    world.group.report.getAddressesBuilder(1).setIsInUse(false);
    assertOnlyFinding("warning: nothing listens at http://e2:2379 on the host of the node n1");
  }

  @Test
  void memberThatIsDown() {
    last.stop();
    assertOnlyFinding(
        "problem: the member e3 (a3) of etcd cannot be seen (http://e3:2379: Connection refused)");
  }

  @Test
  void memberThatHasNeverStarted() {
    var added = world.etcd.addMember();
    added.advertised = List.of();
    added.stop();
    assertOnlyFinding("problem: the member e4 (a4) of etcd cannot be seen");
  }

  @Test
  void unixSocket() {
    last.advertised = List.of("unix://etcd.sock", last.url.toString());
    assertOnlyFinding(
        "warning: the cut-over will not check that etcd has stopped at unix://etcd.sock");
  }
}
