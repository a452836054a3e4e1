package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A store with its environment for tests: controlled workers, API requests and responses, and
/// entries that are applied as by a replica.
public final class StoreHarness {
  /// The result of a call: a response or a failure.
  public record Answer(long revision, Bytes body, @Nullable Failure failure) {
    public static Answer of(Outcome outcome) {
      return switch (outcome) {
        case Outcome.Done(long revision, Bytes body, _) -> new Answer(revision, body, null);
        case Outcome.Failed(Failure why) -> new Answer(0, Bytes.EMPTY, why);
        case Outcome.Settled(Outcome answer, _) -> of(answer);
        case Outcome.Locked _ -> new Answer(0, Bytes.EMPTY, Failure.LOCKED);
      };
    }

    private byte[] bytes() {
      assertThat(failure).isNull();
      return body.toArray();
    }

    public RangeResponse range() throws InvalidProtocolBufferException {
      return RangeResponse.parseFrom(bytes());
    }

    public PutResponse put() throws InvalidProtocolBufferException {
      return PutResponse.parseFrom(bytes());
    }

    public DeleteRangeResponse deleted() throws InvalidProtocolBufferException {
      return DeleteRangeResponse.parseFrom(bytes());
    }

    public TxnResponse txn() throws InvalidProtocolBufferException {
      return TxnResponse.parseFrom(bytes());
    }
  }

  public final Engines engines;
  final StoreLimits limits;
  public QueuedWorker storage = new QueuedWorker();
  public QueuedWorker reader = new QueuedWorker();
  public KvStore store;
  public long index;

  /// Number of commands of the next entry that were applied before the crash.
  public int begun;

  /// Runs between two commands of an entry, like other tasks of a node's loop.
  public Runnable betweenCommands = () -> {};

  /// Runs when the store is ready for a command.
  public Runnable beforeCommand = () -> {};

  /// Whether the disk has unlimited room. If false, it has exactly its reserve left.
  public boolean hasRoom = true;

  private final DiskRoom disk =
      new DiskRoom() {
        @Override
        public long freeBytes() {
          return hasRoom ? Long.MAX_VALUE : reserveBytes();
        }

        @Override
        public long reserveBytes() {
          return hasRoom ? 0 : 4 << 10;
        }
      };

  public StoreHarness() {
    this(new HeapEngines(), StoreLimits.DEFAULT);
  }

  public StoreHarness(Engines engines, StoreLimits limits) {
    this(engines, limits, "1");
  }

  /// Opens a store in a directory.
  public StoreHarness(Engines engines, StoreLimits limits, String directory) {
    this.engines = engines;
    this.limits = limits;
    this.store = open(directory);
    resume();
  }

  private void resume() {
    index = store.durableState().applied().index();
    begun = store.durableState().appliedCommands();
  }

  private KvStore open(String directory) {
    return KvStore.open(new StorePorts(engines, storage, reader), limits, disk, directory);
  }

  /// Runs all tasks of the workers.
  public void settle() {
    store.disk().retryWaitingWork();
    while (!storage.isIdle() || !reader.isIdle()) {
      storage.work();
      storage.handOver();
      reader.work();
      reader.handOver();
      store.disk().retryWaitingWork();
    }
  }

  /// Like [#settle], but includes the delayed tasks.
  public void finish() {
    do {
      settle();
    } while (storage.release());
  }

  /// Crashes the node and opens the durable state again.
  ///
  /// @param directory the store's directory
  public void crash(String directory) {
    storage = new QueuedWorker();
    reader = new QueuedWorker();
    store = open(directory);
    resume();
  }

  // Commands

  /// Applies one entry. Every second entry is first announced to the store with `expect`.
  ///
  /// @return the results of the commands, without those that were applied before
  public List<Answer> entry(List<Bytes> commands) {
    if (index % 2 == 0) {
      store.expect(commands);
    }
    var rest = commands.subList(begun, commands.size());
    begun = 0;
    await(ready -> store.isReady(rest, true, ready));
    var answers = new ArrayList<Answer>();
    for (var command : rest) {
      if (!answers.isEmpty()) {
        await(ready -> store.hasRoom(command, true, ready));
      }
      beforeCommand.run();
      answers.add(Answer.of(store.apply(command, true)));
      betweenCommands.run();
    }
    index++;
    long then = index;
    store.onEntryApplied(new Point(then, 1), () -> Bytes.utf8("kept " + then));
    return answers;
  }

