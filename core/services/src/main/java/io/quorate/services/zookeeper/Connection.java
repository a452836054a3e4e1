package io.quorate.services.zookeeper;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.base.accounts.Requester;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeCommand;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.TreeSession;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.LoginResult;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection of a ZooKeeper client.
///
/// The connection has one *step* under way at a time: consecutive writes as one command,
/// consecutive reads of one state, or one other request. Small reads between writes are part of the
/// writes' command. Only one command is in flight, because two commands could be in different
/// batches, and batches can be reordered.
final class Connection implements StreamRpc.Requests, Watches.Client {
  /// The fixed number of bytes that a write which needs space counts toward the quota, in addition
  /// to its own size.
  private static final int WRITE_COST = 256;

  /// A reply to a read is limited to the maximum size of a response divided by this number, because
  /// the reply is copied while it grows.
  private static final int REPLY_PART = 4;

  /// The delay of the writes that a client sends right behind its reconnect request, without
  /// waiting for the reply. The client may already have given up this connection and written
  /// through a newer one, and these older writes must not be applied after that. The host of such a
  /// client answers the reply with a TCP reset, and the delay lets that reset close the connection
  /// before the writes begin.
  private static final long EARLY_WRITE_NANOS = 250_000_000;

  private static final int MAX_READS_BETWEEN = 128;

  /// The interval of keep-alives while requests wait for a rate limit. It is well below the
  /// shortest timeout of a session.
  private static final long KEEP_ALIVE_NANOS = 500_000_000;

  private final TreeService tree;
  private final ServedGroup served;
  private final Caller caller;
  private final StreamRpc.Responses responses;
  private final Commands commands;
  private final Identities identities;
  private final Inbox inbox;
  private final Outbox outbox;
  private final Watches watches;
  private final RequestAudit audit;

  /// The result of a login (by SASL or certificate) that waits until the requests in the inbox are
  /// processed. No further request is read until then.
  private @Nullable LoginResult loginResult;

  /// The id of the session; 0 before the first frame.
  private long session;

  /// Renews the lease of the session; null until the command of the handshake is applied.
  private @Nullable Renewals renewals;

  /// The number of this connection in its session, and the highest connection number of that
  /// session that the replica has applied.
  private long number;

  private long newestNumber;

  /// The timeout of the session.
  private long timeoutNanos;

  /// The zxid of the last read or write. Other replies repeat it, because a client that has seen a
  /// higher zxid would miss events when it sets its watches again.
  private long lastZxid;

  /// Whether the reply to the handshake is still in the outbox. No request is processed before that
  /// reply is sent, because a request may close the connection, and the client would then never
  /// learn of its session.
  private boolean isAccepting;

  private long writesWaitUntil = Long.MIN_VALUE;
  private boolean hasOpenedSession;

  /// The bytes that the command in flight has charged to the caller's account: the size of its
  /// requests, plus the most that its included reads may return.
  private long writtenBytes;

  /// The maximum number of reads that the next command may include between its writes. It shrinks
  /// if the replies to such reads are large, because the command then ends early, and its remaining
  /// requests have to be proposed again.
  private int readsBetween = MAX_READS_BETWEEN;

  /// Whether the client has asked to end its session, and has disconnected. Its requests still take
  /// effect.
  private boolean hasLeft;

  private boolean isStepping = true;
  private boolean isThrottled;
  private boolean isKeepingAlive;
  private boolean isAdvancing;
  private boolean hasAsked;
  private boolean isEndingSession;

  /// Whether the connection is closed. Worker threads read this field, to stop the reads of a
  /// closed connection.
  private volatile boolean isClosed;

  Connection(TreeService tree, Rpc.Metadata metadata, StreamRpc.Responses responses) {
    this.tree = tree;
    this.served = tree.services();
    this.caller = metadata.caller();
    this.responses = responses;
    this.commands = new Commands(served, caller, this::close);
    this.identities =
        new Identities(metadata.credentials().address(), tree.settings().superDigest());
    this.inbox = new Inbox(caller.charge());
    this.outbox = new Outbox(responses, caller.charge(), served.node()::now);
    this.watches = new Watches(tree.watches(), this, caller.charge());
    this.audit = new RequestAudit(caller.audit(), identities);
    askForMore();
  }

