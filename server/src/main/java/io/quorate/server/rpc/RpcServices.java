package io.quorate.server.rpc;

import static java.util.Objects.requireNonNull;

import io.grpc.DecompressorRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.quorate.api.KVGrpc;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallsGrpc;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Prices;
import io.quorate.server.pacing.ArrivingMessages;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.Entry;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.zookeeper.TreeService;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Exposes the node's calls as gRPC services. Messages stay byte strings: there are no generated
/// stubs. The JSON gateway calls the same handlers, so both share counters and limits.
///
/// gRPC answers UNIMPLEMENTED for methods that the node does not provide.
public final class RpcServices {
  /// A marshaller that leaves requests unparsed. Calls parse them themselves, because gRPC turns a
  /// marshaller's error into UNKNOWN.
  private static final MethodDescriptor.Marshaller<InputStream> UNREAD =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
          return message;
        }

        @Override
        public InputStream parse(InputStream message) {
          return message;
        }
      };

  /// The methods that a multiplexed stream can carry, keyed by the number of the field of
  /// `CallRequest` that holds the method's request.
  private static final Map<Integer, MethodDescriptor<?, ?>> MULTIPLEXED =
      Map.of(
          CallRequest.PUT_FIELD_NUMBER, KVGrpc.getPutMethod(),
          CallRequest.RANGE_FIELD_NUMBER, KVGrpc.getRangeMethod());

  private final RpcMethods rpcs;
  private final Executor node;
  private final ClientLoops loops;
  private final RpcCounters counters;
  private final AccountTree accounts;
  private Entry entry = Entry.OPEN;
  private final boolean certificatesNameUsers;
  private final OpenCalls open = new OpenCalls();
  private final Map<String, RpcCounters.Method> counterOf = new HashMap<>();
  private final LargeResponses largeResponses = new LargeResponses();
  private final List<ServerServiceDefinition> services = new ArrayList<>();
  private final Map<String, ServerMethodDefinition<InputStream, Response>> methods =
      new HashMap<>();

  /// Defines the gRPC services for the node's methods.
  ///
  /// @param node runs the handlers; a stopped node runs none and never answers
  /// @param certificatesNameUsers whether the node gets the CN of a verified certificate
  public RpcServices(
      RpcMethods rpcs,
      RpcCounters counters,
      Executor node,
      ClientLoops loops,
      AccountTree accounts,
      boolean certificatesNameUsers) {
    this.certificatesNameUsers = certificatesNameUsers;
    this.rpcs = rpcs;
    this.node = node;
    this.loops = loops;
    this.counters = counters;
    this.accounts = accounts;
    EtcdServices.SERVICES.forEach(service -> define(service));
  }

  /// The node's methods by full name, such as `etcdserverpb.KV/Put`.
  public Map<String, ServerMethodDefinition<InputStream, Response>> methods() {
    return Map.copyOf(methods);
  }

  /// Returns the definition of a method that gRPC and the JSON gateway do not expose. The result is
  /// empty if the node is out of service.
  public Optional<ServerMethodDefinition<InputStream, Response>> unlisted(
      MethodDescriptor<?, ?> method) {
    return rpcs.offers(method.getFullMethodName())
        ? Optional.of(ServerMethodDefinition.create(raw(method), handler(method)))
        : Optional.empty();
  }

  /// Sets the entry through which a multiplexed stream is opened. Called before the first call.
  public void enterBy(Entry ofNode) {
    entry = ofNode;
  }

  OpenCalls open() {
    return open;
  }

  /// Registers the services and their helpers with a gRPC server.
  ///
  /// @param maxStreams the limit for the open calls of a connection
  void addTo(ServerBuilder<?> server, long maxStreams) {
    server.addServices(services);
    if (maxStreams > WriteLimits.MAX_MULTIPLEXED_CALLS) {
      // Multiplexing is offered only if the limit of open calls per connection is above that of a
      // multiplexed stream, because one stream must not evade the limit.
      server.addService(multiplexing());
    }
    server.addStreamTracerFactory(ArrivingMessages.TRACERS);
    server.addStreamTracerFactory(new GrpcTimeout());
    server.addTransportFilter(CallOrigin.filter(certificatesNameUsers));
    server.decompressorRegistry(
        DecompressorRegistry.getDefaultInstance().with(new LazyGzip(), true));
  }

  /// Adds a service if the node has at least one of its methods.
  private void define(ServiceDescriptor service) {
    var offered =
        service.getMethods().stream()
            .filter(method -> rpcs.offers(method.getFullMethodName()))
            .toList();
    if (offered.isEmpty()) {
      return;
    }
    var descriptor =
        ServiceDescriptor.newBuilder(service.getName())
            .setSchemaDescriptor(service.getSchemaDescriptor());
    var definitions = new ArrayList<ServerMethodDefinition<InputStream, Response>>();
    for (var method : offered) {
      var defined = ServerMethodDefinition.create(raw(method), handler(method));
      descriptor.addMethod(defined.getMethodDescriptor());
      boolean isUnary = rpcs.unary().containsKey(method.getFullMethodName());
      definitions.add(isUnary ? largeResponses.around(defined) : defined);
      methods.put(method.getFullMethodName(), defined);
    }
    var definition = ServerServiceDefinition.builder(descriptor.build());
    definitions.forEach(definition::addMethod);
    services.add(definition.build());
  }

  private ServerServiceDefinition multiplexing() {
    var method = raw(CallsGrpc.getMultiplexMethod());
    var descriptor =
        ServiceDescriptor.newBuilder(CallsGrpc.SERVICE_NAME)
            .setSchemaDescriptor(CallsGrpc.getServiceDescriptor().getSchemaDescriptor())
            .addMethod(method);
    return ServerServiceDefinition.builder(descriptor.build())
        .addMethod(method, onNodeLoop(true, this::startMultiplexed))
        .build();
  }

  private MultiplexedCalls startMultiplexed(
      ServerCall<InputStream, Response> stream, CallHead head, Arrival arrival) {
    var calls =
        new MultiplexedCalls(
            stream,
            end -> head.open(accounts, Prices.STREAM_BYTES, end),
            (request, call) -> startInner(head, request, call));
    arrival.refusal = why -> calls.end(Statuses.of(why));
    node.execute(() -> calls.open(entry, head));
    return calls;
  }

  private @Nullable UnaryCall startInner(
      CallHead ofStream, MultiplexRequest request, ServerCall<InputStream, Response> call) {
    var method = MULTIPLEXED.get(request.field());
    var rpc = method == null ? null : rpcs.unary().get(method.getFullMethodName());
    return method == null || rpc == null
        ? null
        : startUnary(
            rpc,
            requireNonNull(counterOf.get(method.getFullMethodName())),
            call,
            ofStream.ofInner(request.metadata()),
            () -> false);
  }

  /// Declares each method as one that streams its requests. Otherwise gRPC keeps a complete request
  /// in direct memory until the client ends its side, and resets a call with a second request.
  private static MethodDescriptor<InputStream, Response> raw(MethodDescriptor<?, ?> method) {
    return method.toBuilder(UNREAD, Response.MARSHALLER)
        .setType(
            method.getType().serverSendsOneMessage()
                ? MethodDescriptor.MethodType.CLIENT_STREAMING
                : MethodDescriptor.MethodType.BIDI_STREAMING)
        .build();
  }

  private ServerCallHandler<InputStream, Response> handler(MethodDescriptor<?, ?> method) {
    var counter = counters.of(method);
    counterOf.put(method.getFullMethodName(), counter);
    var unary = rpcs.unary().get(method.getFullMethodName());
    if (unary != null) {
      return onNodeLoop(
          false,
          (call, head, arrival) -> {
            var started = startUnary(unary, counter, call, head, arrival.request::isRefused);
            arrival.refusal = started::fail;
            return started;
          });
    }
    var stream = rpcs.streams().get(method.getFullMethodName());
    if (stream == null) {
      throw new IllegalArgumentException("no handler for " + method.getFullMethodName());
    }
    return onNodeLoop(
        !counter.takesOneRequest(),
        (call, head, arrival) -> {
          var started = startStream(stream, counter, call, head);
          arrival.refusal = started::end;
          return started;
        });
  }

  private interface Starter {
    ServerCall.Listener<InputStream> start(
        ServerCall<InputStream, Response> call, CallHead head, Arrival arrival);
  }

  /// Counts the memory of a call's requests while they are still arriving.
  private final class Arrival {
    final ArrivingRequest request;

    /// The action that ends the call if its request is refused. The node loop sets this field when
    /// the call starts, which is before any refusal reaches that loop.
    Consumer<RpcError> refusal = _ -> {};

    Arrival(ServerCall<?, ?> call, CallHead head, boolean takesManyRequests) {
      request =
          new ArrivingRequest(
              head.caller().connection(), why -> loops.onNode(() -> refusal.accept(why)));
      if (head.metadata().hasValue()) {
        request.identifyBy(head.metadata().getValue());
      }
      var messages = call.getAttributes().get(FirstBytes.MESSAGES);
      if (messages != null) {
        request.controlBy(messages.follow(request, takesManyRequests));
      }
    }
  }

  private ServerCallHandler<InputStream, Response> onNodeLoop(
      boolean takesManyRequests, Starter starter) {
    return (call, headers) -> {
      var head = CallHead.of(call, headers);
      var arrival = new Arrival(call, head, takesManyRequests);
      var link = loops.current();
      return link == null
          ? starter.start(call, head, arrival)
          : new CrossingCall(link, call, () -> head.open(accounts, 0, () -> {}))
              .start(crossed -> starter.start(crossed, head, arrival));
    };
  }

  private UnaryCall startUnary(
      Rpc rpc,
      RpcCounters.Method counter,
      ServerCall<InputStream, Response> call,
      CallHead head,
      BooleanSupplier isRefused) {
    var unaryCall =
        new UnaryCall(
            call,
            head,
            counter,
            node,
            open,
            end -> head.open(accounts, Prices.CALL_BYTES, end),
            isRefused,
            (request, reply) -> {
              var metadata = open.refuses(reply) ? null : head.metadataOr(reply);
              if (metadata != null) {
                node.execute(() -> rpc.call(metadata, request, reply));
              }
            });
    onStarted(counter, head);
    call.request(2); // Two messages are requested, so that a second one is noticed and refused.
    return unaryCall;
  }

  private StreamCall startStream(
      StreamRpc rpc,
      RpcCounters.Method counter,
      ServerCall<InputStream, Response> call,
      CallHead head) {
    var streamCall =
        new StreamCall(
            call,
            head,
            counter,
            node,
            loops.node(),
            open,
            end -> head.open(accounts, Prices.STREAM_BYTES, end));
    onStarted(counter, head);
    var metadata = head.metadataOr(streamCall);
    if (metadata == null) {
      return streamCall;
    }
    boolean isTree = counter.service().equals(TreeService.CONNECT.getServiceName());
    return streamCall.open(
        rpc, metadata, isTree ? counters.tree(metadata.groupName()).open() : StreamCall.Tap.NONE);
  }

  private void onStarted(RpcCounters.Method counter, CallHead head) {
    counter.countStarted();
    counters.countClient(counter.isUnary(), head.clientVersion());
  }

  /// Whether `--client-cert-auth` is set.
  public boolean certificatesNameUsers() {
    return certificatesNameUsers;
  }
}
