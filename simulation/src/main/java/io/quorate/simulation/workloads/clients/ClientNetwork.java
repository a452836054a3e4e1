package io.quorate.simulation.workloads.clients;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Transport;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connections of a [SimulatedClient]. Like TCP, each delivers in order or breaks. A silent
/// link holds messages back, so a request may arrive long after its client has given up. A
/// connection may also die without an error, and the link may be narrow.
public final class ClientNetwork implements Transport {
  private static final long LATENCY = 200_000;

  /// The size of the parts in which a response arrives, as in HTTP/2.
  private static final int FRAME_BYTES = 16 << 10;

  /// The bytes that the client's kernel takes before they leave.
  private static final int SEND_BUFFER_BYTES = 128 << 10;

  public static final Status BROKEN = Status.UNAVAILABLE.withDescription("lost the connection");

  /// Observes the messages that the client sends and receives.
  public interface Tap {
    default void onRequest(Object request, Rpc.Metadata metadata) {}

    /// Called when a response arrives for the client.
    ///
    /// @param sent the true time at which the call began
    /// @param delivery passes the response to the client
    default void onResponse(Object response, long sent, Runnable delivery) {
      delivery.run();
    }

    /// Called just before a call ends at the client. The client handles the response of a unary
    /// call only at this point, so responses of other calls may have arrived in between.
    default void beforeClose(Object lastResponse) {}

    /// Called when a call ends. Returns the status that the client gets, which may replace the real
    /// one.
    default Status onClose(Rpc.Metadata metadata, Status status) {
      return status;
    }
  }

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final Consumer<Runnable> onClient;
  private final Set<Socket> sockets = new LinkedHashSet<>();

  /// For each host, by its id, the time until which requests to it are held back because its link
  /// is silent.
  private final Map<Long, Long> requestsHeld = new TreeMap<>();

  /// For each host, by its id, the time until which its responses are held back because its link is
  /// silent.
  private final Map<Long, Long> responsesHeld = new TreeMap<>();

  /// The round-trip time from the client to each distant host, by the id of the host.
  private final Map<Long, Long> roundTrips = new TreeMap<>();

  /// The bytes per second that the client's link carries in each direction while it is narrow.
  private long rate;

  /// The times until which the narrow link is busy with earlier bytes, in each direction.
  private long uplinkFreeAt;

  private long downlinkFreeAt;
  private long narrowUntil;
  private Tap tap = new Tap() {};
  private boolean hidesOwnServices;
  private boolean isForbidden;
  private long lastArrival;