  // The methods below take the client's requests, and decide when to process them.

  @Override
  public void onRequest(Bytes message) {
    hasAsked = false;
    try {
      if (session != 0 && LoginResult.isOne(message)) {
        loginResult = LoginResult.decode(message);
      } else {
        takeFrames(message);
      }
    } catch (MalformedException e) {
      close(Closing.MALFORMED);
    }
    renew();
    advance();
  }

  private void takeFrames(Bytes message) throws MalformedException {
    for (var frame : Frames.split(message)) {
      if (isClosed) {
        return;
      } else if (session == 0) {
        connect(ConnectRequest.decode(frame));
      } else if (renewals != null && Packet.hasOpCode(frame, OpCode.PING)) {

        answerPing();
      } else {
        inbox.add(frame);
      }
    }
  }

  private void answerPing() {
    sendAtOnce(out -> Replies.ping(lastZxid, out));
  }

  private void renew() {
    if (renewals != null && !isClosed) {
      renewals.onRequest();
    }
  }

  /// Processes as many waiting requests as may begin now, and sends the frames that may be sent.
  void advance() {
    if (isAdvancing || isClosed) {
      return;
    }
    isAdvancing = true;
    flush();
    if (isAccepting && outbox.isEmpty()) {
      onAccepted();
    }
    while (!isClosed
        && !isStepping
        && (!inbox.isEmpty() || loginResult != null)
        && outbox.isWithinBudget()) {
      step();
      flush();
    }
    isAdvancing = false;
    if ((isAccepting || (!inbox.hasRoom() && !isStepping)) && responses.isReady()) {
      // The session is renewed here, because the queued requests wait for a renewal. Usually a ping
      // causes the renewal, but no ping can arrive while the connection reads no requests.
      renew();
    }
    askForMore();
  }

  private void flush() {
    if (hasLeft) {
      outbox.clear();
    }
    outbox.flush(renewals != null && renewals.maySend());
  }

  private void askForMore() {
    if (!hasAsked && !isClosed && loginResult == null && inbox.hasRoom()) {
      hasAsked = true;
      responses.requestNext();
    }
  }

  private void step() {
    isStepping = true;
    if (loginResult != null && inbox.isEmpty()) {
      var next = loginResult;
      loginResult = null;
      follow(next);
      return;
    }
    try {
      boolean mayMix = caller.charge().hasRoom(TreeCommand.Writes.READ_BYTES);
      var packets =
          inbox.takeStep(tree.rates(), mayMix ? readsBetween : 0, served.store().featureLevel());
      if (!(packets.getFirst().operation() instanceof Operation.Other)
          && !caller.beginStep(
              new TreeStep(packets, inbox.repeated(), identities), this::endStep)) {
        inbox.putBack(packets);
        isThrottled = true;
        keepAlive();
        return;
      }
      switch (packets.getFirst().operation()) {
        case Operation.Write _ when served.node().now() < writesWaitUntil -> {
          inbox.putBack(packets);
          served.node().after(writesWaitUntil - served.node().now(), this::endStep);
        }
        case Operation.Write _ -> write(packets);
        case Operation.Read _ -> read(packets);
        case Operation.Other other -> answer(packets.getFirst().xid(), other);
      }
    } catch (MalformedException e) {
      close(Closing.MALFORMED);
    }
  }

  /// Keeps the session alive while requests wait for a rate limit. A client that sends requests
  /// sends no pings, and leaves if it hears nothing. If the inbox is full, its pings do not even
  /// arrive.
  private void keepAlive() {
    if (isKeepingAlive) {
      return;
    }
    isKeepingAlive = true;
    served
        .node()
        .after(
            KEEP_ALIVE_NANOS,
            () -> {
              isKeepingAlive = false;
              if (!isClosed && !inbox.hasRoom() && responses.isReady()) {
                renew();
              }
              if (!isClosed && isThrottled) {
                answerPing();
                advance();
                keepAlive();
              }
            });
  }

  void endStep() {
    isThrottled = false;
    isStepping = false;
    advance();
  }

  /// The callback of a command. If the command fails, the connection closes.
  private Callback<Outcome> whenDone(Consumer<Outcome.Done> then) {
    return commands.orClose(outcome -> {
      if (outcome instanceof Outcome.Done done && !isClosed) {
        then.accept(done);
      } else {
        close(Commands.errorOf(outcome));
      }
    });
  }

