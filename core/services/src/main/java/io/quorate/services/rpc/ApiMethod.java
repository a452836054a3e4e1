package io.quorate.services.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Policy;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The declaration of a method of the client API. The stages of a call, the audit log and the JSON
/// gateway know a method only through it.
///
/// A declaration begins with a descriptor, a scope, an effect and a right, and ends with a handler:
///
/// ```
/// ApiMethod.of(LockGrpc.getUnlockMethod(), Scope.GROUP, Effect.WRITES_DATA, call -> ...)
///     .at("lock/unlock")
///     .unary(LockService::unlock)
/// ```
///
/// @param <Q> the decoded request
public final class ApiMethod<Q> {
  /// Answers a call whose request is well-formed.
  public interface Handler<S, Q> {
    void handle(S service, Rpc.Metadata metadata, Q request, Rpc.Reply reply);
  }

  /// A [Handler] that also gets the request's encoded bytes, so that it can propose them without
  /// encoding the request again.
  public interface EncodedHandler<S, Q> {
    void handle(S service, Rpc.Metadata metadata, Q request, Bytes bytes, Rpc.Reply reply);
  }

  /// Opens a stream, which decodes its requests itself.
  public interface StreamHandler<S> {
    StreamRpc.Requests open(S service, Rpc.Metadata metadata, StreamRpc.Responses responses);
  }

  /// Finds the group whose replica a request needs; empty if there is none, or if it is unknown.
  public interface Needs<Q> {
    /// Returns the number of the group whose replica the request needs.
    ///
    /// @param numberOf finds a group by the name that the caller has for it
    OptionalInt of(Q request, Function<String, OptionalInt> numberOf);
  }

  private final MethodDescriptor<?, ?> descriptor;
  private final Reader<Q> reader;
  private final Scope scope;
  private final Effect effect;
  private final Right<? super Q> right;
  private Right.@Nullable ToOpen toOpen;
  private List<String> paths = List.of();
  private boolean heedsLeader = true;
  private boolean servesWhileFollowing;
  private Predicate<Rpc.Metadata> isAboutReplica = _ -> false;
  private boolean isTimed;
  private boolean limitsItself;
  private boolean servesUnderAnyLoad;
  private @Nullable ToLongFunction<Q> spareBytes;
  private @Nullable Predicate<Q> waits;
  private @Nullable Needs<Q> needs;
  private @Nullable BiFunction<Q, Policy, String> target;
  private @Nullable BiFunction<Q, GroupDirectory, List<String>> groups;

  private ApiMethod(
      MethodDescriptor<?, ?> descriptor,
      Reader<Q> reader,
      Scope scope,
      Effect effect,
      Right<? super Q> right) {
    this.effect = effect;
    this.descriptor = descriptor;
    this.reader = reader;
    this.scope = scope;
    this.right = right;
    this.servesUnderAnyLoad = scope == Scope.DIAGNOSTIC;
    this.servesWhileFollowing = scope != Scope.GROUP;
    this.isTimed = scope.isRouted() && isUnary();
  }

  /// Begins to declare a method whose requests are decoded by their generated protobuf class.
  public static <Q extends MessageLite> ApiMethod<Q> of(
      MethodDescriptor<Q, ?> descriptor, Scope scope, Effect effect, Right<? super Q> right) {
    var type = (MethodDescriptor.PrototypeMarshaller<Q>) descriptor.getRequestMarshaller();
    var parser = Objects.requireNonNull(type.getMessagePrototype()).getParserForType();
    Reader<Q> reader = bytes -> type.getMessageClass().cast(parser.parseFrom(bytes.asByteBuffer()));
    return of(descriptor, reader, scope, effect, right);
  }

  /// Begins to declare a method that decodes its requests with a reader of its own, such as one
  /// that copies no keys and values.
  public static <Q> ApiMethod<Q> of(
      MethodDescriptor<?, ?> descriptor,
      Reader<Q> reader,
      Scope scope,
      Effect effect,
      Right<? super Q> right) {
    return new ApiMethod<>(descriptor, reader, scope, effect, right);
  }

  /// Sets etcd's JSON paths, below `/v3/`. The paths of Quorate's own methods follow from their
  /// names.
  public ApiMethod<Q> at(String... etcdPaths) {
    paths = List.of(etcdPaths);
    return this;
  }

  /// Lets a call reach the handler even if its metadata require a leader (`hasleader`) and no
  /// leader is known. By default, such a call fails.
  public ApiMethod<Q> withoutLeader() {
    heedsLeader = false;
    return this;
  }

  /// Lets the method answer while its group follows a running etcd and refuses other clients. This
  /// is for the methods of operators.
  public ApiMethod<Q> whileFollowing() {
    servesWhileFollowing = true;
    return this;
  }

