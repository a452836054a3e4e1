package io.quorate.server.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.server.zookeeper.sasl.SaslExchange;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.LoginResult;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Authenticates one connection. It passes the client's frames on to the tree, adds the identity of
/// its certificate, and replaces each step of SASL by a [LoginResult]. Used on the connection's
/// loop.
final class Authentication {
  /// The time that a client has to send its next SASL token. If SASL is required, the limit also
  /// applies to the first token. A client may have to ask its KDC in that time.
  private static final int SECONDS = 30;

  /// The operations that authentication needs from the client's connection.
  interface Client {
    String address();

    /// Returns the subject of the client's verified certificate, or null if there is no
    /// certificate.
    @Nullable String subject();

    /// Runs a task on the connection's loop, and then asks for the next message. Any thread may
    /// call it.
    void resume(Runnable task);

    /// Runs a task on the connection's loop after this time, unless the connection has ended.
    void after(int seconds, Runnable task);

    void warn(String what, String why);

    void abort(String why);
  }

  private final Client client;
  private final ZooKeeperPort.Parts parts;
  private final @Nullable SaslSteps sasl;

  /// Complete frames from the client that have not been passed on to the tree yet.
  private Bytes frames = Bytes.EMPTY;

  private @Nullable LoginResult loginResult;

  /// The SASL exchange that is under way, or null if there is none. A connection has only one
  /// exchange.
  private @Nullable SaslExchange exchange;

  /// The SASL step that is queued or running, and the client address under which it was queued.
  private @Nullable Runnable step;

  private String address = "";
  private long tokens;
  private boolean hasConnected;

  private boolean hasLoggedIn;

  /// The size of the SASL request that is queued or being processed on another thread; 0 if there
  /// is none.
  private int busyBytes;

  /// Whether a login result has refused the client, which ends the connection.
  private boolean isRefused;

  /// Creates the authentication state of one connection.
  ///
  /// @param sasl runs the steps of SASL exchanges; null if SASL is off
  Authentication(Client client, ZooKeeperPort.Parts parts, @Nullable SaslSteps sasl) {
    this.client = client;
    this.parts = parts;
    this.sasl = sasl;
  }

  /// Whether all frames have been passed on, so that further ones may be added.
  boolean isIdle() {
    return frames.isEmpty() && loginResult == null && busyBytes == 0 && !isRefused;
  }

  int heldBytes() {
    return busyBytes + (frames.isEmpty() ? 0 : frames.array().length);
  }

  /// Accepts further complete frames from the client. Must be called only while [#isIdle] is true.
  void add(Bytes wholeFrames) {
    frames = wholeFrames;
  }

  /// Returns the next message for the tree, which is an encoded login result or frames of the
  /// client; null if none is ready.
  @Nullable Bytes next() throws MalformedException {
    if (loginResult != null) {
      var message = loginResult.encode();
      loginResult = null;
      return message;
    } else if (frames.isEmpty() || busyBytes > 0 || isRefused) {
      return null;
    } else if (!hasConnected) {
      return connect();
    } else if (sasl == null) {
      return take(frames.length());
    }
    var in = new WireReader(frames);
    while (in.remaining() > 0) {
      int start = frames.length() - in.remaining();
      var frame = in.raw(in.u32());
      if (!passes(frame, sasl)) {
        if (start > 0) {
          return take(start);
        }
        take(frames.length() - in.remaining());
        try {
          answer(frame, sasl);
        } catch (MalformedException e) {
          throw new MalformedException(
              "the client has sent a malformed request: " + e.getMessage());
        }
        return next();
      }
    }
    return take(frames.length());
  }

  private Bytes take(int bytes) {
    var taken = frames.slice(0, bytes);
    frames = bytes == frames.length() ? Bytes.EMPTY : frames.from(bytes);
    return taken;
  }