  /// Creates the network of one client.
  ///
  /// @param onClient runs an event in the client's process
  ClientNetwork(World world, Caller caller, Draw draw, Consumer<Runnable> onClient) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.onClient = onClient;
  }

  public void tap(Tap observer) {
    tap = observer;
  }

  /// Puts a host at a distance from this client.
  public void apart(SimulatedHost host, long roundTrip) {
    roundTrips.put(host.id(), roundTrip);
  }

  /// Makes the nodes offer only etcd's services to this client, as if they were etcd servers.
  public void imitateEtcd() {
    hidesOwnServices = true;
  }

  /// Makes the link to a host hold its messages back for the given time.
  ///
  /// @param way the direction that is silent, as seen from the node
  public void silence(SimulatedHost host, Fault.Way way, long nanos) {
    if (way != Fault.Way.OUT) {
      requestsHeld.merge(host.id(), now() + nanos, Math::max);
    }
    if (way != Fault.Way.IN) {
      responsesHeld.merge(host.id(), now() + nanos, Math::max);
    }
  }

  public void cutOff(long nanos) {
    world.hosts().forEach(host -> silence(host, Fault.Way.BOTH, nanos));
  }

  /// Breaks all connections. Requests that are under way still arrive.
  public void reset() {
    List.copyOf(sockets).forEach(Socket::onBreak);
  }

  /// Lets all open connections die without an error, as when a gateway loses its state. New
  /// connections work.
  public void forgetConnections() {
    sockets.forEach(socket -> socket.isForgotten |= socket.isReady);
  }

  /// Makes all connections share a narrow link for the given time.
  public void narrow(long bytesPerSecond, long nanos) {
    rate = bytesPerSecond;
    narrowUntil = now() + nanos;
  }

  private long transferTime(long bytes) {
    return now() < narrowUntil ? bytes * Loop.SECOND / rate : 0;
  }

  /// Injects one random fault of the connections, which lasts at most `most` nanoseconds.
  public void disturb(long most) {
    if (draw.chance(0.2)) {
      reset();
    } else if (draw.chance(0.2)) {
      cutOff(draw.below(most));
    } else if (draw.chance(0.1)) {
      forgetConnections();
    } else if (draw.chance(0.1)) {
      narrow((long) draw.magnitude(20_000, 1_000_000), draw.below(most));
    } else {
      silence(draw.pick(world.hosts()), draw.pick(List.of(Fault.Way.values())), draw.below(most));
    }
  }

  /// Whether a request of this client is still on its way, or arrived less than a second ago and so
  /// may still take effect.
  public boolean hasLateRequest() {
    return now() < lastArrival + Loop.SECOND;
  }

  void forbidUse() {
    isForbidden = true;
  }

  int openConnections() {
    return sockets.size();
  }

  private long now() {
    return world.timeline().now();
  }

  @Override
  public Connection connect(String address, Runnable onReady, Consumer<CallError> onFailure) {
    var host =
        world.hosts().stream()
            .filter(each -> each.toString().equals(address))
            .findFirst()
            .orElseThrow();
    var socket = new Socket(host, onFailure);
    sockets.add(socket);
    socket.shakeHands(onReady);
    return socket;
  }

  private final class Socket implements Connection {
    private final SimulatedHost host;
    private final Consumer<CallError> onRefusal;
    private final Set<OpenCall<?, ?>> calls = new LinkedHashSet<>();
    private final Deque<Runnable> unread = new ArrayDeque<>();
    private @Nullable Node<Outcome> node;
    private long lastRequest;
    private long lastResponse;
    private boolean isReady;
    private boolean isClosed;
    private boolean isBroken;
    private boolean isForgotten;

    Socket(SimulatedHost host, Consumer<CallError> onRefusal) {
      this.host = host;
      this.onRefusal = onRefusal;
    }

    void shakeHands(Runnable onReady) {
      check(!isForbidden, "K7", "a closed client connects");
      toHost(() -> {
        var running = host.node();
        if (running == null || running.isAwaitingAdmission()) {
          toClient(this::onBreak);
          return;
        }
        node = running;
        host.whenCrashed(() -> toClient(this::onBreak));
        host.onLoop(() ->
            toClient(() -> {
              isReady = true;
              onReady.run();
            }));
      });
    }

    private long latency() {
      return draw.delay(LATENCY) + roundTrips.getOrDefault(host.id(), 0L) / 2;
    }

    private void toHost(Runnable event) {
      if (isForgotten) {
        return;
      }
      long start = Math.max(now(), requestsHeld.getOrDefault(host.id(), 0L));
      lastRequest = Math.max(lastRequest, start + latency());
      lastArrival = Math.max(lastArrival, lastRequest);
      world.timeline().at(lastRequest, event);
    }

    void toNode(Runnable event) {
      toHost(() -> {
        if (Objects.equals(node, host.node())) {
          unread.addLast(event);
          host.onLoop(() -> unread.removeFirst().run());
        }
      });
    }

    void toClient(Runnable event) {
      long start = Math.max(host.trueTime(), responsesHeld.getOrDefault(host.id(), 0L));
      lastResponse = Math.max(lastResponse, start + latency());
      world
          .timeline()
          .at(
              lastResponse,
              () ->
                  onClient.accept(() -> {
                    if (!isBroken && !isForgotten) {
                      event.run();
                    }
                  }));
    }

    /// Queues the bytes of a request on the narrow link, and returns when the last one has left.
    long upload(long bytes) {
      uplinkFreeAt = Math.max(uplinkFreeAt, now()) + transferTime(bytes);
      lastRequest = Math.max(lastRequest, uplinkFreeAt);
      return uplinkFreeAt;
    }

    /// Queues the bytes of a response on the narrow link, and reports each frame as it arrives.
    void download(long bytes, Runnable onProgress) {
      for (long done = 0; done < bytes && transferTime(bytes) > 0; done += FRAME_BYTES) {
        toClient(onProgress);
        downlinkFreeAt =
            Math.max(downlinkFreeAt, host.trueTime())
                + transferTime(Math.min(FRAME_BYTES, bytes - done));
        lastResponse = Math.max(lastResponse, downlinkFreeAt);
      }
    }

    @Override
    public Runnable ping(Runnable onAnswer) {
      check(!isForbidden, "K7", "a closed client pings");
      var answer = new Promise<Done>();
      answer.handle(_ -> onAnswer.run(), _ -> {});
      toNode(() -> toClient(() -> answer.complete(Done.DONE)));
      return () -> answer.fail(CallError.INTERRUPTED);
    }

    void onBreak() {
      isBroken = true;
      sockets.remove(this);
      for (var call : List.copyOf(calls)) {
        call.cancel();
        soon(() -> call.receiver.onClose(BROKEN, key -> null));
      }
      if (!isReady) {
        soon(() ->
            onRefusal.accept(
                CallError.unavailable(
                    Status.UNAVAILABLE.withDescription("cannot connect to " + host),
                    Failure.UNREACHABLE)));
      }
    }

    @Override
    public boolean isReady() {
      return isReady && !isBroken;
    }

    @Override
    public <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
      check(!isForbidden, "K7", "a closed client calls %s", method.getFullMethodName());
      var call = new OpenCall<>(this, method, Rpc.Metadata.parse(metadata::get), receiver);
      calls.add(call);
      return call;
    }

    @Override
    public void close() {
      isClosed = true;
      if (calls.stream().noneMatch(OpenCall::isAwaited)) {
        sockets.remove(this);
      }
    }

    void remove(OpenCall<?, ?> call) {
      calls.remove(call);
      if (isClosed) {
        close();
      }
    }
  }

  private void soon(Runnable event) {
    world.timeline().in(0, () -> onClient.accept(event));
  }

  /// The client's end of a call.
  private final class OpenCall<Q, A> implements Sender<Q> {
    private final Socket socket;
    private final MethodDescriptor<Q, A> method;
    private final Rpc.Metadata metadata;
    private final Receiver<A> receiver;
    private final ServedCall served;
    private final long sent = now();
    private final Deque<Bytes> responses = new ArrayDeque<>();
    private @Nullable Status end;
    private @Nullable A lastResponse;
    private int allowed;
    private boolean isOver;

    /// When the rest of the request fits into the kernel's buffer.
    private long bufferedAt;

    OpenCall(
        Socket socket, MethodDescriptor<Q, A> method, Rpc.Metadata metadata, Receiver<A> receiver) {
      this.socket = socket;
      this.method = method;
      this.metadata = metadata;
      this.receiver = receiver;
      this.served =
          new ServedCall(
              method.getFullMethodName(),
              caller.stamp().apply(metadata),
              response -> {
                socket.download(response.length(), this::onProgress);
                arrive(() -> responses.addLast(response));
              },
              status -> arrive(() -> end = status));
    }

    private void onProgress() {
      if (!isOver) {
        receiver.onProgress();
      }
    }

    @Override
    public boolean isSending() {
      return now() < bufferedAt;
    }

    boolean isAwaited() {
      return allowed > 0;
    }

    private void arrive(Runnable event) {
      socket.toClient(() -> {
        event.run();
        deliver();
      });
    }

    private void deliver() {
      if (!isOver && allowed > 0 && !responses.isEmpty()) {
        allowed--;
        var response =
            method.parseResponse(new ByteArrayInputStream(responses.removeFirst().toArray()));
        lastResponse = response;
        tap.onResponse(response, sent, () -> receiver.onResponse(response));
      }
      var status = end;
      if (!isOver && responses.isEmpty() && status != null) {
        isOver = true;
        socket.remove(this);
        world
            .trace()
            .line(() ->
                "%s at %s ends: %s".formatted(method.getFullMethodName(), socket.host, status));
        if (lastResponse != null) {
          tap.beforeClose(lastResponse);
        }
        receiver.onClose(tap.onClose(metadata, status), served::metadataOf);
      }
    }

    @Override
    public void send(Q request) {
      tap.onRequest(request, metadata);
      world
          .trace()
          .line(() -> "a client sends %s to %s".formatted(method.getFullMethodName(), socket.host));
      var bytes = Bytes.of(((MessageLite) request).toByteArray());
      bufferedAt = socket.upload(bytes.length()) - transferTime(SEND_BUFFER_BYTES);
      boolean isHidden = hidesOwnServices && method.getFullMethodName().startsWith("quorate.");
      socket.toNode(() ->
          served.onRequest(
              isHidden ? new RpcMethods() : caller.machines().services(socket.host), bytes));
    }

    @Override
    public void halfClose() {
      if (method.getType() != MethodDescriptor.MethodType.UNARY) {
        socket.toNode(served::onHalfClose);
      }
    }

    @Override
    public void requestNext() {
      allowed++;
      if (!responses.isEmpty()) {
        soon(this::deliver);
      }
    }

    @Override
    public void cancel() {
      isOver = true;
      socket.remove(this);
      socket.toNode(served::onCancel);
    }
  }
}