  /// Declares that the method concerns the replica on the node that is asked, so its calls are
  /// never forwarded.
  public ApiMethod<Q> aboutReplica() {
    isAboutReplica = _ -> true;
    return this;
  }

  /// Like [#aboutReplica], except for the calls of a tenant's user about the tenant's own group
  /// (its home group). These may be forwarded, because that user's clients expect to find the group
  /// on every node.
  public ApiMethod<Q> aboutReplicaUnlessAtHome() {
    isAboutReplica =
        metadata -> !GroupDirectory.meansHome(metadata.groupName(), metadata.caller().home());
    return this;
  }

  /// Sets the function that finds, from a request, the group whose replica the call needs. This is
  /// for methods whose group is not chosen by the call's metadata.
  public ApiMethod<Q> needsReplica(Needs<Q> ofRequest) {
    needs = ofRequest;
    return this;
  }

  /// Lets the stream continue while its caller's account has no memory left. This is for streams
  /// whose responses are small, or whose service asks for memory itself.
  public ApiMethod<Q> limitingItself() {
    limitsItself = true;
    return this;
  }

  /// Lets the calls of `root` pass without room and without a turn, as those for the status do.
  public ApiMethod<Q> underAnyLoad() {
    servesUnderAnyLoad = true;
    return this;
  }

  /// Lets a request of the stream wait until its caller's account has this much memory to spare.
  /// This is for requests after which the service holds more than before.
  public ApiMethod<Q> needingRoom(ToLongFunction<Q> bytes) {
    spareBytes = bytes;
    return this;
  }

  /// Declares that the method waits by design, so its calls never count as slow.
  public ApiMethod<Q> untimed() {
    isTimed = false;
    return this;
  }

  /// Declares which requests wait by design. As with [#untimed], their calls never count as slow.
  public ApiMethod<Q> untimedIf(Predicate<Q> waitsByDesign) {
    waits = waitsByDesign;
    return this;
  }

  /// Lets the method's calls be counted and logged as slow. This is for methods that are not timed
  /// by default: those that concern the whole cluster, and streams whose service times each
  /// request.
  public ApiMethod<Q> timed() {
    isTimed = true;
    return this;
  }

  /// Sets the users and roles that the audit log names for a request.
  public ApiMethod<Q> auditTarget(BiFunction<Q, Policy, String> ofRequest) {
    target = ofRequest;
    return this;
  }

  /// Sets the groups that the audit log names for a request, in place of the group of the scope.
  public ApiMethod<Q> auditGroups(BiFunction<Q, GroupDirectory, List<String>> ofRequest) {
    groups = ofRequest;
    return this;
  }

  public <S> MethodTable.Row<S> unary(Handler<S, Q> handler) {
    return unaryWithBytes((service, metadata, request, _, reply) ->
        handler.handle(service, metadata, request, reply));
  }

  public <S> MethodTable.Row<S> unaryWithBytes(EncodedHandler<S, Q> handler) {
    requireUnary(true);
    return new MethodTable.Row<>(
        this, (service, rpcs) -> rpcs.unary().put(name(), bind(handler, service)));
  }

  public <S> MethodTable.Row<S> stream(Right.ToOpen rightToOpen, StreamHandler<S> handler) {
    requireUnary(false);
    toOpen = rightToOpen;
    return new MethodTable.Row<>(
        this,
        (service, rpcs) ->
            rpcs.streams()
                .put(name(), (metadata, responses) -> handler.open(service, metadata, responses)));
  }

  private void requireUnary(boolean isUnary) {
    if (isUnary != isUnary()) {
      throw new IllegalArgumentException("the handler of %s has the wrong kind".formatted(name()));
    }
  }

  private <S> Rpc bind(EncodedHandler<S, Q> handler, S service) {
    return (metadata, bytes, reply) -> {
      var request = decoded(bytes);
      if (request == null) {
        reply.fail(Failure.MALFORMED_REQUEST);
      } else {
        handler.handle(service, metadata, request, bytes, reply);
      }
    };
  }

  /// Decodes a request of this method. Returns null if the request is malformed.
  private @Nullable Q decoded(Bytes request) {
    try {
      return reader.read(request);
    } catch (MalformedException | InvalidProtocolBufferException e) {
      return null;
    }
  }

  public MethodDescriptor<?, ?> descriptor() {
    return descriptor;
  }

  /// The full name of the method, such as `etcdserverpb.KV/Put`.
  public String name() {
    return descriptor.getFullMethodName();
  }

  public boolean isUnary() {
    return descriptor.getType() == MethodDescriptor.MethodType.UNARY;
  }

