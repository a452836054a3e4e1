package io.quorate.services.forwarding;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.CallFailure;
import io.quorate.node.Node;
import io.quorate.node.calls.Call;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one call that another node has forwarded, like that of a client.
public final class ForwardedServer implements Call.Receiver {
  /// A stream is not ready while its client has not read this much.
  static final int WINDOW_BYTES = 256 << 10;

  /// If this much waits on the connection, a large answer is dropped and its call fails.
  private static final long MAX_BACKLOG_BYTES = 64 << 20;

  private static final RpcError OK = new RpcError(0, "");

  private final Node<?> node;
  private final Replicas replicas;
  private final RpcMethods rpcs;
  private final Call call;
  private final SortedMap<String, String> metadata = new TreeMap<>();

  /// Null unless a stream is open.
  private StreamRpc.@Nullable Requests requests;

  private @Nullable Runnable cancel;
  private long unreadBytes;
  private boolean isOver;

  /// The threads that read ask for it.
  private volatile boolean isCancelled;

  private ForwardedServer(Node<?> node, Replicas replicas, RpcMethods rpcs, Call call) {
    this.node = node;
    this.replicas = replicas;
    this.rpcs = rpcs;
    this.call = call;
  }

  /// Takes the calls of other nodes from now on.
  ///
  /// @param rpcs check the caller's rights, and forward nothing
  public static void listen(Node<?> node, Replicas replicas, RpcMethods rpcs) {
    node.calls().acceptWith(call -> new ForwardedServer(node, replicas, rpcs, call));
  }

  @Override
  public void onMessage(Bytes bytes) {
    try {
      onMessage(Message.CODEC.decode(bytes));
    } catch (MalformedException e) {
      node.log("dropped a forwarded call: " + e.getMessage());
      call.close();
      onBroken();
    }
  }

  private void onMessage(Message message) {
    if (message instanceof Message.Open open) {
      replicas.checkOwn(open.group(), hasReplica -> serve(open, hasReplica));
    } else if (requests != null) {
      onMessage(message, requests);
    }
  }

  private void serve(Message.Open open, boolean hasReplica) {
    var unary = rpcs.unary().get(open.method());
    var stream = rpcs.streams().get(open.method());
    if (isOver) {
      return;
    } else if (hasReplica && unary != null) {
      unary.call(open.metadata(), open.request(), new Reply());
    } else if (hasReplica && stream != null) {
      var opened = stream.open(open.metadata(), new Responses());
      requests = isOver ? null : opened;
    } else {
      end(new Message.NoReplica());
    }
  }

  private void onMessage(Message message, StreamRpc.Requests service) {
    switch (message) {
      case Message.Request(var bytes) -> service.onRequest(bytes);
      case Message.EndOfRequests _ -> service.onEnd();
      case Message.Taken(long bytes) -> {
        boolean wasBehind = unreadBytes >= WINDOW_BYTES;
        unreadBytes -= bytes;
        if (wasBehind && unreadBytes < WINDOW_BYTES) {
          service.onReady();
        }
      }
      default -> {}
    }
  }

  @Override
  public void onClosed() {
    abandon(StreamRpc.Requests::onCancel);
  }

  @Override
  public void onBroken() {
    abandon(StreamRpc.Requests::onInterrupted);
  }

  private void abandon(Consumer<StreamRpc.Requests> event) {
    var service = requests;
    isCancelled = true;
    isOver = true;
    requests = null;
    if (service != null) {
      event.accept(service);
    } else if (cancel != null) {
      cancel.run();
    }
  }

  private void end(Message last) {
    if (!isOver) {
      isOver = true;
      requests = null;
      call.send(last.encode());
      call.close();
    }
  }

  private void end(RpcError status, Bytes response) {
    end(new Message.End(status, metadata, response));
  }

  private final class Reply implements Rpc.Reply {
    @Override
    public void metadata(String key, String value) {
      metadata.put(key, value);
    }

    @Override
    public void whenCancelled(Runnable action) {
      if (isCancelled) {
        action.run();
      } else {
        cancel = action;
      }
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public void complete(Bytes response) {
      if (response.length() > WINDOW_BYTES && call.backlogBytes() >= MAX_BACKLOG_BYTES) {
        fail(CallFailure.UNKNOWN);
      } else {
        end(OK, response);
      }
    }

    @Override
    public void fail(int code, String text) {
      end(new RpcError(code, text), Bytes.EMPTY);
    }
  }

  private final class Responses implements StreamRpc.Responses {
    @Override
    public void requestNext() {
      call.send(new Message.Next().encode());
    }

    @Override
    public boolean isReady() {
      return !isOver && unreadBytes < WINDOW_BYTES;
    }

    @Override
    public void send(Bytes response) {
      unreadBytes += response.length();
      call.send(new Message.Response(response).encode());
    }

    @Override
    public void metadata(String key, String value) {
      metadata.put(key, value);
    }

    @Override
    public void complete() {
      end(OK, Bytes.EMPTY);
    }

    @Override
    public void fail(int code, String text) {
      end(new RpcError(code, text), Bytes.EMPTY);
    }
  }
}
