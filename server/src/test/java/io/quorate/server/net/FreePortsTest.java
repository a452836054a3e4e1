package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  /// A port that was handed out is free until its node binds it, so a check alone would hand it out
  /// again. Each instance stands for a process.
  @Test
  void noPortIsHandedOutTwiceByAnyProcess() throws Exception {
    var processes = Stream.generate(FreePorts::new).limit(20).toList();
    var ports = new HashSet<Integer>();
    for (int i = 0; i < FreePorts.BLOCK_SIZE + 50; i++) {
      for (var process : processes) {
        assertThat(ports.add(process.take())).isTrue();
      }
    }
  }

  @Test
  void processThatNeedsManyPortsLeavesBlocksToOthers() throws Exception {
    var process = new FreePorts();
    var ports = new HashSet<Integer>();
    for (int i = 0; i < 5_000; i++) {
      ports.add(process.take());
    }
    assertThat(ports).hasSizeBetween(1_000, 2_000);
  }

  @Test
  void portInUseIsSkipped() throws Exception {
    var process = new FreePorts();
    int following = process.take() + 1;
    try (var _ = new ServerSocket(following, 1, InetAddress.getLoopbackAddress())) {
      assertThat(process.take()).isNotEqualTo(following);
    }
  }
}
