package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.client.MachineType;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import java.util.Optional;

/// Finds the [Head] of a machine, which names its type and its latest snapshot. Creates the group
/// and the head if they are missing.
final class Founding {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final Task task;
  private final String protocol;
  private final MachineType<?, ?, ?> type;

  private Founding(Task task, String protocol, MachineType<?, ?, ?> type) {
    this.task = task;
    this.protocol = protocol;
    this.type = type;
  }

  /// Returns the [Head] of a machine, after creating the group and the head if they are missing.
  ///
  /// @param protocol the protocol of a new group; empty for the protocol of `default`
  static Promise<Head.Stored> findOrCreate(Task task, String protocol, MachineType<?, ?, ?> type) {
    var founding = new Founding(task, protocol, type);
    return Head.find(task)
        .recover(
            why -> why.is(Status.Code.NOT_FOUND) ? founding.createGroup() : Promise.failed(why))
        .then(found -> found.map(Promise::of).orElseGet(founding::createHead));
  }

  private Promise<Optional<Head.Stored>> createGroup() {
    var inDefault = task.inGroup(View.DEFAULT_GROUP);
    var request =
        CreateGroupRequest.newBuilder().setName(task.view().group()).setProtocol(protocol).build();
    return AdminSessions.ofCluster(task)
        .change(inDefault, GroupsGrpc.getCreateMethod(), request)
        .then(created -> Head.find(task), this::onRefusedGroup);
  }

  private Promise<Optional<Head.Stored>> onRefusedGroup(CallError why) {
    if (why.is(Status.Code.PERMISSION_DENIED)) {
      return Promise.failed(
          CallError.refused(
              why.status(),
              "the group does not exist, and only root may create it: run quorate group create "
                  + task.view().group()));
    }
    return why.is(Status.Code.ALREADY_EXISTS) ? Head.find(task) : Promise.failed(why);
  }

  /// Creates the [Head] of a new machine. The group must have no other keys, because its whole
  /// history is compacted for the machine.
  private Promise<Head.Stored> createHead() {
    var head = Head.ofNew(type.name(), type.version());
    var request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(ALL)
                    .setRangeEnd(ALL)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(MachineKeys.put(MachineKeys.HEAD, head.encode())))
            .build();
    var hasKeys = Stops.unfit("the group has keys, but a machine needs a group of its own");
    return requireQuorate()
        .then(done -> task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request).start())
        .then(response -> Head.find(task))
        .then(found -> found.map(Promise::of).orElseGet(() -> Promise.failed(hasKeys)));
  }

  private Promise<?> requireQuorate() {
    var isEtcd =
        Stops.unfit("machines need a Quorate cluster, because etcd cannot protect their log");
    return task.read(InspectGrpc.getStatusMethod(), InspectStatusRequest.getDefaultInstance())
        .recover(why -> Promise.failed(why.is(Status.Code.UNIMPLEMENTED) ? isEtcd : why));
  }
}
