package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE_SECONDS;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.HashKVRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.mvcc.KeyValue;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A connection to one node that uses etcd's API directly.
public final class Node implements AutoCloseable {
  /// A stand-in for a group name, with which calls name no group, like those of etcd's clients.
  public static final String UNNAMED = "";

  private static final int PROBE_SECONDS = 5;

  private final ManagedChannel channel;

  private Node(ManagedChannel channel) {
    this.channel = channel;
  }

  public static Node at(String endpoint) {
    return new Node(builder(endpoint).build());
  }

  /// A connection whose calls go to a group.
  public static Node at(String endpoint, String group) {
    if (group.equals(UNNAMED)) {
      return at(endpoint);
    }
    var headers = new Metadata();
    headers.put(Metadata.Key.of(Headers.GROUP, Metadata.ASCII_STRING_MARSHALLER), group);
    return new Node(
        builder(endpoint).intercept(MetadataUtils.newAttachHeadersInterceptor(headers)).build());
  }

  private static ManagedChannelBuilder<?> builder(String endpoint) {
    return ManagedChannelBuilder.forTarget("dns:///" + endpoint)
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE);
  }

  public ManagedChannel channel() {
    return channel;
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /// @return the revision of the write
  public long put(String key, String value) {
    return put(key, ByteString.copyFromUtf8(value));
  }

  public long put(String key, ByteString value) {
    return kv().put(
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build())
        .getHeader()
        .getRevision();
  }

  public RangeResponse get(String key) {
    return kv().range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /// All keys of this node's own state.
  public List<KeyValue> everything() {
    var all = ByteString.copyFrom(new byte[1]);
    return kv().range(
            RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setSerializable(true).build())
        .getKvsList();
  }

  public int hash(long revision) {
    return maintenance().hashKV(HashKVRequest.newBuilder().setRevision(revision).build()).getHash();
  }

  /// The compacted revision; -1 if there is none.
  public long compacted() {
    return maintenance().hashKV(HashKVRequest.getDefaultInstance()).getCompactRevision();
  }

  public StatusResponse status() {
    return maintenance().status(StatusRequest.getDefaultInstance());
  }

  /// Asks for the node's status with a short deadline, for a caller that polls. The call fails soon
  /// if the node is paused or cut off.
  public StatusResponse probe() {
    return maintenance()
        .withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
