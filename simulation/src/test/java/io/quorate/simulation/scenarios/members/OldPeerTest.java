package io.quorate.simulation.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.consensus.raft.Raft;
import io.quorate.journal.DiskId;
import io.quorate.node.Node;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.Network;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node refuses each node from before the previous release, also while its own data have a low
/// feature level.
class OldPeerTest {
  private static final String ADVICE =
      "upgrade the cluster to 0.9.0 first, or stop all nodes and upgrade them at once";

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private Node<?> node;
  private Node<?> peer;

  @BeforeEach
  void begin() {
    scenario.begin();
    node = Scenario.nodeOf(scenario.world.host(0));
    peer = Scenario.nodeOf(scenario.world.host(1));
    assertThat(node.group().replica().featureLevel()).isZero();
  }

  /// The hello of the peer, without the fields that have changed between the versions.
  private void writeHello(String version, long level, WireWriter out) {
    out.u32(0x51_48_49_21);
    out.varint(1);
    out.u64(peer.members().cluster());
    out.u64(peer.id());
    out.u64(node.id());
    DiskId.CODEC.write(peer.disk(), out);
    out.varint(peer.incarnation());
    out.string(version);
    out.string(peer.group().replica().era().agreement());
    out.varint(level);
    out.bytes(Bytes.EMPTY);
  }

  private Bytes refusalOf(Bytes hello) {
    var refusals = new ArrayList<Bytes>();
    node.networkListener()
        .onHello(
            hello,
            new Network.Greeting() {
              @Override
              public void accept(long from, Bytes answer) {
                throw new AssertionError("the node has accepted the hello");
              }

              @Override
              public void refuse(Bytes answer) {
                refusals.add(answer);
              }
            });
    assertThat(refusals).hasSize(1);
    return refusals.getFirst();
  }

  @ParameterizedTest
  @CsvSource({"0.1.0, 0", "0.8.0, 25"})
  void helloIsRefusedWithAdvice(String version, long level) {
    var hello = new WireWriter();
    writeHello(version, level, hello);
    var refusal = refusalOf(hello.toBytes());
    assertThat(refusal.at(0)).as("the kind of refusal that each version reads").isEqualTo((byte) 2);
    assertThat(new String(refusal.toArray(), StandardCharsets.UTF_8))
        .contains("version " + version, ADVICE);
  }

  @Test
  void welcomeOpensNoLinkAndTheStatusHasTheAdvice() {
    var welcome = new WireWriter();
    welcome.u8(1);
    writeHello("0.8.0", 25, welcome);
    assertThat(node.networkListener().onAnswer(peer.id(), welcome.toBytes())).isFalse();
    assertThat(node.refusedBy().get(peer.id())).contains("version 0.8.0", ADVICE);
  }

  @Test
  void requestToJoinIsRefusedWithAdvice() throws MalformedException {
    var join =
        new Join("n4", List.of("http://n4:2380"), new DiskId(1, 2), FeatureLevel.OLDEST_PEER - 1);
    assertThat(Join.ANSWER_CODEC.decode(refusalOf(Join.CODEC.encode(join))))
        .isInstanceOfSatisfying(
            Join.NotYet.class, answer -> assertThat(answer.reason()).contains("n4", ADVICE));
  }
}
