package io.quorate.bench.machines;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/// A counter on Ratis. Commands go directly to the server in the same process. The counter takes no
/// snapshots.
final class RatisCounter implements Counter {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
  private static final Message ONE =
      Message.valueOf(ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, 1)));

  private final AtomicLong value = new AtomicLong();
  private final AtomicLong calls = new AtomicLong();
  private final ClientId client = ClientId.randomId();

  /// The threads that submit commands, one per command. Ratis's method for submitting blocks until
  /// the entry is appended, so with only one thread no entries would share a disk write.
  private final Executor callers = Executors.newVirtualThreadPerTaskExecutor();

  private final RaftServer server;
  private final RaftServer.Division division;

  private final class Sum extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var entry = transaction.getLogEntry();
      value.addAndGet(
          entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer().getLong());
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }

  RatisCounter(Place place) throws IOException {
    var peers =
        place
            .all()
            .map(each ->
                RaftPeer.newBuilder().setId(each.name()).setAddress(each.peerAddress()).build())
            .toList();
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(place.name()))
            .setGroup(RaftGroup.valueOf(GROUP, peers))
            .setProperties(settings(place))
            .setStateMachine(new Sum())
            .build();
    server.start();
    division = server.getDivision(GROUP);
  }

  private static RaftProperties settings(Place place) {
    var settings = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(settings, List.of(place.data().toFile()));
    GrpcConfigKeys.Server.setHost(settings, Place.HOST);
    GrpcConfigKeys.Server.setPort(settings, place.peerPort());
    // Ratis is faster with the next two settings than with its defaults, and just as durable.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, false);
    RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
    // The election timeout is as long as in the other systems. With Ratis's default of 150 ms, a
    // busy leader loses its role.
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, TimeDuration.ONE_SECOND.multiply(2));
    // By default, Ratis's retry cache keeps each answer for a minute, which fills the heap.
    RaftServerConfigKeys.RetryCache.setExpiryTime(settings, TimeDuration.ONE_SECOND.multiply(5));
    return settings;
  }

  @Override
  public boolean leads() {
    return division.getInfo().isLeaderReady();
  }

  @Override
  public CompletableFuture<?> increment() {
    return CompletableFuture.completedFuture(ONE).thenComposeAsync(this::submit, callers);
  }

  private CompletableFuture<RaftClientReply> submit(Message command) {
    var request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(GROUP)
            .setCallId(calls.incrementAndGet())
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(command)
            .build();
    try {
      return server
          .submitClientRequestAsync(request)
          .thenCompose(reply ->
              reply.isSuccess()
                  ? CompletableFuture.completedFuture(reply)
                  : CompletableFuture.failedFuture(reply.getException()));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public long value() {
    return value.get();
  }
}