  // The methods below open, continue and close the client's session.

  private void connect(ConnectRequest request) {
    var handshake = new SessionHandshake(served, request);
    if (handshake.exceedsLimit()) {
      close(Closing.TOO_MANY_SESSIONS);
      return;
    }
    session = handshake.session();
    lastZxid = request.lastZxid();
    tree.add(session, this);
    long began = served.node().now();
    var accepted = whenDone(done -> onConnected(handshake, SessionHandshake.resultOf(done), began));
    var call =
        commands.orClose(outcome -> {
          if (outcome instanceof Outcome.Failed(var why) && why == Failure.SESSION_ENDED) {
            finish(handshake::refuse);
          } else {
            accepted.onResult(outcome);
          }
        });
    var operation = handshake.isNew() ? "CreateSession" : "Reconnect";
    commands.propose(handshake.command(tree.settings()), audit.ofSession(operation, call));
  }

  private void onConnected(SessionHandshake handshake, TreeSession granted, long began) {
    hasOpenedSession = handshake.isNew();
    number = granted.connection();
    timeoutNanos = granted.timeoutMillis() * 1_000_000L;
    if (newestNumber > number) {
      close(Closing.SUPERSEDED);
      return;
    }
    renewals =
        new Renewals(
            served, caller, session, granted.timeoutMillis(), this::advance, this::onSessionLost);
    if (handshake.isNew()) {
      renewals.onGrant(began);
    }
    handshake.accept(granted, outbox.writer());
    isAccepting = true;
    renew();
    advance();
  }

  private void onAccepted() {
    isAccepting = false;
    isStepping = false;
    // The connection's writes are delayed if requests arrived before the reply to a reconnect was
    // sent, because the client may have given up this connection. A pending login result counts as
    // such a request, because requests may be queued behind the result of a login by certificate.
    if (!hasOpenedSession && (!inbox.isEmpty() || loginResult != null)) {
      writesWaitUntil = served.node().now() + EARLY_WRITE_NANOS;
    }
  }

  /// Called when the replica has applied a command that gives the session a connection with the
  /// given number. Closes this connection if that one is newer.
  void onReconnection(long itsNumber) {
    newestNumber = itsNumber;
    if (number != 0 && itsNumber > number) {
      close(Closing.SUPERSEDED);
    }
  }

  void onSessionEnd() {
    onSessionLost(Closing.SESSION_ENDED);
  }

  private void onSessionLost(RpcError why) {
    if (!isEndingSession) {
      close(why);
    }
  }

  /// Ends the client's session, sends a last frame, and ends the connection.
  ///
  /// @param lastFrame writes the last frame, given the revision at which the session has ended
  private void closeSession(BiConsumer<Long, WireWriter> lastFrame) {
    isEndingSession = true;
    watches.clear();
    commands.propose(
        new TreeCommand.Close(session, number),
        audit.ofSession(
            "CloseSession",
            whenDone(done -> finish(out -> lastFrame.accept(done.revision(), out)))));
  }

  private void follow(LoginResult next) {
    if (next.ends() == LoginResult.End.NEW_SESSION && hasOpenedSession) {
      closeSession((_, out) -> out.raw(next.reply()));
    } else if (next.ends() != LoginResult.End.NOTHING) {
      refuse(out -> out.raw(next.reply()), Closing.REFUSED);
    } else if (!identities.add(next.identities())) {
      close(Closing.TOO_MANY_IDENTITIES);
    } else if (!isClosed) {
      outbox.add(next.reply());
      endStep();
    }
  }

  // The methods below execute one step of requests: writes, reads, or one other request.

