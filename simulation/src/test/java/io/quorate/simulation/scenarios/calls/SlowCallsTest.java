package io.quorate.simulation.scenarios.calls;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.HashKVRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Each test delays one step of a call, and finds that time in the right phase.
class SlowCallsTest extends AuthFixture {
  static final SlowCalls.Thresholds USUAL =
      new SlowCalls.Thresholds(300 * MILLISECOND, 100 * MILLISECOND);

  private final List<String> lines = scenario.logSlowCalls(USUAL);

  static int millisIn(String phase, String line) {
    var found = Pattern.compile(phase + " (\\d+)\\.\\d ms").matcher(line);
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }

  static String takeOnly(List<String> lines) {
    assertThat(lines).hasSize(1);
    return lines.removeFirst();
  }

  /// The owner of the group `other`.
  private Client ann() {
    enable();
    var token = settle("ann", OTHER).metadata.credentials().token();
    var ann = new Client(0, Rpc.Metadata.NONE.with(new Credentials(token, null, "10.0.0.7")));
    ann.does("etcdserverpb.KV/Put", put("warm"));
    lines.clear();
    return ann;
  }

  private void slowDisks(long nanos) {
    world.hosts().forEach(host -> host.slowFlushes(nanos));
  }

  private void fill(Client client) {
    for (int i = 0; i < 40; i++) {
      client.does("etcdserverpb.KV/Put", put("a/" + i).setValue(copyFromUtf8("x".repeat(500))));
    }
    world.run(SECOND);
    assertThat(lines).as("fast calls").isEmpty();
  }

  @Test
  void writeWaitsForTheDisks() {
    var ann = ann();
    slowDisks(400 * MILLISECOND);
    ann.does("etcdserverpb.KV/Put", put("a/1").setValue(copyFromUtf8("secret")));

    var line = takeOnly(lines);
    assertThat(line)
        .startsWith("slow call: etcdserverpb.KV/Put took ")
        .contains("user \"ann\", address 10.0.0.7, group \"other\", key \"a/1\", request 13 bytes")
        .doesNotContain("secret", requireNonNull(ann.metadata.credentials().token()), "applying");
    assertThat(millisIn("consensus", line)).isGreaterThan(390);
  }

  @Test
  void readWaitsForStorage() {
    var ann = ann();
    fill(ann);
    world.host(0).hangStorage(200 * MILLISECOND);
    ann.does("etcdserverpb.KV/Range", range("a/", "a0"));

    var line = takeOnly(lines);
    assertThat(line).containsPattern("prefix \"a/\", request 8 bytes, response 2\\d{4} bytes");
    assertThat(millisIn("reading", line)).isBetween(180, 250);
  }

  @Test
  void deleteWaitsForStorage() {
    var ann = ann();
    fill(ann);
    world.host(0).hangStorage(200 * MILLISECOND);
    ann.does(
        "etcdserverpb.KV/DeleteRange",
        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a/")).setRangeEnd(copyFromUtf8("a0")));

    assertThat(millisIn("applying", takeOnly(lines))).isBetween(180, 250);
  }

  @Test
  void callsFailWithoutAQuorum() {
    var ann = ann();
    scenario.cutOff(world.host(0));
    var read = ann.begin("etcdserverpb.KV/Range", range("a", ""), Empty.parser());
    var denied = ann.in("none").begin("etcdserverpb.KV/Put", put("a"), Empty.parser());
    denied.abandon();
    assertThat(List.of(outcome(read), outcome(denied))).doesNotContain(ALLOWED);

    assertThat(lines)
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("(read index ", ", error " + read.reason()),
            line -> assertThat(line).contains("(rights ", "\"none\"", ", error CANCELLED"));
  }

  @Test
  void callsThatWaitByDesignAreNotLogged() {
    var ann = ann();
    fill(ann);
    var lock = LockRequest.newBuilder().setName(copyFromUtf8("lock")).setLease(ann.lease());
    slowDisks(400 * MILLISECOND);
    ann.does("v3lockpb.Lock/Lock", lock);
    anonymous.does(
        AUTH + "Authenticate", AuthenticateRequest.newBuilder().setName("ann").setPassword("ann"));
    ann.does(
        "etcdserverpb.KV/Compact", CompactionRequest.newBuilder().setRevision(2).setPhysical(true));
    world.host(0).hangStorage(400 * MILLISECOND);
    ann.does("etcdserverpb.Maintenance/HashKV", HashKVRequest.newBuilder());
    assertThat(lines).isEmpty();

    ann.does("etcdserverpb.KV/Compact", CompactionRequest.newBuilder().setRevision(3));
    assertThat(takeOnly(lines)).contains("KV/Compact took");
  }
}