  /// Puts many keys in one entry without a response.
  public void fill(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      var request = putOf(prefix + "%06d".formatted(i), "x").build();
      store.apply(command(KeyCommands.PUT, request), false);
    }
    index++;
    store.onEntryApplied(new Point(index, 1), () -> Bytes.EMPTY);
  }

  private void await(Predicate<Runnable> question) {
    var asked = new AtomicBoolean();
    while (!question.test(() -> asked.set(true))) {
      do {
        settle();
      } while (!asked.get() && storage.release());
      assertThat(asked.getAndSet(false)).isTrue();
    }
  }

  public Answer apply(CommandType type, MessageLite request) {
    return entry(List.of(command(type, request))).getFirst();
  }

  public static Bytes command(CommandType type, MessageLite request) {
    return Command.of(type, Bytes.of(request.toByteArray())).encode();
  }

  /// The commands that give an empty store a feature level.
  public static List<Bytes> raiseLevel(int level) {
    var node = new NodeEntry(1, NodeEntry.NO_DISK, "", List.of(), List.of(), "", level);
    return List.of(
        Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(List.of(node))).encode(),
        Command.ofNumber(DirectoryCommands.RAISE_LEVEL, level).encode());
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFrom(text, java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  public static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  public static RangeRequest.Builder rangeOf(String key, String end) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
  }

  public static DeleteRangeRequest.Builder deleteOf(String key, String end) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
  }

  public Answer put(String key, String value) {
    return put(putOf(key, value));
  }

  public Answer put(PutRequest.Builder request) {
    return apply(KeyCommands.PUT, request.build());
  }

  public Answer delete(String key) {
    return delete(key, "");
  }

  public Answer delete(String key, String end) {
    return delete(deleteOf(key, end));
  }

  public Answer delete(DeleteRangeRequest.Builder request) {
    return apply(KeyCommands.DELETE_RANGE, request.build());
  }

  public Answer txn(TxnRequest.Builder request) {
    return apply(KeyCommands.TXN, request.build());
  }

  public Answer compact(long revision) {
    return apply(
        CompactionCommands.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
  }

  public Answer grant(long id, long ttlSeconds) {
    return apply(
        LeaseCommands.GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build());
  }

  public Answer revoke(long id) {
    return apply(LeaseCommands.REVOKE, LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  public Answer becomeLessor(long number) {
    var request = Lessorship.CODEC.encode(new Lessorship(number, 7, 1));
    return entry(List.of(Command.of(LeaseCommands.BECOME_LESSOR, request).encode())).getFirst();
  }

  public Answer expire(long lessor, Long... leases) {
    var request = LeaseExpiry.CODEC.encode(new LeaseExpiry(lessor, List.of(leases)));
    return entry(List.of(Command.of(LeaseCommands.EXPIRE, request).encode())).getFirst();
  }

  // Reads

  /// The keys of a lease.
  public List<String> leaseKeys(long lease) {
    var slot = new Slot();
    store
        .reads()
        .leaseKeys(
            lease,
            new KeySet(List.of(KeyRange.ALL)),
            () -> false,
            outcome -> slot.answer = Answer.of(outcome));
    settle();
    try {
      var response = LeaseTimeToLiveResponse.parseFrom(slot.taken().bytes());
      return response.getKeysList().stream().map(StoreHarness::text).toList();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static final class Slot {
    @Nullable Answer answer;

    Answer taken() {
      if (answer == null) {
        throw new AssertionError("no answer");
      }
      return answer;
    }
  }

  public Answer range(RangeRequest.Builder request) {
    var slot = new Slot();
    store.reads().range(parsed(request), outcome -> slot.answer = Answer.of(outcome));
    settle();
    return slot.taken();
  }

  public static Request.Range parsed(RangeRequest.Builder request) {
    try {
      return Request.Range.read(Bytes.of(request.build().toByteArray()));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  public Answer range(String key, String end) {
    return range(rangeOf(key, end));
  }

  public Answer read(TxnRequest.Builder request) {
    var slot = new Slot();
    try {
      store
          .reads()
          .read(
              Request.Txn.read(Bytes.of(request.build().toByteArray())),
              () -> false,
              outcome -> slot.answer = Answer.of(outcome));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
    settle();
    return slot.taken();
  }

  /// All keys with their values at a revision, as text.
  public List<String> all(long revision) throws InvalidProtocolBufferException {
    var answer = range(rangeOf("\0", "\0").setRevision(revision)).range();
    return answer.getKvsList().stream()
        .map(kv -> text(kv.getKey()) + "=" + text(kv.getValue()))
        .toList();
  }

  public static String text(ByteString bytes) {
    return bytes.toString(java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  public HashOutcome hash(long revision) {
    var slot =
        new Object() {
          @Nullable HashOutcome outcome;
        };
    store.reads().hash(revision, outcome -> slot.outcome = outcome);
    settle();
    if (slot.outcome == null) {
      throw new AssertionError("no answer");
    }
    return slot.outcome;
  }

  public void flush() {
    var done = new AtomicBoolean();
    store.makeDurable(() -> done.set(true));
    settle();
    assertThat(done.get()).isTrue();
  }

  // Images

  /// An image in the format that names each kind of record.
  public List<Bytes> image(int pieceBytes) {
    return pieces(then -> store.imageOfChanges(same -> same, then), pieceBytes);
  }

  /// The image that another replica gets.
  public List<Bytes> imageForReplica(int pieceBytes) {
    return pieces(store::image, pieceBytes);
  }

  private List<Bytes> pieces(Consumer<Consumer<Image>> take, int pieceBytes) {
    var pieces = new ArrayList<Bytes>();
    take.accept(image -> {
      for (var piece = image.next(pieceBytes); piece != null; piece = image.next(pieceBytes)) {
        pieces.add(piece);
      }
      image.close();
    });
    settle();
    return pieces;
  }

  /// Replaces the state by an image.
  public void install(List<Bytes> pieces, String directory) throws MalformedException {
    var installation = store.install(directory);
    for (var piece : pieces) {
      installation.add(piece);
    }
    installation.finish();
    store.switchTo(installation);
    resume();
    settle();
  }
}
