package io.quorate.simulation.lab;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.TxnResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.api.quorate.SwitchGroupResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.lab.Recording.Call;
import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The clients of a run. Each request goes to the real service of a node, and is recorded with its
/// answer.
final class Clients {
  /// A request that is ready to be sent.
  ///
  /// @param text describes the request
  /// @param answer describes a response
  record Request<R>(
      String text,
      String method,
      Rpc.Metadata metadata,
      MessageLite message,
      Parser<R> parser,
      Function<R, String> answer) {

    /// Returns a copy of this request that goes to the named group instead of `default`.
    Request<R> in(String group) {
      return new Request<>(
          text + " in " + group, method, metadata.in(group), message, parser, answer);
    }
  }

  /// The kinds of requests that clients are waiting for: none, only puts, or any kind. Puts are
  /// told apart because, while only puts are waiting, a read inside the cluster cannot be on behalf
  /// of a client.
  enum Demand {
    NONE,
    PUTS,
    ANY
  }

  private static final String PUT = "etcdserverpb.KV/Put";

  /// The name of the client that sends the user's requests.
  static final String USER = "You";

  private final LabCluster cluster;
  private final Recorder recorder;
  private final List<Call> calls = new ArrayList<>();

  /// The methods of the calls that have no answer yet.
  private final List<String> waiting = new ArrayList<>();

  private long seenRevision;

  Clients(LabCluster cluster, Recorder recorder) {
    this.cluster = cluster;
    this.recorder = recorder;
  }

  /// Returns the clients' calls that began after the start of the recording.
  List<Call> calls() {
    return calls.stream().filter(call -> call.at() >= 0).toList();
  }

  Demand demand() {
    if (waiting.isEmpty()) {
      return Demand.NONE;
    }
    return waiting.stream().allMatch(PUT::equals) ? Demand.PUTS : Demand.ANY;
  }

  /// Returns the answer to the latest request of a client, even if it is an error. The result is
  /// empty while the client still waits.
  String answerTo(String client) {
    return latest(client).map(Call::answer).orElse("");
  }

  /// Whether the latest request of a client has succeeded.
  boolean isServed(String client) {
    return latest(client).filter(Call::isOk).isPresent();
  }

  /// Returns how long the latest request of a client took, as a number of one-way network delays.
  long delaysOf(String client) {
    var call = latest(client).orElseThrow();
    return Math.round((call.ends() - call.at()) * 1_000.0 / LabCluster.DELAY);
  }

  private Optional<Call> latest(String client) {
    return calls.reversed().stream().filter(call -> call.client().equals(client)).findFirst();
  }

  /// Returns the sequential consistency level, which asks for at least the highest revision of the
  /// group `default` that a put or get has returned.
  Consistency sequential() {
    return new Consistency(Consistency.Level.SEQUENTIAL, seenRevision, 0);
  }

  static Request<PutResponse> put(String key, String value) {
    return put(key, value, response -> "stored");
  }

  /// Returns a put request whose answer is described with its revision.
  static Request<PutResponse> putForRevision(String key, String value) {
    return put(key, value, response -> "stored at revision " + response.getHeader().getRevision());
  }

  private static Request<PutResponse> put(
      String key, String value, Function<PutResponse, String> answer) {
    return new Request<>(
        "put %s=%s".formatted(key, value),
        PUT,
        Rpc.Metadata.NONE,
        putOf(key, value),
        PutResponse.parser(),
        answer);
  }

