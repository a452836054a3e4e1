package io.quorate.simulation.workloads.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.AcknowledgeRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.SessionHistory;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Clients with sessions. They repeat writes at other nodes, cancel some, and send copies of old
/// writes long after they were answered. Their leases are not renewed, so sessions end all the
/// time.
final class SessionClients {
  /// The number of sessions that are in use at the same time.
  private static final int SESSIONS = 3;

  private static final int OPEN_WRITES = 4;

  /// The first of a range of lease ids that no other client uses.
  private static final long FIRST_LEASE = 1 << 20;

  private static final String KEY = "y";

  private record Write(long number, String value, PutRequest request) {}

  private static final class Session {
    final String key;
    final SessionId id;
    final TreeMap<Long, Write> open = new TreeMap<>();
    final List<Attempt> sent = new ArrayList<>();
    long last;

    Session(String key, SessionId id) {
      this.key = key;
      this.id = id;
    }

    /// Returns the write number up to which the session needs no answer any more.
    long acknowledged() {
      return open.isEmpty() ? last : open.firstKey() - 1;
    }
  }

  /// A write with the metadata of one of its attempts.
  private record Attempt(Write write, SessionId.Sequence sequence) {}

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final KvHistory others;
  private final SessionHistory history = new SessionHistory();
  private final List<Session> sessions = new ArrayList<>();
  private final Set<String> keys = new TreeSet<>();
  private int opened;

