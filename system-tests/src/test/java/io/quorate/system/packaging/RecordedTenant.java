package io.quorate.system.packaging;

import static io.quorate.system.packaging.RecordedChanges.connect;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.connection.Headers;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupRates;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.system.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/// Checks the data that `compat/released/TenantData.java` has written.
///
/// @param folder the unpacked recording, with the tokens and the key that has signed them
record RecordedTenant(Path folder) {
  /// The last revision of the snapshot from which the tenant's group was restored.
  private static final long LAST_KEPT = 2;

  private static Query prefix(String text) {
    return Query.of(KeyRange.prefix(ByteSequence.of(text)));
  }

  String tokenFlag() {
    return "--auth-token=jwt,sign-method=HS256,priv-key=" + folder.resolve("key");
  }

  private String token() throws IOException {
    return Files.readString(folder.resolve("token")).strip();
  }

  /// Checks all of the recorded state that a backup also preserves.
  void checkTenant(List<String> endpoints) throws IOException {
    try (var root = connect(endpoints, "root");
        var ann = connect(endpoints, "ann");
        var app = connect(endpoints, "app@shop");
        var late = connect(endpoints, "late@shop")) {
      assertThat(ann.auth().users()).contains("app", "late").doesNotContain("root");
      assertThat(root.auth().rolesOf("late@shop")).containsExactly("late@shop");
      late.put("late/1", "allowed");
      assertThatThrownBy(() -> late.get("app/1")).hasMessageContaining("permission denied");
      assertThat(root.groups().rates()).containsEntry("shop", new GroupRates(5_000, 10 << 20));
      checkGap(app);
    }
    checkLogouts(endpoints);
  }

  /// The restore has dropped the write of `app/2`, and has continued at a revision from the clock.
  private static void checkGap(QuorateClient app) {
    assertThat(app.get("app/2")).isEmpty();
    assertThat(app.get(prefix("app/").at(LAST_KEPT)).keyValues())
        .map(each -> each.key() + " " + each.value())
        .containsExactly("app/1 kept");
    assertThatThrownBy(() -> app.get(prefix("app/").at(LAST_KEPT + 1)))
        .hasMessageContaining("compacted");
    assertThat(app.get("app/session").orElseThrow().modRevision()).isGreaterThan(1L << 40);
  }

  private void checkLogouts(List<String> endpoints) throws IOException {
    var builder = QuorateClient.builder().endpoints(endpoints).timeout(PATIENCE);
    try (var client = builder.token(token()).build()) {
      assertThat(client.get("app/1")).isPresent();
    }
    var ended = Files.readAllLines(folder.resolve("ended-tokens"));
    assertThat(ended).hasSize(2);
    for (var token : ended) {
      try (var client = builder.token(token).build()) {
        assertThatThrownBy(() -> client.get("app/1")).hasMessageContaining("invalid auth token");
      }
    }
  }

  /// A repeated write gets its first answer, and has no effect.
  void checkSession(List<String> endpoints) throws IOException {
    try (var app = connect(endpoints, "app@shop");
        var node = Node.at(endpoints.getFirst())) {
      var written = app.get("app/session").orElseThrow();
      var headers = new Metadata();
      headers.put(Metadata.Key.of(Headers.TOKEN, Metadata.ASCII_STRING_MARSHALLER), token());
      headers.put(
          Metadata.Key.of(Headers.SESSION, Metadata.ASCII_STRING_MARSHALLER),
          written.value() + "/1");
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("app/session"))
              .setValue(ByteString.copyFromUtf8(written.value().toString()));

      var answer =
          KVGrpc.newBlockingStub(node.channel())
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .put(put.build());

      assertThat(answer.getHeader().getRevision()).isEqualTo(written.modRevision());
      assertThat(app.get("app/session")).contains(written);
    }
  }

  /// The transactions that the tenant's group has decided take effect in `stock` too. New ones work
  /// once the cluster has cancelled the restore that was waiting for them.
  static void checkSuspendedTransactions(List<String> endpoints) {
    try (var root = connect(endpoints, "root")) {
      Awaitility.await()
          .atMost(PATIENCE.multipliedBy(2))
          .until(() -> {
            var transaction = root.begin();
            transaction.in("shop").put("resumed", "");
            transaction.in("stock").put("resumed", "");
            return transaction.commit();
          });
      Awaitility.await().until(() -> root.transactions().list().isEmpty());
      assertThat(sharedKeys(root.inGroup("stock")))
          .isNotEmpty()
          .isEqualTo(sharedKeys(root.inGroup("shop")));
    }
  }

  private static List<String> sharedKeys(QuorateClient group) {
    return group.get(prefix("everywhere/")).keyValues().stream()
        .map(each -> each.key() + " " + each.value() + " " + each.version())
        .toList();
  }
}
