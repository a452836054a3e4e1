package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.node.DurationHistogram;
import io.quorate.store.zookeeper.wire.OpCode;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TreeTrafficTest {
  private final DurationHistogram reads = RpcCounters.newTimes();
  private final DurationHistogram writes = RpcCounters.newTimes();
  private long now;
  private final TreeTraffic traffic = new TreeTraffic(() -> now, reads, writes);
  private final StreamCall.Tap connection = traffic.open();

  /// Encodes one ZooKeeper frame for each pair of numbers. The result is a slice that does not
  /// begin at the start of its array.
  private static Bytes frames(int... pairs) {
    var out = new WireWriter();
    out.u8(0);
    for (int i = 0; i < pairs.length; i += 2) {
      out.u32(2 * Integer.BYTES);
      out.u32(pairs[i]);
      out.u32(pairs[i + 1]);
    }
    return out.toBytes().from(1);
  }

  @Test
  void repliesAreTimedAlthoughEventsAndPingsOvertakeThem() {
    connection.onRequest(frames(0, OpCode.CREATE)); // a handshake that looks like a write
    connection.onResponse(frames(0, 0));
    connection.onRequest(
        frames(1, OpCode.SET_DATA, 2, OpCode.GET_DATA, -2, OpCode.PING, 3, OpCode.SYNC));
    now = 10;
    connection.onResponse(frames(-2, 0, -1, 0));
    assertThat(traffic.outstanding()).isEqualTo(3);

    now = 100;
    connection.onResponse(frames(1, 0));
    now = 400;
    connection.onResponse(frames(2, 0, -1, 0, 3, 0));

    assertThat(traffic.outstanding()).isZero();
    assertThat(traffic.received()).isEqualTo(5);
    assertThat(traffic.sent()).isEqualTo(7);
    assertThat(traffic.latency()).isEqualTo(new TreeTraffic.Latency(100, 300, 400));
    assertThat(writes.sumNanos()).isEqualTo(100);
    assertThat(reads.sumNanos()).isEqualTo(400);
  }

  @Test
  void requestsOfAClosedConnectionAreNotOutstanding() {
    connection.onRequest(frames(0, 0, 1, OpCode.DELETE));
    traffic.open().onRequest(frames(0, 0, 1, OpCode.EXISTS, 2, OpCode.EXISTS));
    assertThat(traffic.outstanding()).isEqualTo(3);

    connection.onEnd();

    assertThat(traffic.connections()).isOne();
    assertThat(traffic.outstanding()).isEqualTo(2);
    assertThat(traffic.latency()).isEqualTo(new TreeTraffic.Latency(0, 0, 0));
  }

  @Test
  void damagedFramesLeaveNothingBehind() {
    var random = new Random(1);
    for (int round = 0; round < 10_000; round++) {
      var bytes = frames(1, OpCode.EXISTS, 1, OpCode.MULTI).toArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      var message = Bytes.of(bytes, 0, random.nextInt(bytes.length + 1));
      connection.onRequest(message);
      connection.onResponse(message);
    }
    connection.onEnd();
    assertThat(traffic.outstanding()).isZero();
  }
}