  private void write(List<Packet> packets) {
    long cost = 0;
    int longestPath = 0;
    for (var packet : packets) {
      writtenBytes += packet.frame().length();
      if (packet.operation() instanceof Operation.Write write && write.needsSpace()) {
        cost += WRITE_COST + packet.frame().length();
        longestPath = Math.max(longestPath, write.longestPath());
      }
    }
    writtenBytes += readsAmong(packets) > 0 ? TreeCommand.Writes.READ_BYTES : 0;
    caller.charge().add(writtenBytes);
    if (setsWatches(packets)) {
      watches.pause();
    }
    var written = whenDone(done -> onWritten(packets, done));
    var admitted =
        commands.orClose(outcome -> {
          if (outcome instanceof Outcome.Failed(var why) && why == Failure.NO_SPACE) {
            // The writes are proposed even without space, because the deletes among them still
            // work.
            propose(packets, false, written);
          } else {
            written.onResult(outcome);
          }
        });
    if (tree.services().store().admitsKey(longestPath)) {
      tree.services().quota().admitAndPropose(cost, admitted, call -> propose(packets, true, call));
    } else {
      propose(packets, false, written);
    }
  }

  private void propose(List<Packet> packets, boolean hasSpace, Callback<Outcome> call) {
    long now = served.node().wallMillis();
    var all = identities.access().identities();
    commands.propose(
        new TreeCommand.Writes(session, number, now, hasSpace, all, packets),
        audit.ofWrites(packets, call));
  }

  private static int readsAmong(List<Packet> packets) {
    return (int)
        packets.stream().filter(each -> each.operation() instanceof Operation.Read).count();
  }

  private static boolean setsWatches(List<Packet> packets) {
    return packets.stream()
        .anyMatch(each -> TreeRead.Watch.of(each.operation(), ErrorCode.OK) != null);
  }

  private void onWritten(List<Packet> packets, Outcome.Done done) {
    int answered = Frames.count(done.body());
    inbox.putBack(packets.subList(answered, packets.size()));
    readsBetween =
        answered < packets.size()
            ? readsAmong(packets.subList(0, answered))
            : Math.min(MAX_READS_BETWEEN, readsBetween + 1);
    caller.charge().add(-writtenBytes);
    writtenBytes = 0;
    caller.endStep(done.body().length(), null);
    lastZxid = done.revision();
    if (setsWatches(packets)) {
      sendAmongEvents(packets.subList(0, answered), done.body());
    } else {
      outbox.add(done.body());
    }
    endStep();
  }

  /// Sends the replies to a command whose reads set watches. The events have been paused meanwhile,
  /// because each belongs after the reply that sets its watch, and before any reply that shows its
  /// change.
  private void sendAmongEvents(List<Packet> requests, Bytes frames) {
    var replies = Replies.headers(requests, frames);
    int start = 0;

    for (int i = 0; i < replies.size(); i++) {
      var reply = replies.get(i);
      watches.fireUpTo(reply.zxid());
      var watch = TreeRead.Watch.of(requests.get(i).operation(), reply.error());
      if (watch != null) {
        watches.add(watch.path(), watch.kind());
      }
      if (isClosed) {
        return;
      }
      outbox.add(frames.slice(start, reply.end() - start));
      start = reply.end();
    }
    watches.resume();
  }

  private void read(List<Packet> packets) {
    caller.timer().enter(Phase.READING);
    var store = served.store();
    int budget = outbox.budgetBytes();
    long maxReplyBytes = store.reads().responseBytes() / REPLY_PART;
    watches.pause();
    store
        .reads()
        .query(
            new TreeRead(
                session,
                identities.access(),
                lastZxid,
                packets,
                tree.childLists().askedFor(packets),
                budget,
                maxReplyBytes),
            Requester.of(caller.charge(), () -> isClosed),
            result -> {
              if (result == null || isClosed) {
                close(Closing.READ_REFUSED);
                return;
              }
              caller.endStep(result.frames().length(), null);
              if (!outbox.admits(result.frames(), this::endStep)) {
                inbox.putBack(packets);
                watches.resume();
              } else {
                result.large().forEach(each -> tree.largeZnodes().add(each, maxReplyBytes));
                audit.onReads(packets.subList(0, result.answered()), result.frames());
                inbox.putBack(packets.subList(result.answered(), packets.size()));
                onRead(result);
              }
            });
  }

  /// Sends the replies to reads, and sets their watches. Events for the new watches come after the
  /// replies, because clients drop an event that precedes the reply which sets its watch.
  private void onRead(TreeRead.Result result) {
    tree.childLists().learnFrom(result);
    watches.fireUpTo(result.revision());
    result.watches().forEach(watch -> watches.add(watch.path(), watch.kind()));
    if (!isClosed) {
      lastZxid = result.lastZxid();
      outbox.add(result.frames());
      watches.resume();
      endStep();
    }
  }

