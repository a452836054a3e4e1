package io.quorate.store.etcd.session;

import static io.quorate.base.InvariantException.require;
import static java.util.Comparator.comparingInt;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Consequence;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The live sessions with their stored answers.
///
/// Most answers are acknowledged soon. So answers are added to a memtable only just before it is
/// flushed (see [#flush]), and most are deleted before they ever reach one.
public final class Sessions implements Subject.Digested {
  /// Estimated heap use of an answer in addition to its bytes, rounded up. It is a constant, so
  /// that all replicas compute the same size.
  public static final long ANSWER_OVERHEAD = 200;

  /// The largest size that is counted for one stored answer.
  public static final long LARGEST_ANSWER = ANSWER_OVERHEAD + StoredAnswer.MAX_BYTES;

  /// Is told when a session opens or ends, so that it can track which user owns each session.
  public interface Owners {
    void onSessionOpen(long session, Authority authority);

    /// Called when a session has expired, or has lost its lease or its place.
    void onSessionEnd(long session);
  }

  private static final class Session {
    final long id;
    final long lease;
    final long salt;
    final long ttlSeconds;
    final Answers answers;

    /// The id of the user who opened the session; 0 if there is none.
    long owner;

    long answerBytes;

    /// Whether the session is in the list of sessions that have changed since the last flush.
    boolean isChanged;

    Session(long id, SessionState state) {
      this.id = id;
      this.lease = state.lease();
      this.salt = state.salt();
      this.ttlSeconds = state.ttlSeconds();
      this.answers = new Answers(state.acknowledged());
    }

    SessionState state() {
      return new SessionState(lease, answers.acknowledged(), salt, ttlSeconds);
    }

    boolean isAdmin() {
      return ttlSeconds > 0;
    }

    /// The number up to which answers are acknowledged after a command. An admin session has one
    /// change at a time, so that it never stores more than one answer.
    long acknowledgedAfter(long number, long told) {
      return Math.max(answers.acknowledged(), isAdmin() ? number - 1 : told);
    }
  }

  private final ApplyContext context;
  private final TreeMap<Long, Session> sessions = new TreeMap<>();
  private final TreeMap<Long, TreeSet<Long>> byLease = new TreeMap<>();
  private final TreeMap<Long, Long> adminTtls = new TreeMap<>();
  private final List<Session> changed = new ArrayList<>();
  private final TreeMap<Long, Long> bytesByOwner = new TreeMap<>();
  private long answerBytes;

  Sessions(ApplyContext context) {
    this.context = context;
    var stored = context.stored();
    SessionState.RECORDS.forEach(
        stored, (key, state) -> add(new Session(MetaKey.numberIn(key, 0), state)));
    StoredAnswer.RECORDS.forEach(
        stored,
        (key, answer) -> {
          var found = sessions.get(MetaKey.numberIn(key, 0));
          if (found != null) {
            keep(found, MetaKey.numberIn(key, 1), answer);
          }
        });
    sessions.values().forEach(session -> session.answers.flush((number, answer) -> {}));
    context.storage().beforeFlush(this::flush);
    context.provide(LeaseCommands.Dependents.class, this::onLeaseEnd);
  }

  private void add(Session session) {
    sessions.put(session.id, session);
    if (session.isAdmin()) {
      adminTtls.put(session.id, session.ttlSeconds);
    } else {
      byLease.computeIfAbsent(session.lease, lease -> new TreeSet<>()).add(session.id);
    }
  }

  private void keep(Session session, long number, Settled answer) {
    session.answers.put(number, answer);
    count(session, sizeOf(answer));
  }

  private void count(Session session, long bytes) {
    answerBytes += bytes;
    session.answerBytes += bytes;
    require(session.answerBytes >= 0, "session %x holds %d bytes", session.id, session.answerBytes);
    if (session.owner != 0 && bytesByOwner.merge(session.owner, bytes, Long::sum) == 0) {
      bytesByOwner.remove(session.owner);
    }
  }

  /// Sets the owner of a session, so that its answers count for that user. Does nothing if the
  /// session has ended.
  public void setOwner(long id, long user) {
    var session = sessions.get(id);
    if (session != null) {
      long bytes = session.answerBytes;
      count(session, -bytes);
      session.owner = user;
      count(session, bytes);
    }
  }

