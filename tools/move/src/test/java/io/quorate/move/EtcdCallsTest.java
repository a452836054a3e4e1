package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.MethodDescriptor;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.move.calls.EtcdCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the commands and the guide agree with the list of allowed calls to etcd. In all
/// other tests, [FakeEtcd] enforces that list.
class EtcdCallsTest {
  @Test
  void guideListsExactlyTheAllowedCalls() throws IOException {
    var inGuide = new TreeMap<String, String>();
    var call = Pattern.compile("`([A-Z]\\w+/\\w+|GET /[^`]+)`");
    for (var line : Files.readAllLines(Path.of("../../docs/guides/move-a-running-etcd.md"))) {
      var cells = line.split("\\|", -1);
      if (line.startsWith("| `") && cells.length > 3) {
        call.matcher(cells[1])
            .results()
            .forEach(name -> inGuide.put(name.group(1), cells[2].strip().split(",", -1)[0]));
      }
    }
    var allowed = new TreeMap<String, String>();
    EtcdCalls.READS.forEach(name -> allowed.put(name, "no"));
    EtcdCalls.LOGGED.forEach(name -> allowed.put(name, "yes"));
    allowed.put(EtcdCalls.PAUSE, "yes");

    assertThat(inGuide).isEqualTo(allowed);
  }

  private static <Q> void assertRefused(MethodDescriptor<Q, ?> method, Q request) {
    var world = new World();
    assertThatThrownBy(
            () -> world.command(migration -> migration.etcd().members().call(method, request)))
        .isInstanceOf(IllegalStateException.class);
    assertThat(world.etcd.logged).isEmpty();
  }

  @Test
  void otherCallsAreNotSent() {
    assertRefused(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    assertRefused(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
    assertRefused(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE).build());
    var put = RequestOp.newBuilder().setRequestPut(PutRequest.getDefaultInstance());
    assertRefused(KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addFailure(put).build());
    assertRefused(KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(put).build());
  }
}
