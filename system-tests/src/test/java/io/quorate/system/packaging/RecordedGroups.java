package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.LockStatus;
import io.quorate.client.QuorateClient;
import io.quorate.system.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// Checks the data that `compat/released/GroupData.java` has written.
final class RecordedGroups {
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");

  private RecordedGroups() {}

  static void checkGroupsAndLocks(QuorateClient client) throws InterruptedException {
    for (var name : GROUPS) {
      var group = client.inGroup(name);
      long token = Long.parseLong(group.get("token").orElseThrow().value().toString());
      assertThat(group.locks()).extracting(LockStatus::token).containsExactly(token);
      assertThat(group.lock("held").tryAcquire(Duration.ZERO)).isEmpty();
      group.leases().revoke(group.locks().getFirst().lease());
      try (var next = group.lock("held").acquire()) {
        assertThat(next.token()).isGreaterThan(token);
      }
    }
    assertThat(client.groups().list())
        .map(group -> group.name() + " " + group.protocol())
        .containsExactlyInAnyOrder("default raft", "paxos paxos", "raft raft", "zab zab");
  }

  /// A repeated write gets its first answer, and has no effect.
  static void checkSessions(QuorateClient client) {
    for (var name : GROUPS) {
      var written = client.inGroup(name).get("session").orElseThrow();
      var session = written.value().toString();
      var headers = new Metadata();
      headers.put(Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER), name);
      headers.put(
          Metadata.Key.of("quorate-session", Metadata.ASCII_STRING_MARSHALLER), session + "/1");
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("session"))
              .setValue(ByteString.copyFromUtf8(session));
      try (var node = Node.at(client.addresses().getFirst())) {
        var answer =
            KVGrpc.newBlockingStub(node.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .put(put.build());
        assertThat(answer.getHeader().getRevision()).isEqualTo(written.modRevision());
      }
      assertThat(client.inGroup(name).get("session")).contains(written);
    }
  }

  /// Each prepared transaction takes effect in all groups or in none, and releases its keys.
  static void checkTransactions(QuorateClient client) {
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> client.transactions().list().isEmpty());
    var delete = Delete.of(KeyRange.prefix(ByteSequence.of("everywhere/"))).previous(true);
    var contents = new ArrayList<List<String>>();
    for (var name : GROUPS) {
      contents.add(
          client.inGroup(name).delete(delete).previous().stream()
              .map(each -> each.key() + " " + each.value() + " " + each.version())
              .toList());
    }
    assertThat(contents)
        .allSatisfy(each -> assertThat(each).isNotEmpty().isEqualTo(contents.getFirst()));
  }
}