  private void answer(int xid, Operation.Other request) {
    switch (request) {
      case Operation.Sync(var path) ->
          served.whenReadable(
              commands.orClose(_ -> {}), () -> reply(xid, request, out -> Jute.write(path, out)));
      case Operation.AddWatch(var path, var kind) -> {
        watches.add(path, kind);
        reply(xid, request, out -> out.u32(ErrorCode.OK.number()));
      }
      case Operation.FindWatches(var path, var kinds, boolean removes) -> {
        boolean isFound = removes ? watches.remove(path, kinds) : watches.contains(path, kinds);
        reply(xid, request, isFound ? ErrorCode.OK : ErrorCode.NO_WATCHER);
      }
      case Operation.Authenticate secret -> {
        if (identities.add(secret)) {
          reply(xid, request, ErrorCode.OK);
        } else {
          audit.onOther(request, ErrorCode.AUTH_FAILED);
          refuse(
              out -> Replies.empty(xid, lastZxid, ErrorCode.AUTH_FAILED, out),
              Closing.NOT_AUTHENTICATED);
        }
      }
      case Operation.WhoAmI _ -> reply(xid, request, identities::write);
      case Operation.Ping _ -> reply(xid, request, ErrorCode.OK);
      case Operation.CloseSession _ ->
          closeSession((zxid, out) -> Replies.empty(xid, zxid, ErrorCode.OK, out));
      case Operation.Sasl _ ->
          refuse(out -> Replies.sasl(xid, ErrorCode.AUTH_FAILED, null, out), Closing.NO_SASL);
      case Operation.Refused(var error, boolean closes) when closes ->
          refuse(out -> Replies.empty(xid, lastZxid, error, out), Closing.UNSUPPORTED);
      case Operation.Refused refused -> reply(xid, request, refused.error());
    }
  }

  private void reply(int xid, Operation.Other request, Consumer<WireWriter> body) {
    if (!isClosed) {
      audit.onOther(request, ErrorCode.OK);
      Replies.success(xid, lastZxid, body, outbox.writer());
      endStep();
    }
  }

  private void reply(int xid, Operation.Other request, ErrorCode error) {
    audit.onOther(request, error);
    Replies.empty(xid, lastZxid, error, outbox.writer());
    endStep();
  }

  /// Answers a request, and closes the connection.
  private void refuse(Consumer<WireWriter> reply, RpcError why) {
    reply.accept(outbox.writer());
    flush();
    close(why);
  }

  // The methods below send watch events to the client.

  @Override
  public void onEvent(TreeChange.Event event) {
    if (identities.access().allows(event.acl(), Acl.READ)) {
      tree.flushLater(this);
      sendAtOnce(out -> Replies.event(event.zxid(), event.type(), event.path(), out));
    }
  }

  private void sendAtOnce(Consumer<WireWriter> frame) {
    // A stalled client is disconnected, because one that only sends pings would otherwise keep its
    // unread replies in memory forever.
    if (!outbox.addAtOnce(frame) || outbox.isStalledFor(timeoutNanos)) {
      close(Closing.UNREAD_EVENTS);
    }
  }

  // The methods below end the connection.

  /// Sends a final frame to a client whose session has ended, and then ends the connection.
  private void finish(Consumer<WireWriter> frame) {
    if (!isClosed) {
      frame.accept(outbox.writer());
      outbox.send();
      onCancel();
      responses.complete();
    }
  }

  /// Closes the connection. The client can continue on another connection, as long as its session
  /// lasts.
  @Override
  public void close(RpcError why) {
    if (!isClosed) {
      caller.endStep(0, why);
      onCancel();
      responses.fail(why);
    }
  }

  @Override
  public void onEnd() {
    if (isEndingSession || inbox.endsSession()) {
      hasLeft = true;
      advance();
    } else {
      close(Closing.CLIENT_LEFT);
    }
  }

  @Override
  public void onCancel() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    caller.endStep(0, RpcError.CANCELLED);
    inbox.clear();
    outbox.clear();
    watches.clear();
    tree.services().leaderless().remove(responses);
    if (session != 0) {
      tree.remove(session, this);
    }
  }

  @Override
  public void onReady() {
    advance();
  }
}