  /// Creates the session clients.
  ///
  /// @param others the history of the other clients, which must allow for the writes of these
  ///   clients
  SessionClients(World world, Caller caller, Draw draw, KvHistory others) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.others = others;
  }

  /// Sends requests between two times, with random intervals around `gap` nanoseconds.
  void begin(long gap, long from, long until) {
    world.timeline().repeat(from, until, () -> draw.delay(gap), this::act);
  }

  private void act() {
    var host = draw.pick(world.hosts());
    if (sessions.size() < SESSIONS) {
      open(host);
      return;
    }
    var session = draw.pick(sessions);
    int choice = draw.below(100);
    if (choice < 45 && session.open.size() < OPEN_WRITES) {
      write(host, session);
    } else if (choice < 75 && !session.open.isEmpty()) {
      attempt(host, session, draw.pick(List.copyOf(session.open.values())));
    } else if (choice < 82 && !session.open.isEmpty()) {
      cancel(host, session, draw.pick(List.copyOf(session.open.values())));
    } else if (choice < 95 && !session.sent.isEmpty()) {
      send(host, session, draw.pick(session.sent));
    } else {
      acknowledge(host, session);
    }
  }

  private void open(SimulatedHost host) {
    int number = opened++;
    long lease = FIRST_LEASE + number;
    var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(2 + draw.below(4)).build();
    var request = OpenSessionRequest.newBuilder().setLeaseId(lease).build();
    caller.call(
        host,
        "Lease/LeaseGrant",
        grant,
        granted ->
            caller.call(
                host,
                "quorate.v1.Sessions/Open",
                Rpc.Metadata.NONE,
                request,
                new Reply() {
                  @Override
                  void onResponse(Bytes response) throws InvalidProtocolBufferException {
                    var id = OpenSessionResponse.parseFrom(response.asByteBuffer()).getSession();
                    if (sessions.size() < SESSIONS) {
                      sessions.add(new Session(KEY + number, SessionId.parse(id)));
                    }
                  }

                  @Override
                  void onFailure(String text) {}
                }));
  }

  private void write(SimulatedHost host, Session session) {
    long number = ++session.last;
    // A few values are long, so that some answers are too long for the session to store.
    var value = session.key + "/" + number + "x".repeat(draw.chance(0.05) ? 5_000 : 0);
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(session.key))
            .setValue(ByteString.copyFromUtf8(value))
            .setPrevKv(true)
            .build();
    var write = new Write(number, value, request);
    session.open.put(number, write);
    keys.add(session.key);
    // The write is recorded at the world's time, not the host's. A busy host's time may be ahead,
    // and another node may get the write before that time.
    others.mayBeWritten(session.key, 1, world.timeline().now());
    attempt(host, session, write);
  }

  private void attempt(SimulatedHost host, Session session, Write write) {
    var sequence = new SessionId.Sequence(session.id, write.number, session.acknowledged());
    var attempt = new Attempt(write, sequence);
    session.sent.add(attempt);
    send(host, session, attempt);
  }

  private void send(SimulatedHost host, Session session, Attempt attempt) {
    var write = attempt.write;
    boolean isOld = !session.open.containsKey(write.number);
    caller.call(
        host,
        "etcdserverpb.KV/Put",
        new Rpc.Metadata(false, null, attempt.sequence, null),
        write.request,
        new Reply() {
          @Override
          void onResponse(Bytes response) throws InvalidProtocolBufferException {
            var answer = PutResponse.parseFrom(response.asByteBuffer());
            history.onEffect(session.key, write.value, answer.getHeader().getRevision());
            if (isCut) {
              world.coverage().record("cut answer to a write of a session");
            } else {
              seen(session.key, answer.getPrevKv());
              history.onAnswer(
                  write.value, "previous revision " + answer.getPrevKv().getModRevision());
            }
            if (isOld) {
              world.coverage().record("answered write of a session repeated");
            }
            session.open.remove(write.number);
          }

          @Override
          void onFailure(String text) {
            if (isSettled) {
              history.onCancelled(write.value);
              session.open.remove(write.number);
            } else if (text.equals(Failure.ACKNOWLEDGED.text())) {
              world.coverage().record("late write of a session");
            } else {
              endIfSaid(session, text);
            }
          }
        });
  }

  private void cancel(SimulatedHost host, Session session, Write write) {
    var request =
        SettleRequest.newBuilder()
            .setSession(session.id.toString())
            .setSequence(write.number)
            .setAcknowledged(session.acknowledged())
            .build();
    caller.call(
        host,
        "quorate.v1.Sessions/Settle",
        Rpc.Metadata.NONE,
        request,
        new Reply() {
          @Override
          void onResponse(Bytes response) throws InvalidProtocolBufferException {
            var answer = SettleResponse.parseFrom(response.asByteBuffer());
            if (answer.getTookEffect()) {
              history.onEffect(session.key, write.value, answer.getHeader().getRevision());
            } else {
              history.onCancelled(write.value);
              world.coverage().record("write of a session cancelled");
            }
            session.open.remove(write.number);
          }

          @Override
          void onFailure(String text) {
            endIfSaid(session, text);
          }
        });
  }

  private void acknowledge(SimulatedHost host, Session session) {
    var request =
        AcknowledgeRequest.newBuilder()
            .setSession(session.id.toString())
            .setAcknowledged(session.acknowledged())
            .build();
    caller.call(
        host,
        "quorate.v1.Sessions/Acknowledge",
        Rpc.Metadata.NONE,
        request,
        new Reply() {
          @Override
          void onResponse(Bytes response) {}

          @Override
          void onFailure(String text) {
            endIfSaid(session, text);
          }
        });
  }

  private void endIfSaid(Session session, String text) {
    if (text.equals(Failure.SESSION_ENDED.text()) && sessions.remove(session)) {
      world.coverage().record("session ended");
      read(draw.pick(world.hosts()), session.key, true);
    }
  }

  /// Reads the keys of all sessions at every node.
  void readAll() {
    for (var host : world.hosts()) {
      keys.forEach(key -> read(host, key, false));
    }
  }

  private void read(SimulatedHost host, String key, boolean hasEnded) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    caller.call(
        host,
        "KV/Range",
        request,
        response -> {
          try {
            var answer = RangeResponse.parseFrom(response.asByteBuffer());
            answer.getKvsList().forEach(kv -> seen(key, kv));
            if (hasEnded) {
              history.onEnd(key, answer.getHeader().getRevision());
            }
          } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private void seen(String key, KeyValue found) {
    if (found.getModRevision() > 0) {
      history.onEffect(key, found.getValue().toStringUtf8(), found.getModRevision());
    }
  }

  /// Handles the answer to a call of a session client. Some calls never get an answer.
  private abstract static class Reply implements Rpc.Reply {
    boolean isSettled;
    boolean isCut;

    abstract void onResponse(Bytes response) throws InvalidProtocolBufferException;

    abstract void onFailure(String text);

    @Override
    public void metadata(String key, String value) {
      isSettled |= key.equals(Headers.SETTLED);
      isCut |= key.equals(Headers.CUT);
    }

    @Override
    public void complete(Bytes response) {
      try {
        onResponse(response);
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void fail(RpcError why) {
      onFailure(why.text());
    }
  }
}
