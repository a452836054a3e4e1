package io.quorate.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.Worker;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientApiTest {
  private static final GroupDirectory GROUPS =
      GroupDirectory.EMPTY.with(
          new GroupEntry(0, "shop", Era.first("raft", List.of(new ReplicaId(1, 1)))));

  private static List<String> of(String method, MessageLite.Builder request) {
    var bytes = Bytes.of(request.build().toByteArray());
    return ClientApi.named(method).groupsOf(Rpc.Metadata.NONE.in("named"), bytes, GROUPS);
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

  @Test
  void methodWithoutADeclarationCannotBeServed() {
    assertThatThrownBy(() -> ClientApi.named("etcdserverpb.KV/New"))
        .hasMessageContaining("KV/New is not declared");
  }

  @Test
  void eachMethodOfEtcdHasAJsonPathExceptRangeStream() {
    assertThat(
            EtcdServices.SERVICES.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .filter(name ->
                    !name.startsWith("quorate.") && ClientApi.named(name).paths().isEmpty()))
        .containsExactly("etcdserverpb.KV/RangeStream");
  }

  /// In the requests about one user or role, the first field is its name, so one encoded request
  /// serves for all methods.
  @Test
  void auditNamesTheUserOrRoleOfEachAuthCall() {
    Worker idle = (_, _) -> {};
    var ports = new StorePorts(new HeapEngines(), idle, idle);
    var policy = KvStore.open(ports, StoreLimits.DEFAULT, "1").policy();
    var request = Bytes.of(AuthUserGetRequest.newBuilder().setName("x").build().toByteArray());
    for (var method : AuthGrpc.getServiceDescriptor().getMethods()) {
      var name = method.getFullMethodName();
      var target = ClientApi.named(name).targetOf(request, policy);
      assertThat(target.strip())
          .as(name)
          .isEqualTo(name.matches(".*/(User|Role)(?!List).*") ? "x" : "");
    }
  }
}
