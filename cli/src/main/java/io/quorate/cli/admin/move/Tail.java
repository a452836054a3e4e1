package io.quorate.cli.admin.move;

import io.grpc.CallOptions;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.Event;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Version;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Watches all keys of etcd on a thread of its own, and spools the changes. So a compaction of etcd
/// cannot overtake a long copy or comparison.
final class Tail implements AutoCloseable {
  /// The pause after all members have failed for a while.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// Small items of the spool are joined up to this size.
  private static final int JOINED_BYTES = PartWriter.Size.DEFAULT.bytes() / 2;

  private final Etcd etcd;
  private final Spool spool;
  private final History.Cutter cutter;
  private final Thread thread;
  private final ArrayDeque<History> ready = new ArrayDeque<>();

  /// Whether a response was too large. Only then does a watch ask for fragments, because etcd needs
  /// quadratic time to cut them: minutes for 100,000 deletes.
  private boolean needsFragments;

  private volatile long newest;
  private volatile @Nullable MoveException failure;

  /// @param revision the changes after it are spooled
  Tail(Etcd etcd, long revision, Path directory) {
    this.etcd = etcd;
    this.newest = revision;
    this.spool = new Spool(directory);
    this.cutter =
        new History.Cutter(
            Position.endOf(revision), piece -> spool.add(History.CODEC.encode(piece)));
    this.thread = Thread.ofPlatform().daemon().name("quorate-tail").start(this::run);
  }

  /// The newest revision that has arrived.
  long newest() {
    return newest;
  }

  private void run() {
    try {
      while (true) {
        try {
          var _ = etcd.members().atOne(this::watch);
        } catch (MoveException e) {
          if (e.is(Failure.MESSAGE_TOO_LARGE) && !needsFragments) {
            needsFragments = true;
          } else if (e.isTransient()) {
            MoveException.sleep(PAUSE);
          } else {
            throw e;
          }
        }
      }
    } catch (MoveException e) {
      failure = e;
    }
  }

  /// Begins at the last complete revision, and not after it. Up to 3.4.33 and 3.5.15, a compaction
  /// drops the deletes of its own revision, and a watch from there would miss them without an
  /// error.
  ///
  /// Returns when no fragments are needed any more.
  private boolean watch(Connection member) {
    long revision = etcd.revisionAt(member);
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(Etcd.FIRST_KEY)
            .setRangeEnd(Etcd.FIRST_KEY)
            .setStartRevision(cutter.position().completeRevision())
            .setFragment(needsFragments);
    var stream =
        ClientCalls.blockingBidiStreamingCall(
            member.forCalls(), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    try {
      stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      var last = Position.START;
      for (var response = stream.read(); response != null; response = stream.read()) {
        requireOpen(member, response);
        last = take(response, last);
        if (needsFragments && cutter.position().completeRevision() >= revision) {
          needsFragments = false;
          return true;
        }
      }
      throw new MoveException(member.url() + ": the watch has ended", true, null);
    } catch (StatusException e) {
      throw member.failure(e);
    } catch (InterruptedException e) {
      throw MoveException.interrupted();
    } finally {
      stream.cancel("the watch has ended", null);
    }
  }

  private void requireOpen(Connection member, WatchResponse response) {
    etcd.check(member, response.getHeader());
    if (response.getCompactRevision() > 0) {
      throw new MoveException(
          "etcd has compacted up to revision %s, and the copy has only %s"
              .formatted(response.getCompactRevision(), cutter.position().completeRevision()),
          false,
          Failure.COMPACTED);
    } else if (response.getCanceled()) {
      throw new MoveException(
          "%s: cannot watch all keys, which needs the role root: %s"
              .formatted(member.url(), response.getCancelReason()));
    }
  }

  /// An event does not tell its position within its revision, so the events are counted.
  ///
  /// @param before the position of the last event of this watch
  /// @return the same afterwards
  private Position take(WatchResponse response, Position before) {
    var last = before;
    for (var event : response.getEventsList()) {
      var kv = event.getKv();
      long mod = kv.getModRevision();
      last = new Position(mod, mod == last.revision() ? last.sub() + 1 : 0);
      var version =
          event.getType() == Event.EventType.DELETE
              ? Version.deleted(mod, last.sub())
              : new Version(
                  mod, last.sub(), kv.getCreateRevision(), kv.getVersion(), kv.getLease());
      cutter.add(
          new KeyChange(
              version, Bytes.of(kv.getKey().toByteArray()), Bytes.of(kv.getValue().toByteArray())));
    }
    if (!response.getFragment()) {
      cutter.reach(Position.endOf(last.revision()));
    }
    newest = cutter.position().revision();
    cutter.flush();
    return last;
  }

  /// Takes the next changes; null if none come within the time.
  ///
  /// @throws MoveException after the last changes, if the watch has failed for good
  @Nullable History next(Duration time) {
    var why = failure; // read first, because further changes may precede it
    if (ready.isEmpty()) {
      join(spool.poll(time));
    }
    if (ready.isEmpty() && why != null) {
      throw why;
    }
    return ready.poll();
  }

  private void join(@Nullable Bytes first) {
    History.Cutter joined = null;
    long bytes = 0;
    for (var item = first;
        item != null;
        item = bytes < JOINED_BYTES ? spool.poll(Duration.ZERO) : null) {
      var piece = decode(item);
      joined = joined == null ? new History.Cutter(piece.from(), ready::add) : joined;
      piece.changes().forEach(joined::add);
      joined.reach(piece.to());
      bytes += item.length();
    }
    if (joined != null) {
      joined.flush();
    }
  }

  private static History decode(Bytes item) {
    try {
      return History.CODEC.decode(item);
    } catch (MalformedException e) {
      throw new MoveException("a change of etcd is not valid: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    spool.close();
  }
}
