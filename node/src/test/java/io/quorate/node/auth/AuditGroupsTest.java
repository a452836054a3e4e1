package io.quorate.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.command.GroupDirectory;
import io.quorate.store.command.GroupEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditGroupsTest {
  private static final GroupDirectory GROUPS =
      GroupDirectory.EMPTY.with(
          new GroupEntry(0, "shop", Era.first("raft", List.of(new ReplicaId(1, 1)))));

  private static List<String> of(String method, MessageLite.Builder request) {
    var bytes = Bytes.of(request.build().toByteArray());
    return AuditGroups.of(method, Rpc.Metadata.NONE.in("named"), bytes, GROUPS);
  }

  private static List<String> ofCommit(String... groups) {
    var request = CommitRequest.newBuilder();
    List.of(groups).forEach(group -> request.addPartsBuilder().setGroup(group));
    return of("quorate.v1.Transactions/Commit", request);
  }

  @Test
  void transactionNamesEachOfItsGroupsOnce() {
    assertThat(ofCommit("shop", "x", "default", "shop")).containsExactly("default", "shop");
    assertThat(ofCommit("x", "y")).containsExactly("x");
    assertThat(ofCommit()).containsExactly("");
    var resolve = ResolveTransactionRequest.newBuilder().setId("2-1-1");
    assertThat(of("quorate.v1.Transactions/Resolve", resolve)).containsExactly("shop");
  }

  @Test
  void changeOfAGroupNamesThatGroup() {
    var delete = DeleteGroupRequest.newBuilder().setName("vault");
    assertThat(of("quorate.v1.Groups/Delete", delete)).containsExactly("vault");
  }

  @Test
  void metadataCountOnlyIfTheyChooseTheGroup() {
    for (var method : List.of("etcdserverpb.KV/Put", "etcdserverpb.Auth/RoleGrantPermission")) {
      assertThat(of(method, Empty.newBuilder())).containsExactly("named");
    }
    for (var method : List.of("etcdserverpb.Auth/UserAdd", "quorate.v1.Backups/Save")) {
      assertThat(of(method, Empty.newBuilder())).containsExactly("default");
    }
  }
}
