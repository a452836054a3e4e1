package io.quorate.simulation.trials;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import org.jspecify.annotations.Nullable;

/// The client of a stream, which stops reading after a few responses.
public final class StalledReader implements StreamRpc.Responses {
  private final Site site;
  private final int readResponses;

  private StreamRpc.@Nullable Requests requests;
  private @Nullable RpcError end;
  private int responses;
  private long bytes;

  private StalledReader(Site site, int readResponses) {
    this.site = site;
    this.readResponses = readResponses;
  }

  /// Opens a watch on all keys of a group, whose client stops reading after `readResponses`
  /// responses.
  public static StalledReader ofWatch(
      SimulatedCluster cluster, Site at, String group, int readResponses) {
    var zero = ByteString.copyFrom(new byte[1]);
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(zero).setRangeEnd(zero);
    return new StalledReader(at, readResponses)
        .open(cluster, group, "etcdserverpb.Watch/Watch", request.build());
  }

  public static StalledReader ofSnapshot(SimulatedCluster cluster, Site at, String group) {
    return new StalledReader(at, 0)
        .open(
            cluster,
            group,
            "etcdserverpb.Maintenance/Snapshot",
            SnapshotRequest.getDefaultInstance());
  }

  private StalledReader open(
      SimulatedCluster cluster, String group, String method, MessageLite request) {
    cluster
        .root
        .in(group)
        .open(site.host, method, request, () -> this, opened -> requests = opened);
    site.host.whenCrashed(() -> requests = null);
    return this;
  }

  public void cancel() {
    site.host.onLoop(() -> {
      if (requests != null && end == null) {
        end = new RpcError(Code.CANCELLED, "cancelled");
        requests.onCancel();
      }
    });
  }

  /// Returns the status with which the stream has ended, or null while it is open.
  public @Nullable RpcError end() {
    return end;
  }

  /// Returns the total size of the responses that the node has sent to this reader.
  public long bytes() {
    return bytes;
  }

  @Override
  public void requestNext() {}

  @Override
  public boolean isReady() {
    return responses < readResponses;
  }

  @Override
  public void send(Bytes response) {
    responses++;
    bytes += response.length();
  }

  @Override
  public void complete() {
    end = new RpcError(Code.OK, "");
  }

  @Override
  public void fail(RpcError why) {
    end = why;
  }
}
