package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ProclaimResponse;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.election.ResignResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the service `Election` with complete nodes (etcd-L6 to L8).
class ElectionServiceTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("e");
  private static final String NOT_LEADER = "2 election: not leader";
  private static final LeaderRequest LEADER = LeaderRequest.newBuilder().setName(NAME).build();

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    for (int lease = 1; lease <= 3; lease++) {
      var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build();
      done(call("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    }
  }

  private <T> PendingCall<T> call(String method, MessageLite request, Parser<T> parser) {
    return PendingCall.of(scenario, scenario.follower(), method, request, parser);
  }

  private <T> T done(PendingCall<T> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response();
  }

  private String failed(PendingCall<?> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    assertThat(call.reason()).as("the name of %s", call.error()).isNotNull();
    return String.valueOf(call.error());
  }

  private PendingCall<CampaignResponse> campaign(long lease, String value) {
    var request =
        CampaignRequest.newBuilder()
            .setName(NAME)
            .setLease(lease)
            .setValue(ByteString.copyFromUtf8(value));
    return call("v3electionpb.Election/Campaign", request.build(), CampaignResponse.parser());
  }

  private PendingCall<ProclaimResponse> proclaim(LeaderKey leader, String value) {
    var request =
        ProclaimRequest.newBuilder().setLeader(leader).setValue(ByteString.copyFromUtf8(value));
    return call("v3electionpb.Election/Proclaim", request.build(), ProclaimResponse.parser());
  }

  private PendingCall<ResignResponse> resign(LeaderKey leader) {
    var request = ResignRequest.newBuilder().setLeader(leader).build();
    return call("v3electionpb.Election/Resign", request, ResignResponse.parser());
  }

  private PendingCall<LeaderResponse> leader() {
    return call("v3electionpb.Election/Leader", LEADER, LeaderResponse.parser());
  }

  /// A client that observes the election. It notes each value with its lease.
  private static final class Observer implements StreamRpc.Responses {
    final List<String> seen = new ArrayList<>();
    boolean isReady = true;

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void send(Bytes response) {
      try {
        var leader = LeaderResponse.parseFrom(response.asByteBuffer());
        assertThat(leader.getHeader().getRevision())
            .isGreaterThanOrEqualTo(leader.getKv().getModRevision());
        seen.add(leader.getKv().getValue().toStringUtf8() + " of " + leader.getKv().getLease());
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void complete() {
      seen.add("end");
    }

    @Override
    public void fail(RpcError why) {
      seen.add(why.code().number() + " " + why.text());
    }
  }

  private Observer observe(SimulatedHost at) {
    var observer = new Observer();
    scenario.stream(at, "v3electionpb.Election/Observe", LEADER, observer);
    return observer;
  }

  @Test
  void candidatesLeadInOrder() {
    assertThat(failed(leader())).isEqualTo("2 election: no leader");
    var first = done(campaign(1, "a"));
    var expected = LeaderKey.newBuilder().setName(NAME).setKey(ByteString.copyFromUtf8("e/1"));
    assertThat(first.getLeader()).isEqualTo(expected.setRev(2).setLease(1).build());
    var second = campaign(2, "b");
    world.run(SECOND);
    assertThat(second.isAnswered()).isFalse();
    assertThat(done(leader()).getKv().getValue().toStringUtf8()).isEqualTo("a");
    done(resign(first.getLeader()));
    assertThat(done(second).getLeader().getRev()).isEqualTo(3);
    assertThat(done(second).getHeader().getRevision()).isEqualTo(3);
    assertThat(done(leader()).getKv().getValue().toStringUtf8()).isEqualTo("b");
  }

  @Test
  void leaderProclaimsUntilItsLeadershipEnds() {
    var first = done(campaign(1, "a")).getLeader();
    done(proclaim(first, "b"));
    assertThat(done(campaign(1, "c")).getLeader()).isEqualTo(first);
    done(proclaim(first.toBuilder().setLease(0).build(), "d"));
    var leader = done(leader()).getKv();
    assertThat(leader.getValue().toStringUtf8()).isEqualTo("d");
    assertThat(leader.getLease()).isEqualTo(1);
    assertThat(leader.getVersion()).isEqualTo(4);
    done(resign(first));
    assertThat(failed(proclaim(first, "e"))).isEqualTo(NOT_LEADER);
    done(resign(first));
    var again = done(campaign(1, "f")).getLeader();
    assertThat(again.getRev()).isGreaterThan(first.getRev());
    done(resign(first));
    assertThat(done(leader()).getKv().getValue().toStringUtf8()).isEqualTo("f");
  }

  @Test
  void candidateWithoutItsKeyDoesNotLead() {
    var first = done(campaign(1, "a")).getLeader();
    var second = campaign(2, "b");
    world.run(SECOND);
    done(resign(first.toBuilder().setKey(ByteString.copyFromUtf8("e/2")).setRev(3).build()));
    done(resign(first));
    assertThat(failed(second)).isEqualTo(NOT_LEADER);
  }

  @Test
  void observerSeesEachValueAndEachLeader() {
    var observer = observe(scenario.leader());
    world.run(SECOND);
    assertThat(observer.seen).isEmpty();
    var first = done(campaign(1, "a")).getLeader();
    var second = campaign(2, "b");
    world.run(SECOND);
    var late = observe(scenario.follower());
    for (var value : List.of("c", "d", "e")) {
      done(proclaim(first, value));
    }
    done(resign(first));
    var next = done(second).getLeader();
    world.run(SECOND); // a shorter leadership may be missed
    done(resign(next));
    world.run(SECOND);
    done(campaign(3, "f"));
    world.run(SECOND);
    assertThat(observer.seen)
        .containsExactly("a of 1", "c of 1", "d of 1", "e of 1", "b of 2", "f of 3");
    assertThat(late.seen.getFirst()).isIn("a of 1", "c of 1");
    assertThat(late.seen).endsWith("e of 1", "b of 2", "f of 3");
  }

  /// An election changes at any moment around the reads and the watches of the observer.
  @Test
  void observerAlwaysSeesTheLastLeader() {
    for (int i = 0; i < 40; i++) {
      var first = done(campaign(1, "a")).getLeader();
      var observer = observe(scenario.follower());
      world.run(i * MILLISECOND / 20);
      done(resign(first));
      world.run(i % 7 * MILLISECOND / 10);
      var next = done(campaign(2, "b" + i)).getLeader();
      world.run(100 * MILLISECOND);
      assertThat(observer.seen).endsWith("b" + i + " of 2");
      done(resign(next));
    }
  }

  @Test
  void observerThatRequiresALeaderOfTheClusterEndsWithoutOne() { // etcd-L9
    done(campaign(1, "a"));
    var alone = scenario.follower();
    var observer = observe(alone);
    world.run(SECOND);
    scenario.cutOff(alone);
    world.run(10 * SECOND);
    assertThat(observer.seen).containsExactly("a of 1", "14 etcdserver: no leader");
  }

  @Test
  void leaderFieldIsRequired() {
    var missing = "2 \"leader\" field must be provided";
    var proclaim = ProclaimRequest.getDefaultInstance();
    assertThat(failed(call("v3electionpb.Election/Proclaim", proclaim, ProclaimResponse.parser())))
        .isEqualTo(missing);
    var resign = ResignRequest.getDefaultInstance();
    assertThat(failed(call("v3electionpb.Election/Resign", resign, ResignResponse.parser())))
        .isEqualTo(missing);
  }
}