  /// The memory of all stored answers.
  public long answerBytes() {
    return answerBytes;
  }

  /// The memory of the stored answers in a user's sessions.
  public long answerBytesOf(long user) {
    return bytesByOwner.getOrDefault(user, 0L);
  }

  /// The memory of the stored answers, by the lease of their sessions.
  public Map<Long, Long> answerBytesByLease() {
    var bytes = new TreeMap<Long, Long>();
    sessions.values().stream()
        .filter(each -> !each.isAdmin())
        .forEach(each -> bytes.merge(each.lease, each.answerBytes, Long::sum));
    return bytes;
  }

  /// Returns an upper bound for how much a command increases the memory of the stored answers.
  ///
  /// @param bytes the largest size that may be counted for the command's own answer
  public long growthBy(long id, long number, long acknowledged, long bytes) {
    var session = sessions.get(id);
    if (session == null) {
      return bytes;
    }
    var answers = session.answers;
    if (number <= answers.acknowledged() || answers.get(number) != null) {
      return 0;
    }
    var freed = new ArrayList<Settled>();
    answers.pass(acknowledged, (_, answer) -> freed.add(answer));
    return bytes - freed.stream().mapToLong(Sessions::sizeOf).sum();
  }

  private static long sizeOf(Settled settled) {
    return ANSWER_OVERHEAD
        + (settled.answer() instanceof Outcome.Done(_, Bytes body, _) ? body.length() : 0);
  }

  /// The number of sessions that have a lease.
  public int count() {
    return sessions.size() - adminTtls.size();
  }

  /// The number of leases that have sessions.
  public int leaseCount() {
    return byLease.size();
  }

  /// The TTL of each admin session in seconds, by its id.
  public Map<Long, Long> adminTtls() {
    return Collections.unmodifiableMap(adminTtls);
  }

  /// Whether the group has fewer than `WriteLimits.RESERVED_SESSIONS` sessions, so that a further
  /// session may open even if the group is full.
  public boolean hasReserve() {
    return count() < WriteLimits.RESERVED_SESSIONS;
  }

  /// The random part of a session's id for clients; empty if the session is not open.
  public OptionalLong saltOf(long id) {
    var session = sessions.get(id);
    return session == null ? OptionalLong.empty() : OptionalLong.of(session.salt);
  }

  /// Opens a session. The response is its id (8 bytes).
  Outcome open(SessionCommands.Open asked) {
    long lease = asked.lease();
    boolean hasLevel = context.hasLevel(FeatureLevel.REVISION_FLOOR);
    var request = hasLevel ? asked : new SessionCommands.Open(lease, 0, 0);
    var grant = new Request.LeaseGrant(request.ttlSeconds(), lease);
    // Opening a session is checked against the alarms as if it were the grant of a lease, because a
    // session takes up space too.
    var failure = context.get(Alarms.class).refusal(grant);

    if (failure == Failure.NO_SPACE && hasLevel && hasReserve()) {
      failure = null;
    }
    if (failure == null && request.ttlSeconds() > 0) {
      failure = context.get(Leases.class).grant(grant);
    }
    if (failure != null) {
      return new Outcome.Failed(failure);
    } else if (!context.get(Leases.class).contains(lease)) {
      return new Outcome.Failed(Failure.LEASE_NOT_FOUND);
    } else if (byLease.getOrDefault(lease, new TreeSet<>()).size() >= WriteLimits.MAX_SESSIONS) {
      return new Outcome.Failed(Failure.TOO_MANY_SESSIONS);
    }
    return begin(new SessionState(lease, 0, request.salt(), 0));
  }

  /// Opens an admin session. No limit or alarm refuses it, because an administrator needs it to
  /// remove their causes. At the limit, the user with the most admin sessions loses the oldest one.
  Outcome openAdmin(SessionCommands.OpenAdmin asked) {
    if (asked.ttlSeconds() == 0 || asked.limit() == 0) {
      return new Outcome.Failed(Failure.MALFORMED_REQUEST);
    } else if (adminTtls.size() >= asked.limit()) {
      var byOwner = new TreeMap<Long, List<Long>>();
      for (long id : adminTtls.keySet()) {
        long owner = requireNonNull(sessions.get(id)).owner;
        byOwner.computeIfAbsent(owner, _ -> new ArrayList<>()).add(id);
      }
      endWithOwner(Collections.max(byOwner.values(), comparingInt(List::size)).getFirst());
    }
    return begin(new SessionState(0, 0, asked.salt(), asked.ttlSeconds()));
  }

