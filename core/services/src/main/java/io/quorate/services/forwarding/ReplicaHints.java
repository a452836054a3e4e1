package io.quorate.services.forwarding;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.grpc.MethodDescriptor;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.PutResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.WatchGrpc;
import io.quorate.api.quorate.QueuesGrpc;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.base.Bytes;
import io.quorate.store.ClusterView;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Names the nodes with a replica in the header of a forwarded response, so that the client can
/// call them next time. The metadata cannot carry them, because a watch stream gets its metadata
/// only when it ends.
public final class ReplicaHints {
  /// The methods whose responses can carry a hint about replicas. Each of these responses begins
  /// with a header of the group that the client has named.
  private static final List<String> METHODS =
      Stream.of(
              KVGrpc.getRangeMethod(),
              KVGrpc.getPutMethod(),
              KVGrpc.getDeleteRangeMethod(),
              KVGrpc.getTxnMethod(),
              WatchGrpc.getWatchMethod(),
              LeaseGrpc.getLeaseGrantMethod(),
              SessionsGrpc.getOpenMethod(),
              LeaseGrpc.getLeaseKeepAliveMethod(),
              QueuesGrpc.getEnterMethod(),
              QueuesGrpc.getAwaitMethod())
          .map(MethodDescriptor::getFullMethodName)
          .toList();

  /// The protobuf tag of the header: field 1, length-delimited.
  private static final int HEADER_TAG = 1 << 3 | 2;

  /// A response that is split into its rewritten header (`head`, empty if nothing was changed) and
  /// the rest, so that the rest is not copied.
  record Response(Bytes head, Bytes body) {}

  private final ClusterView ofDefault;

  /// Creates a source of hints that looks up the nodes' client URLs in `default`.
  ///
  /// @param ofDefault the store of the group `default`
  public ReplicaHints(ClusterView ofDefault) {
    this.ofDefault = ofDefault;
  }

  /// Adds the client URLs of the nodes with a replica to the header of a response, as a hint.
  /// Without placement there is no hint, because a node then lacks a replica only for a short time.
  ///
  /// @param voters the nodes to name, in this order
  Response addTo(Bytes response, String method, List<Long> voters) {
    var unchanged = new Response(Bytes.EMPTY, response);
    if (!ofDefault.plan().topology().isInUse() || !METHODS.contains(method)) {
      return unchanged;
    }
    try {
      var in = CodedInputStream.newInstance(response.asByteBuffer());
      if (in.readTag() != HEADER_TAG) {
        return unchanged;
      }
      var header = ResponseHeader.newBuilder();
      in.readMessage(header, ExtensionRegistryLite.getEmptyRegistry());
      voters.forEach(voter -> header.addAllReplicaUrls(clientUrlsOf(voter)));
      // The responses of all hinted methods encode their header as `PutResponse` does, so that type
      // encodes the new header.
      var head = PutResponse.newBuilder().setHeader(header).build().toByteArray();
      int end = in.getTotalBytesRead();
      return new Response(Bytes.of(head), response.slice(end, response.length() - end));
    } catch (IOException e) {
      return unchanged; // the response is malformed, which the client will report
    }
  }

  private List<String> clientUrlsOf(long node) {
    for (var entry : ofDefault.directory()) {
      if (entry.id() == node) {
        return entry.ordinaryUrls();
      }
    }
    return List.of();
  }
}
