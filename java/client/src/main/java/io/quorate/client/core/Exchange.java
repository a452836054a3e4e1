package io.quorate.client.core;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.connection.Headers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One gRPC call to one node. It applies the namespace, and passes each response to the
/// [GroupState]. Responses are read one at a time, so a slow reader slows the node down.
public final class Exchange<Q, A> implements Transport.Receiver<A> {
  static final CallError ENDED =
      CallError.of(Status.UNAVAILABLE.withDescription("the node ended the stream"));

  private final GroupState group;
  private final @Nullable Namespace namespace;
  private final Login login;
  private final Login.Pass pass;
  private final int endpoint;
  private final Endpoint node;
  private final Link link;
  private final Loop loop;
  private final boolean isRepeatable;
  private final boolean isUnary;
  private final boolean isAboutGroup;
  private final Instants sent;
  private final Transport.Sender<Q> sender;

  private Promise<Optional<A>> next = Promise.of(Optional.empty());
  private Optional<A> unaryResponse = Optional.empty();
  private Function<String, @Nullable String> metadata = key -> null;
  private @Nullable Status status;
  private boolean isOutdated;
  private boolean isForwarded;
  private boolean isUnanswered = true;
  private boolean wasOnDeadConnection;

  /// The size of the first request if it is large, and otherwise 0.
  private int largeBytes;

  /// The last time at which the large request was seen waiting in this process.
  private long leftAt;

  private long progressAt = -Loop.FOREVER;

  /// Opens a call.
  ///
  /// @param isRepeatable whether the request may be sent again if its connection dies
  Exchange(
      Task task,
      int endpoint,
      Link link,
      boolean isRepeatable,
      MethodDescriptor<Q, A> method,
      Map<String, String> requestMetadata,
      Login.Pass pass) {
    this.login = task.core().login();
    this.pass = pass;
    this.link = link;
    this.loop = task.core().loop();
    this.isRepeatable = isRepeatable;
    this.group = task.group();
    this.namespace = task.view().namespace();
    this.endpoint = endpoint;
    this.node = task.core().endpoints().get(endpoint);
    this.isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
    this.isAboutGroup = !AdminSessions.isOwn(method);
    this.sent = Instants.now(loop);
    this.sender = link.connection().open(method, withToken(requestMetadata, pass.token()), this);
  }

  private static Map<String, String> withToken(Map<String, String> metadata, String token) {
    if (token.isEmpty()) {
      return metadata;
    }
    var all = new LinkedHashMap<>(metadata);
    all.put(Headers.TOKEN, token);
    return all;
  }

  /// Whether a new login may cure this failure of the call. If so, the next attempt logs in.
  boolean recoversByLogin(CallError why) {
    return login.recovers(pass, why);
  }

  int endpoint() {
    return endpoint;
  }

  /// Returns the time at which this gRPC call was opened, which is before the node received its
  /// first request.
  Instants sent() {
    return sent;
  }

  /// Whether the node's response metadata contain the given key. This is known only after the call
  /// has ended.
  boolean has(String key) {
    return metadata.apply(key) != null;
  }

  /// Whether the node's response comes from an earlier group of the same name, which the client
  /// knows to be deleted.
  boolean isOutdated() {
    return isOutdated;
  }

  /// Whether the node has forwarded the call because it has no replica of the group. Its response
  /// then lists the URLs of the replicas.
  boolean isForwarded() {
    return isForwarded;
  }

  void send(Q request) {
    if (status == null) {
      var whole = namespace == null ? request : namespace.addTo(request);
      sender.send(whole);
      if (isUnanswered
          && whole instanceof MessageLite message
          && message.getSerializedSize() > Transport.LARGE_BYTES) {
        largeBytes = message.getSerializedSize();
        leftAt = loop.nanos();
      }
      link.onSent(this);
    }
  }

  boolean isUnanswered() {
    return isUnanswered;
  }

  int unansweredLargeBytes() {
    return isUnanswered ? largeBytes : 0;
  }

  /// The time until which the request may still be leaving, or at which a part of its answer last
  /// arrived. A request that waits in this process counts as leaving for as long as its connection
  /// shows signs of life.
  ///
  /// @param mostBacklog the longest time to allow for bytes in buffers that the client cannot see
  long movesUntil(long mostBacklog) {
    if (largeBytes == 0) {
      return progressAt;
    } else if (sender.isSending()) {
      leftAt = Math.max(leftAt, link.heardAt());
    }
    return Math.max(progressAt, leftAt + Math.min(link.backlog(), mostBacklog));
  }

  /// Ends the call because its connection is dead. A request that must not be repeated keeps
  /// waiting, because nothing else can give it an answer.
  void onDeadConnection() {
    if (status == null && (isRepeatable || !isUnanswered)) {
      cancel();
      wasOnDeadConnection = true;
      var end =
          Status.UNAVAILABLE.withDescription(
              "lost the connection to %s: it has fallen silent".formatted(node.address()));
      status = end;
      reportEnd(end);
    }
  }

  boolean wasOnDeadConnection() {
    return wasOnDeadConnection;
  }

  void halfClose() {
    sender.halfClose();
  }

  /// Returns the next response; empty if the node has ended the call without an error.
  Promise<Optional<A>> next() {
    next = new Promise<>();
    if (status == null) {
      sender.requestNext();
    } else {
      reportEnd(status);
    }
    return next;
  }

  /// Returns the next response within the deadline of a task. The call must be one that changes
  /// nothing.
  public Promise<Optional<A>> next(Task task) {
    Promise<Optional<A>> result = task.promise(node::late);
    next().handle(result::complete, why -> result.fail(why.with(CallError.Effect.NONE)));
    return result;
  }

  /// Ends the call. No further response or failure is reported.
  public void cancel() {
    if (status == null) {
      status = Status.CANCELLED;
      link.onEnd(this);
      sender.cancel();
    }
  }

  private void onHeard() {
    node.onHeard();
    link.onHeard();
  }

  @Override
  public void onProgress() {
    onHeard();
    progressAt = loop.nanos();
  }

  @Override
  public void onResponse(A response) {
    onHeard();
    isUnanswered = false;
    var header = isAboutGroup ? GroupState.header(response) : null;
    if (status == null && header != null) {
      isOutdated = !group.observe(header);
      if (header.getReplicaUrlsCount() > 0) {
        isForwarded = true;
        group.route().onForwarded(endpoint, header.getReplicaUrlsList());
      }
    }
    if (status == null) {
      // The status is checked again, because the response's header may have shown that the group's
      // data were replaced, which ends this call.
      var shown = Optional.of(namespace == null ? response : namespace.removeFrom(response));
      if (isUnary) {
        unaryResponse = shown; // kept until the response's metadata have arrived
      } else {
        next.complete(shown);
      }
    }
  }

  @Override
  public void onClose(Status end, Function<String, @Nullable String> responseMetadata) {
    if (status == null) {
      onHeard();
      link.onEnd(this);
      status = end;
      metadata = responseMetadata;
      reportEnd(end);
    }
  }

  private void reportEnd(Status end) {
    if (end.isOk()) {
      next.complete(unaryResponse);
    } else {
      next.fail(CallError.of(end, metadata.apply(Headers.ERROR)));
    }
  }
}
