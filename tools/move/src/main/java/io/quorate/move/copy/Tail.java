package io.quorate.move.copy;

import io.grpc.Status;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.Event;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.History;
import io.quorate.move.calls.MemberClient;
import io.quorate.move.calls.Members;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Scratch;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Watches all keys of etcd in the background, and spools the changes to disk. So a compaction of
/// etcd during a long copy or comparison cannot discard changes that the group still needs.
final class Tail implements AutoCloseable {
  /// The pause before a watch that has ended is opened again. It is needed because the next watch
  /// may end at once too.
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// Small batches of changes from the spool are merged until they reach this size.
  private static final int JOINED_BYTES = PartWriter.Size.DEFAULT.bytes() / 2;

  private final Watcher watcher;
  private final Scratch.Spool spool;
  private final ArrayDeque<History> ready = new ArrayDeque<>();

  /// Starts to watch etcd in the background.
  ///
  /// @param revision the revision after which changes are spooled
  Tail(Migration migration, long revision) {
    this.watcher = new Watcher(migration.etcd(), migration.clock(), revision);
    this.spool = migration.scratch().newSpool(watcher);
  }

  /// The newest revision that has arrived from etcd's watch.
  long newest() {
    return watcher.newest;
  }

  /// Takes the next changes from the spool, or returns null if none arrive within the time.
  ///
  /// @throws MoveException if the watch has failed for good
  @Nullable History next(Duration time) {
    if (ready.isEmpty()) {
      join(spool.poll(time));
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
    spool.close();
    watcher.endWatch();
  }

  /// The producer of the spool. It runs in the background, and reads etcd's watch.
  private static final class Watcher implements Scratch.Producer {
    private final Etcd etcd;
    private final Clock clock;
    private final List<History> pieces = new ArrayList<>();
    private final History.Cutter cutter;
    private @Nullable Watch watch;

    /// The revision and sub-revision of the last event that the current watch has delivered.
    private Position last = Position.START;

    /// Whether a watch response was too large. Only then does a watch ask for fragments, because
    /// etcd needs quadratic time to split a response: minutes for 100,000 deletes.
    private boolean needsFragments;

    private volatile long newest;

    /// An open watch at one member of etcd.
    ///
    /// @param revision etcd's newest revision when the watch began
    private record Watch(
        MemberClient member, Link.Responses<WatchResponse> responses, long revision) {}

    Watcher(Etcd etcd, Clock clock, long revision) {
      this.etcd = etcd;
      this.clock = clock;
      this.newest = revision;
      this.cutter = new History.Cutter(Position.endOf(revision), pieces::add);
    }

    @Override
    public void produce(Consumer<Bytes> spool) {
      try {
        watch = watch == null ? etcd.members().atOne(this::begin) : watch;
        read(watch);
      } catch (MoveException e) {
        endWatch();
        if (e.is(Failure.MESSAGE_TOO_LARGE) && !needsFragments) {
          needsFragments = true;
        } else if (e.isTransient()) {
          clock.sleep(PAUSE);
        } else {
          throw e.at("etcd");
        }
      }
      pieces.forEach(piece -> spool.accept(History.CODEC.encode(piece)));
      pieces.clear();
    }

    /// Opens a watch that starts at the last complete revision, instead of the one after it. Up to
    /// etcd 3.4.33 and 3.5.15, a compaction drops the deletes of its own revision, and a watch that
    /// starts at the compacted revision would miss them without an error.
    private Watch begin(MemberClient member) {
      long revision = etcd.revisionAt(member);
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(Etcd.FIRST_KEY)
              .setRangeEnd(Etcd.FIRST_KEY)
              .setStartRevision(cutter.position().completeRevision())
              .setFragment(needsFragments);
      last = Position.START;
      var responses =
          member.open(
              WatchGrpc.getWatchMethod(),
              WatchRequest.newBuilder().setCreateRequest(create).build(),
              Members.PATIENCE,
              created -> requireOpen(member, created));
      return new Watch(member, responses, revision);
    }

    private void read(Watch open) {
      var response = open.responses.next(PAUSE);
      if (response != null) {
        requireOpen(open.member, response);
        take(response);
        if (needsFragments && cutter.position().completeRevision() >= open.revision) {
          needsFragments = false;
          endWatch();
        }
      } else if (open.responses.hasEnded()) {
        throw MoveException.passing(open.member.url() + ": the watch has ended");
      }
    }

    private void requireOpen(MemberClient member, WatchResponse response) {
      etcd.check(member, response.getHeader());
      if (response.getCompactRevision() > 0) {
        throw MoveException.of(
            Failure.COMPACTED,
            "etcd has compacted up to revision %s, and the copy has only %s"
                .formatted(response.getCompactRevision(), cutter.position().completeRevision()));
      } else if (response.getCanceled()) {
        var reason = response.getCancelReason().replaceFirst("^rpc error: .* desc = ", "");
        throw MoveException.ofCall(member.url(), Status.Code.UNKNOWN, null, reason);
      }
    }

    /// Turns the events of a response into changes. An event does not carry its position within its
    /// revision, so the events are counted.
    private void take(WatchResponse response) {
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
                version,
                Bytes.of(kv.getKey().toByteArray()),
                Bytes.of(kv.getValue().toByteArray())));
      }
      if (!response.getFragment()) {
        cutter.reach(Position.endOf(last.revision()));
      }
      newest = cutter.position().revision();
      cutter.flush();
    }

    void endWatch() {
      if (watch != null) {
        watch.responses.close();
        watch = null;
      }
    }
  }
}