  static PutRequest putOf(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  static Request<RangeResponse> get(String key, Consistency consistency) {
    return new Request<>(
        "get %s (%s)".formatted(key, describe(consistency)),
        "etcdserverpb.KV/Range",
        new Rpc.Metadata(false, consistency),
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
        RangeResponse.parser(),
        response ->
            response.getKvsCount() == 0
                ? "not found"
                : "“%s”".formatted(response.getKvs(0).getValue().toStringUtf8()));
  }

  private static String describe(Consistency consistency) {
    var level = consistency.level().name().toLowerCase(Locale.ROOT);
    return switch (consistency.level()) {
      case SEQUENTIAL -> "%s, has seen revision %s".formatted(level, consistency.minRevision());
      case BOUNDED -> "%s, %s ms".formatted(level, consistency.maxStalenessNanos() / 1_000_000);
      case LINEARIZABLE, EVENTUAL -> level;
    };
  }

  /// Describes an error for the lab's user. The original texts of errors are etcd's, and are meant
  /// for programs.
  private static String describe(RpcError error) {
    return switch (error.reason()) {
      case TIMED_OUT, TIMED_OUT_AT_LEADER_CHANGE, TIMED_OUT_DISCONNECTED -> "no answer in time";
      case NO_LEADER, NO_LEADER_IN_TIME -> "the node reaches no leader";
      case null, default -> error.text().replaceFirst("^(etcdserver|quorate): ", "");
    };
  }

  static Request<CreateGroupResponse> create(CreateGroupRequest.Builder group) {
    return new Request<>(
        "create the group " + group.getName(),
        "quorate.v1.Groups/Create",
        Rpc.Metadata.NONE,
        group.build(),
        CreateGroupResponse.parser(),
        _ -> "created");
  }

  static Request<SwitchGroupResponse> switchTo(String protocol) {
    return new Request<>(
        "switch to " + Vocabulary.of(protocol).title(),
        "quorate.v1.Groups/Switch",
        Rpc.Metadata.NONE,
        SwitchGroupRequest.newBuilder().setName(GroupEntry.DEFAULT).setProtocol(protocol).build(),
        SwitchGroupResponse.parser(),
        response ->
            "era %s runs %s"
                .formatted(response.getEra(), Vocabulary.of(response.getProtocol()).title()));
  }

  <R> void send(String client, int node, Request<R> request) {
    send(client, node, request, response -> {});
  }

  /// Sends a client's request to a node, and records it with its answer.
  ///
  /// @param then takes the response if the call succeeds
  <R> void send(String client, int node, Request<R> request, Consumer<R> then) {
    var call = new OpenCall<>(client, node, request, then);
    if (cluster.isUp(node)) {
      cluster.call(
          node,
          request.method,
          request.metadata,
          request.message,
          call,
          () -> call.end("connection lost, outcome unknown", false));
    } else {
      call.end("connection refused", false);
    }
  }

  private final class OpenCall<R> implements Rpc.Reply {
    private final int position = calls.size();
    private final String client;
    private final int node;
    private final Request<R> request;
    private final Consumer<R> then;

    OpenCall(String client, int node, Request<R> request, Consumer<R> then) {
      this.client = client;
      this.node = node;
      this.request = request;
      this.then = then;
      long at =
          recorder.tell(
              Kind.CLIENT,
              node,
              "%s %s: %s."
                  .formatted(
                      client.equals(USER) ? "You ask" : client + " asks",
                      Names.of(node),
                      request.text));
      waiting.add(request.method);
      calls.add(new Call(at, -1, client, node, request.text, "", false));
    }

    @Override
    public void complete(Bytes encoded) {
      R response;
      try {
        response = request.parser.parseFrom(encoded.asByteBuffer());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(
            "the response to %s is malformed".formatted(request.text), e);
      }
      if (request.metadata.group() == null) {
        if (response instanceof PutResponse put) {
          seenRevision = Math.max(seenRevision, put.getHeader().getRevision());
        } else if (response instanceof RangeResponse range) {
          seenRevision = Math.max(seenRevision, range.getHeader().getRevision());
        }
      }
      end(
          request.answer.apply(response),
          !(response instanceof TxnResponse txn) || txn.getSucceeded());
      // The callback runs as a later event, so that it does not run within the turn of the node.
      cluster.at(cluster.now(), () -> then.accept(response));
    }

    @Override
    public void fail(RpcError why) {
      end(describe(why), false);
    }

    void end(String answer, boolean isOk) {
      var open = calls.get(position);
      if (open.ends() == -1) {
        var sentence =
            isOk
                ? "%s answers “%s”: %s.".formatted(Names.of(node), request.text, answer)
                : "“%s” fails at %s: %s.".formatted(request.text, Names.of(node), answer);
        long at = recorder.tell(Kind.CLIENT, node, sentence);
        waiting.remove(request.method);
        calls.set(position, new Call(open.at(), at, client, node, request.text, answer, isOk));
      }
    }
  }
}