  private Bytes connect() throws MalformedException {
    hasConnected = true;
    if (sasl != null && sasl.config().isRequired()) {
      awaitToken();
    }
    var request = take(Integer.BYTES + new WireReader(frames).u32());
    var subject = client.subject();
    if (subject != null) {
      boolean isSuper = !subject.isEmpty() && subject.equals(parts.config().superSubject());
      decide(
          identities(Identity.X509, subject, isSuper), new WireWriter(), LoginResult.End.NOTHING);
    }
    return request;
  }

  /// Aborts the connection unless the next token arrives in time. The time in which a token waits
  /// to be processed does not count.
  private void awaitToken() {
    long before = tokens;
    client.after(
        SECONDS,
        () -> {
          if (tokens == before) {
            client.abort(
                "the client has not logged in with SASL within %s seconds".formatted(SECONDS));
          }
        });
  }

  /// Removes this connection's waiting SASL step from the queue, because the connection has ended.
  void end() {
    if (sasl != null && step != null) {
      sasl.remove(address, step);
    }
  }

  private boolean passes(Bytes frame, SaslSteps steps) {
    return !Packet.hasOpCode(frame, OpCode.SASL)
        && (hasLoggedIn || !steps.config().isRequired() || Packet.hasOpCode(frame, OpCode.AUTH));
  }

  private void answer(Bytes frame, SaslSteps steps) throws MalformedException {
    var in = new WireReader(frame);
    int xid = in.u32();
    if (in.u32() != OpCode.SASL) {
      client.warn(
          "closed",
          "the client has not logged in with SASL, which --zookeeper-require-sasl demands");
      var reply = new WireWriter();
      Replies.empty(xid, 0, ErrorCode.SASL_REQUIRED, reply);
      decide(List.of(), reply, LoginResult.End.NEW_SESSION);
      return;
    }
    var token = Jute.string(in).toArray();
    if (tokens++ == 0) {
      exchange = steps.newExchange();
      address = client.address();
    }
    var current = exchange;
    if (current == null) {
      onStep(xid, new SaslExchange.Failed("the client has begun a second SASL exchange"), steps);
      return;
    }
    busyBytes = frame.length();
    step =
        () -> {
          var result = current.step(token);
          client.resume(() -> onStep(xid, result, steps));
        };
    steps.add(address, step);
  }

  private void onStep(int xid, SaslExchange.Step result, SaslSteps steps) {
    step = null;
    busyBytes = 0;
    var config = steps.config();
    var reply = new WireWriter();
    switch (result) {
      case SaslExchange.Passed(var token, var name) -> {
        Replies.sasl(xid, ErrorCode.OK, token == null ? null : Bytes.of(token), reply);
        if (name == null) {
          awaitToken();
          decide(List.of(), reply, LoginResult.End.NOTHING);
        } else {
          exchange = null;
          hasLoggedIn = true;
          decide(
              identities(Identity.SASL, name, config.superUsers().contains(name)),
              reply,
              LoginResult.End.NOTHING);
        }
      }
      case SaslExchange.Failed(var why) -> {
        exchange = null;
        client.warn(config.keepsFailedClients() ? "kept" : "closed", "SASL has failed: " + why);
        if (config.keepsFailedClients()) {
          Replies.sasl(xid, ErrorCode.OK, null, reply);
          decide(List.of(), reply, LoginResult.End.NOTHING);
        } else if (config.isRequired() && !hasLoggedIn) {
          Replies.sasl(xid, ErrorCode.SASL_REQUIRED, null, reply);
          decide(List.of(), reply, LoginResult.End.NEW_SESSION);
        } else {
          Replies.sasl(xid, ErrorCode.AUTH_FAILED, null, reply);
          decide(List.of(), reply, LoginResult.End.CONNECTION);
        }
      }
    }
  }

  private static List<Identity> identities(Bytes scheme, String name, boolean isSuper) {
    var own = new Identity(scheme, Bytes.utf8(name));
    return isSuper ? List.of(own, Identity.SUPER) : List.of(own);
  }

  private void decide(List<Identity> identities, WireWriter reply, LoginResult.End ends) {
    loginResult = new LoginResult(identities, reply.toBytes(), ends);
    isRefused = ends != LoginResult.End.NOTHING;
  }
}