  private Outcome begin(SessionState state) {
    var session = new Session(context.position(), state);
    add(session);
    onChange(session);
    context.get(Owners.class).onSessionOpen(session.id, context.command().authority());
    return Outcome.Done.ofPosition(context.revision(), session.id);
  }

  private void onLeaseEnd(long lease) {
    ofLease(lease).forEach(this::endWithOwner);
  }

  void expire(SessionCommands.Expiry expiry) {
    expiry.sessions().stream().filter(adminTtls::containsKey).forEach(this::endWithOwner);
  }

  private void endWithOwner(long session) {
    end(session);
    context.get(Owners.class).onSessionEnd(session);
  }

  Outcome skip(Bytes answer) {
    return new Outcome.Done(context.revision(), answer);
  }

  private void onChange(Session session) {
    if (!session.isChanged) {
      session.isChanged = true;
      changed.add(session);
    }
  }

  /// Adds the changed sessions to a memtable that is about to be flushed.
  private void flush(Memtable to) {
    for (var session : changed) {
      session.isChanged = false;
      if (sessions.containsKey(session.id)) {
        SessionState.put(to, session.id, session.state());
        session.answers.flush((number, answer) -> StoredAnswer.put(to, session.id, number, answer));
      }
    }
    changed.clear();
  }

  public boolean contains(long id) {
    return sessions.containsKey(id);
  }

  /// Whether a session's command with this sequence number is settled: it has taken effect, or it
  /// never can. The session must have been opened at some time, but may have ended since.
  public boolean isSettled(long id, long number) {
    return earlierOutcome(id, number) != null;
  }

  /// The outcome that a [settled][#isSettled] command gets if it is repeated; null if the command
  /// may still take effect.
  public @Nullable Outcome earlierOutcome(long id, long number) {
    var session = sessions.get(id);
    if (session == null) {
      return new Outcome.Failed(Failure.SESSION_ENDED);
    }
    return number <= session.answers.acknowledged()
        ? new Outcome.Failed(Failure.ACKNOWLEDGED)
        : session.answers.get(number);
  }

  /// The ids of a lease's sessions.
  public List<Long> ofLease(long lease) {
    var ids = byLease.get(lease);
    return ids == null ? List.of() : List.copyOf(ids);
  }

  /// Ends the sessions whose ids match. Their leases stay.
  public void endAll(LongPredicate matches) {
    sessions.keySet().stream().filter(matches::test).toList().forEach(this::end);
  }

  /// Ends an open session.
  private void end(long id) {
    var session = requireNonNull(sessions.remove(id));
    if (adminTtls.remove(id) == null) {
      var ofLease = requireNonNull(byLease.get(session.lease));
      ofLease.remove(id);
      if (ofLease.isEmpty()) {
        byLease.remove(session.lease);
      }
    }
    delete(session, Long.MAX_VALUE);
    SessionState.put(context.memtable(), id, null);
  }

  /// Deletes a session's stored answers up to the sequence number `upTo`.
  private void delete(Session session, long upTo) {
    var changes = context.memtable();
    session.answers.acknowledge(
        upTo,
        (number, answer) -> {
          count(session, -sizeOf(answer));
          if (session.answers.isFlushed(number)) {
            StoredAnswer.put(changes, session.id, number, null);
          }
        });
  }

  /// Deletes the answers that the client no longer needs. Does nothing if the command has ended the
  /// session.
  private void acknowledge(Session session, long upTo) {
    if (upTo > session.answers.acknowledged() && sessions.containsKey(session.id)) {
      delete(session, upTo);
      onChange(session);
    }
  }

