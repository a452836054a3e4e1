package io.quorate.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.client.core.Call;
import java.nio.ByteBuffer;

/// A restore of a group that has begun. `quorate group restore` uses it, and writes the parts of
/// the snapshot. No other call reaches the group before [#finish].
///
/// Each call may go to another node, so a restore survives the loss of one. The cluster cancels a
/// restore that has got no part for 30 seconds.
public final class GroupRestore {
  private final Calls calls;
  private final int id;

  GroupRestore(Calls calls, int id) {
    this.calls = calls;
    this.id = id;
  }

  /// Sends the next part, and waits until a quorum has it on disk.
  public void send(ByteBuffer part) {
    call(
        GroupsGrpc.getContinueRestoreMethod(),
        ContinueRestoreRequest.newBuilder().setId(id).setPart(ByteString.copyFrom(part)).build());
  }

  /// Gives the group its name, its owner and its limits. The last part must have been sent.
  public void finish() {
    call(GroupsGrpc.getFinishRestoreMethod(), EndRestoreRequest.newBuilder().setId(id).build());
  }

  /// Deletes the group, unless it has got its name.
  public void cancel() {
    call(GroupsGrpc.getCancelRestoreMethod(), EndRestoreRequest.newBuilder().setId(id).build());
  }

  private <Q> void call(MethodDescriptor<Q, RestoreResponse> method, Q request) {
    calls.run(task -> task.call(Call.Kind.IDEMPOTENT_WRITE, method, request).start());
  }
}
