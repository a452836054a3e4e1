package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.api.quorate.QueueRange;
import io.quorate.api.quorate.QueuesGrpc;
import io.quorate.client.core.Call;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;

/// Waits in the queue of a lock by a call that a node holds open. Only Quorate has this service.
///
/// The client cannot tell a node that waits from one that has failed, so each request waits for a
/// short time only.
record NodeQueue(Task task, OwnedKey own, Keys blockers) implements QueueSteps {
  private static final long FIRST_WAIT = Loop.SECOND;
  private static final long LATER_WAIT = 5 * Loop.SECOND;

  @Override
  public Promise<Place> enter(ByteString value, long until) {
    long end = Math.min(until, task.now() + FIRST_WAIT);
    var request =
        EnterRequest.newBuilder()
            .setKey(own.key())
            .setValue(value)
            .setLease(own.lease().id())
            .setRange(range());
    var call =
        new Call<>(
            task,
            Call.Kind.IDEMPOTENT_WRITE,
            QueuesGrpc.getEnterMethod(),
            () -> request.setWaitMillis(rest(end) / Loop.MILLISECOND).build());
    return own.create(call.waitingAtNode(rest(end))).map(NodeQueue::place);
  }

  @Override
  public Promise<Place> await(Place last, long until) {
    long end = Math.min(until, task.now() + Math.min(LATER_WAIT, own.lease().ttl() / 3));
    var request =
        AwaitRequest.newBuilder().setKey(own.key()).setCreated(last.token()).setRange(range());
    // After its wait, the node checks with the leader before it answers. So a node that is cut off
    // fails the call, and cannot keep the client waiting.
    var call =
        new Call<>(
            task,
            Call.Kind.READ,
            QueuesGrpc.getAwaitMethod(),
            () -> request.setWaitMillis(rest(end) / Loop.MILLISECOND + 1).build());
    return call.waitingAtNode(rest(end)).start().map(NodeQueue::place);
  }

  private long rest(long end) {
    return Math.max(0, end - task.now());
  }

  private QueueRange range() {
    return QueueRange.newBuilder().setKey(blockers.key()).setRangeEnd(blockers.end()).build();
  }

  private static Place place(PlaceResponse response) {
    return new Place(
        response.getCreated(), response.getFirst(), null, response.getHeader().getRevision());
  }
}
