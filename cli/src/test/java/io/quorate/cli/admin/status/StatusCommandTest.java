package io.quorate.cli.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest {
  /// Runs `quorate status` on two fake nodes, and returns its column LAG. Each node takes a new
  /// index from its supplier for every answer.
  private static List<String> lags(LongSupplier first, LongSupplier second) throws IOException {
    var nodes = List.of(node(1, first), node(2, second));
    try {
      var out = new StringWriter();
      var endpoints = nodes.stream().map(node -> "127.0.0.1:" + node.getPort()).toList();
      Main.commandLine()
          .setOut(new PrintWriter(out))
          .setErr(new PrintWriter(new StringWriter()))
          .execute("status", "--endpoints=" + String.join(",", endpoints));
      var lines = out.toString().lines().map(line -> List.of(line.split(" {2,}", -1))).toList();
      int column = lines.getFirst().indexOf("LAG");
      return List.of(lines.get(1).get(column), lines.get(2).get(column));
    } finally {
      nodes.forEach(Server::shutdownNow);
    }
  }

  private static Server node(int id, LongSupplier indexes) throws IOException {
    var service =
        new InspectGrpc.InspectImplBase() {
          @Override
          public void status(
              InspectStatusRequest request, StreamObserver<InspectStatusResponse> answer) {
            long index = indexes.getAsLong();
            var response = InspectStatusResponse.newBuilder().setName("n" + id).setNodeId(id);
            response
                .addReplicasBuilder()
                .setGroup("default")
                .setProtocol("raft")
                .setRole("follower")
                .setDecided(index)
                .setApplied(index);
            answer.onNext(response.build());
            answer.onCompleted();
          }
        };
    return ServerBuilder.forPort(0).addService(service).build().start();
  }

  @Test
  void nodeThatWasOnlyAskedEarlierHasNoLag() throws IOException {
    var busy = new AtomicLong();
    assertThat(lags(busy::incrementAndGet, busy::incrementAndGet)).containsExactly("0", "0");
  }

  @Test
  void nodeThatStaysBehindHasALag() throws IOException {
    assertThat(lags(() -> 5, () -> 12)).containsExactly("7", "0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ballot 0.2 | leader",
        "taking over, ballot 0.2 | leader, taking over",
        "ballot 10.2 | leader, ballot 10.2",
        "'' | leader"
      })
  void roleRepeatsNoBallotThatTheTermShows(String phase, String shown) {
    assertThat(StatusText.role("leader", phase, "0.2")).isEqualTo(shown);
  }
}