  /// Applies a command of a session, unless it has already taken effect or is barred from ever
  /// taking effect.
  ///
  /// @param maxReply longer answers are returned in the form in which they are stored
  /// @param write makes the command's changes and returns its answer. It may replace the memtable,
  ///   so nothing is written to the memtable before it runs
  /// @return [Settled] if the answer is final. After any other outcome, the command may still take
  ///   effect, or may have taken effect
  public Outcome apply(Command command, long revision, long maxReply, Supplier<Outcome> write) {
    var session = sessions.get(command.session());
    var by =
        context.get(ApplyContext.Locks.class).lockOnNumber(command.session(), command.sequence());
    if (by != null && command.type() != SessionCommands.ACKNOWLEDGE) {
      return new Outcome.Locked(by);
    } else if (session == null) {
      return new Outcome.Failed(Failure.SESSION_ENDED);
    }
    long acknowledged = session.acknowledgedAfter(command.sequence(), command.acknowledged());
    var outcome =
        command.type() == SessionCommands.ACKNOWLEDGE
            ? new Outcome.Done(revision, Bytes.EMPTY)
            : answer(session, acknowledged, command, maxReply, write);
    acknowledge(session, acknowledged);
    return outcome;
  }

  /// Why a session cannot take an answer under a sequence number; null if it can.
  public @Nullable Failure refusalToAnswer(long id, long number) {
    if (isSettled(id, number)) {
      return Failure.GIVEN_UP;
    }
    return answerBytes >= WriteLimits.MAX_ANSWER_BYTES ? Failure.TOO_MANY_ANSWERS : null;
  }

  /// Stores the answer of a transaction that had [locked][ApplyContext.Locks#lockOnNumber] its
  /// sequence number, unless the session has ended or the client no longer needs the answer.
  public void answerLater(long id, long number, long acknowledged, Outcome answer) {
    if (!isSettled(id, number)) {
      var session = requireNonNull(sessions.get(id));
      store(
          session,
          session.acknowledgedAfter(number, acknowledged),
          number,
          new Settled(answer, false));
    }
  }

  private Outcome answer(
      Session session, long acknowledged, Command command, long maxReply, Supplier<Outcome> write) {
    long number = command.sequence();
    if (number <= acknowledged) {
      return new Outcome.Failed(Failure.ACKNOWLEDGED);
    }
    var stored = session.answers.get(number);
    if (stored != null) {
      return stored;
    } else if (number - acknowledged > WriteLimits.MAX_UNACKNOWLEDGED) {
      return new Outcome.Failed(Failure.TOO_MANY_UNACKNOWLEDGED);
    } else if (command.type() == SessionCommands.SETTLE) {
      return store(
          session, acknowledged, number, new Settled(new Outcome.Failed(Failure.GIVEN_UP), false));
    } else if (answerBytes >= WriteLimits.MAX_ANSWER_BYTES && !session.isAdmin()) {
      return new Outcome.Failed(Failure.TOO_MANY_ANSWERS);
    }
    var answer = write.get();
    if (answer instanceof Outcome.Locked
        || (answer instanceof Outcome.Failed(var why) && isTemporary(why, session))) {
      return answer;
    }
    var kept =
        store(
            session,
            acknowledged,
            number,
            StoredAnswer.of(command.type() == KeyCommands.TXN, answer));
    return answer instanceof Outcome.Done(_, Bytes body, _) && body.length() <= maxReply
        ? new Settled(answer, false)
        : kept;
  }

  /// Whether a command that has failed may take effect later. An alarm refuses commands only until
  /// it is disarmed, and a change may have to wait until the cluster is ready for it.
  private static boolean isTemporary(Failure why, Session session) {
    return why == Failure.NO_SPACE
        || why == Failure.CORRUPT
        || (session.isAdmin() && why.consequence(why.code()) == Consequence.REFUSED_FOR_NOW);
  }

  private Settled store(Session session, long acknowledged, long number, Settled answer) {
    acknowledge(session, acknowledged);
    // The answer is stored only if the session still exists, because the command may have revoked
    // the session's own lease.
    if (sessions.containsKey(session.id)) {
      keep(session, number, answer);
      onChange(session);
    }
    return answer;
  }

  @Override
  public void write(WireWriter out) {
    for (var session : List.copyOf(sessions.values())) {
      out.u64(session.id);
      SessionState.CODEC.write(session.state(), out);
      session.answers.forEach((number, answer) -> {
        out.varint(number);
        StoredAnswer.CODEC.write(answer, out);
      });
    }
  }
}