  /// Whether a call with `hasleader` is refused while no leader is known. A stream is ended by its
  /// service instead.
  public boolean heedsLeader() {
    return heedsLeader && isUnary();
  }

  /// See [#underAnyLoad].
  public boolean servesUnderAnyLoad() {
    return servesUnderAnyLoad;
  }

  /// See [#needingRoom].
  public long spareBytes(Bytes bytes) {
    if (spareBytes == null) {
      return 0;
    }
    var request = decoded(bytes);
    return request == null ? 0 : spareBytes.applyAsLong(request);
  }

  public Scope scope() {
    return scope;
  }

  /// Whether the method answers while its group follows a running etcd. See [#whileFollowing].
  public boolean servesWhileFollowing() {
    return servesWhileFollowing;
  }

  /// The JSON paths that etcd has for the method. See [#at].
  public List<String> paths() {
    return paths;
  }

  /// Whether a call may be forwarded to another node: it needs a replica, and any replica will do.
  public boolean mayBeForwarded(Rpc.Metadata metadata) {
    return scope.isRouted() ? !isAboutReplica.test(metadata) : needs != null;
  }

  /// Returns the number of the group whose replica a call needs; empty if it needs none, or if the
  /// group is unknown. See [Needs].
  public OptionalInt neededGroup(
      Rpc.Metadata metadata, Bytes bytes, Function<String, OptionalInt> numberOf) {
    if (scope.isRouted()) {
      return numberOf.apply(metadata.groupName());
    } else if (needs == null) {
      return OptionalInt.empty();
    }
    var request = decoded(bytes);
    return request == null ? OptionalInt.empty() : needs.of(request, numberOf);
  }

  /// Whether calls may count as [slow][SlowCalls]. By default, the unary calls of a group do. Most
  /// methods of the cluster wait for other nodes, or hash passwords.
  public boolean isTimed() {
    return isTimed;
  }

  public Effect effect() {
    return effect;
  }

  /// Whether the stream may continue while its caller's account has no memory left. See
  /// [#limitingItself].
  public boolean limitsItself() {
    return limitsItself;
  }

  /// Whether a request waits by design, so that its call does not count as slow. See [#untimedIf].
  public boolean waitsByDesign(Bytes bytes) {
    if (waits == null) {
      return false;
    }
    var request = decoded(bytes);
    return request != null && waits.test(request);
  }

  /// Whether a request changes nothing.
  ///
  /// @param demand gives the keys of the request, and is asked only for a transaction
  public boolean onlyReads(Supplier<Demand> demand) {
    return effect.isRead()
        || (effect == Effect.TRANSACTS
            && demand.get().uses().stream().allMatch(use -> use.written().isEmpty()));
  }

  /// Whether all requests of this method need an authenticated user.
  public boolean needsUser() {
    return !right.equals(Right.OPEN);
  }

  /// The rights that a request needs.
  public Demand demand(Rpc.Metadata metadata, Bytes request, int maxTxnOps) {
    try {
      return right.of(new Right.Call<>(metadata, request, reader, maxTxnOps));
    } catch (MalformedException | InvalidProtocolBufferException e) {
      return Demand.invalid(Failure.MALFORMED_REQUEST);
    }
  }

  /// The rights that a stream needs before its first request.
  public Demand demandToOpen(Rpc.Metadata metadata) {
    return Objects.requireNonNull(toOpen, "the method is unary").of(metadata);
  }

  /// The error for a denied call. For etcd's locks and elections it has no status code of its own,
  /// as in etcd (etcd-L3).
  public RpcError errorOf(Failure denial) {
    boolean hasCode = !name().startsWith("v3");
    return hasCode ? RpcError.of(denial) : RpcError.of(denial).withoutCode();
  }

  /// The users and roles that a call concerns; empty if there are none.
  public String targetOf(Bytes bytes, Policy policy) {
    if (target == null) {
      return "";
    }
    var request = decoded(bytes);
    return request == null ? "" : target.apply(request, policy);
  }

  /// Whether the requests name their groups: see [#auditGroups].
  public boolean namesGroups() {
    return groups != null;
  }

  /// The names of the groups that a call concerns. The list has at least one name, which is the
  /// empty string if the request should name a group, but does not.
  public List<String> groupsOf(Rpc.Metadata metadata, Bytes bytes, GroupDirectory directory) {
    if (groups == null) {
      return List.of(scope == Scope.CLUSTER ? GroupEntry.DEFAULT : metadata.groupName());
    }
    var request = decoded(bytes);
    var named = request == null ? List.<String>of() : groups.apply(request, directory);
    return named.isEmpty() ? List.of("") : named;
  }
}
