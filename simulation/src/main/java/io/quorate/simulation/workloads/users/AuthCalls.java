package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes the calls of a [UserWorkload], each at a random node.
public final class AuthCalls {
  private static final long PATIENCE = 1_500_000_000L;
  private static final long PAUSE = 20_000_000;
  private static final String AUTH = "etcdserverpb.Auth/";

  /// The outcome of one attempt of a call.
  ///
  /// @param code the gRPC status code; 0 for success
  public record Answer(int code, String error, Bytes response) {
    /// Returns whether the outcome is unknown, so that the call may still take effect.
    boolean isUnknown() {
      return code == Code.UNAVAILABLE.number()
          || code == Code.DEADLINE_EXCEEDED.number()
          || code == Code.RESOURCE_EXHAUSTED.number();
    }

    boolean isDenied() {
      return Stream.of(Failure.PERMISSION_DENIED, Failure.INVALID_TOKEN, Failure.USER_EMPTY)
          .anyMatch(each -> each.text().equals(error));
    }

    public <T> T as(Parser<T> parser) {
      try {
        return parser.parseFrom(response.asByteBuffer());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private final SimulatedCluster cluster;
  private final Draw draw;
  private @Nullable String rootToken;

  AuthCalls(SimulatedCluster cluster, Draw draw) {
    this.cluster = cluster;
    this.draw = draw;
  }

  /// Returns the metadata of a call to a group.
  ///
  /// @param token the caller's authentication token, or null for none
  static Rpc.Metadata metadata(
      @Nullable String token, String group, SessionId.@Nullable Sequence sequence) {
    return new Rpc.Metadata(false, null, sequence, group).with(new Credentials(token, null, ""));
  }

  /// Makes one attempt of a call at a random node.
  ///
  /// @param then receives the answer or a timeout. If an answer arrives after the timeout, it
  ///   receives that too
  void attempt(
      String method, Rpc.Metadata metadata, MessageLite.Builder request, Consumer<Answer> then) {
    var up = cluster.world.hosts().stream().filter(SimulatedHost::isUp).toList();
    attemptAt(
        draw.pick(up.isEmpty() ? cluster.world.hosts() : up), method, metadata, request, then);
  }

  void attemptAt(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite.Builder request,
      Consumer<Answer> then) {
    var reply =
        new Rpc.Reply() {
          boolean isAnswered;

          @Override
          public void complete(Bytes response) {
            answer(new Answer(0, "", response));
          }

          @Override
          public void fail(RpcError why) {
            answer(new Answer(why.code().number(), why.text(), Bytes.EMPTY));
          }

          void answer(Answer answer) {
            isAnswered = true;
            cluster.world.timeline().in(0, () -> then.accept(answer));
          }
        };
    cluster.caller.call(host, method, metadata, request.build(), reply);
    cluster
        .world
        .timeline()
        .in(
            PATIENCE,
            () -> {
              if (!reply.isAnswered) {
                then.accept(new Answer(Code.DEADLINE_EXCEEDED.number(), "no answer", Bytes.EMPTY));
              }
            });
  }

  /// Makes one attempt of a call like [#attempt], but ignores an answer that arrives after the
  /// timeout.
  void once(
      String method, Rpc.Metadata metadata, MessageLite.Builder request, Consumer<Answer> then) {
    var answers = new ArrayList<Answer>();
    attempt(
        method,
        metadata,
        request,
        answer -> {
          if (answers.add(answer) && answers.size() == 1) {
            then.accept(answer);
          }
        });
  }

  /// Makes one attempt of a call with the client certificate of the user `root`.
  void onceAsRoot(String method, MessageLite.Builder request, Consumer<Answer> then) {
    once(method, Rpc.Metadata.NONE.with(new Credentials(null, "root", "")), request, then);
  }

  /// Opens a stream, and sends its first request.
  void stream(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite.Builder first,
      Consumer<Answer> onResponse) {
    Consumer<Bytes> later =
        response ->
            cluster.world.timeline().in(0, () -> onResponse.accept(new Answer(0, "", response)));
    cluster.caller.open(
        host,
        method,
        metadata,
        first.build(),
        () -> new ServedCall(method, metadata, later, _ -> {}),
        _ -> {});
  }

  /// Repeats a login until it has an outcome.
  void logIn(String user, Consumer<String> then) {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(user);
    once(
        AUTH + "Authenticate",
        Rpc.Metadata.NONE,
        request,
        answer -> {
          if (answer.isUnknown()) {
            cluster.world.timeline().in(PAUSE, () -> logIn(user, then));
          } else {
            check(answer.code == 0, "U3", "the login of %s fails: %s", user, answer.error);
            then.accept(answer.as(AuthenticateResponse.parser()).getToken());
          }
        });
  }

  /// Repeats a call of root until it has an outcome, which may be an error.
  ///
  /// @param then receives true if no earlier attempt can still take effect
  void asRoot(String method, String group, MessageLite.Builder request, Consumer<Boolean> then) {
    var used = rootToken;
    once(
        method,
        metadata(rootToken, group, null),
        request,
        answer -> {
          if (answer.isDenied()) {
            check(used == null, "U3", "root is denied: %s", answer.error);
            logIn(
                "root",
                token -> {
                  rootToken = token;
                  asRoot(method, group, request, then);
                });
          } else if (answer.isUnknown()) {
            cluster
                .world
                .timeline()
                .in(PAUSE, () -> asRoot(method, group, request, _ -> then.accept(false)));
          } else {
            then.accept(true);
          }
        });
  }
}
