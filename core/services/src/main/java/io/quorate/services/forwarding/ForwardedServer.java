package io.quorate.services.forwarding;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.node.Node;
import io.quorate.node.calls.Call;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Serves one call that another node has forwarded, like the call of a client.
public final class ForwardedServer implements Call.Receiver {
  private static final RpcError OK = new RpcError(Code.OK, "");

  private final Node<?> node;
  private final AccountTree accounts;
  private final Replicas replicas;
  private final RpcMethods rpcs;
  private final Call call;
  private final SortedMap<String, String> metadata = new TreeMap<>();

  /// The queue of the call's responses; null until the call is served.
  private @Nullable ResponseQueue responses;

  /// The service's handler of the stream's requests; null unless a stream is open.
  private StreamRpc.@Nullable Requests requests;

  private Charge charge = Charge.NONE;
  private long timeoutNanos = Charge.NEVER;
  private @Nullable Runnable cancel;

  private boolean isOver;

  /// Whether the call is cancelled. The field is volatile, because the threads that read from the
  /// store check it.
  private volatile boolean isCancelled;

  private ForwardedServer(
      Node<?> node, AccountTree accounts, Replicas replicas, RpcMethods rpcs, Call call) {
    this.node = node;
    this.accounts = accounts;
    this.replicas = replicas;
    this.rpcs = rpcs;
    this.call = call;
  }

  /// Makes this node accept, from now on, the calls that other nodes forward.
  ///
  /// @param rpcs the methods to serve. They check the caller's rights, and forward nothing
  public static void listen(
      Node<?> node, AccountTree accounts, Replicas replicas, RpcMethods rpcs) {
    node.calls().acceptWith(call -> new ForwardedServer(node, accounts, replicas, rpcs, call));
  }

  @Override
  public void onMessage(Bytes bytes) {
    try {
      onMessage(Message.CODEC.decode(bytes));
    } catch (MalformedException e) {
      node.log("dropped a forwarded call: " + e.getMessage());
      call.close();
      onClosed();
    }
  }

  private void onMessage(Message message) {
    if (message instanceof Message.Open open) {
      replicas.checkOwn(open.group(), hasReplica -> serve(open, hasReplica));
    } else if (message instanceof Message.Timeout(long nanos)) {
      timeoutNanos = nanos;
    } else if (message instanceof Message.Taken(long bytes) && responses != null) {
      onGrant(bytes, responses);
    } else if (requests != null) {
      onMessage(message, requests);
    }
  }

  private void serve(Message.Open open, boolean hasReplica) {
    var unary = rpcs.unary().get(open.method());
    var stream = rpcs.streams().get(open.method());
    if (isOver) {
      return;
    } else if (!hasReplica || (unary == null && stream == null)) {
      isOver = true;
      call.send(new Message.NoReplica().encode());
      call.close();
      return;
    }

    nameLeader(open.group());
    long bytes = unary == null ? Prices.STREAM_BYTES : Prices.CALL_BYTES;
    charge = accounts.openAlone(open.metadata().credentials().address(), this::evict, bytes);
    charge.setTimeout(timeoutNanos);
    var queue = new ResponseQueue(call, charge, unary == null);
    responses = queue;
    if (unary != null) {
      unary.call(open.metadata(), open.request(), new Reply(queue));
    } else if (stream != null) {
      var opened = stream.open(open.metadata(), new Responses(queue));
      requests = isOver ? null : opened;
    }
  }

  private void nameLeader(int number) {
    var group = node.table().get(number);
    var leader = group == null ? null : group.leadership().leader();
    if (leader != null && leader.node() != node.id()) {
      call.send(new Message.Leader(leader.node()).encode());
    }
  }

  private void onGrant(long bytes, ResponseQueue queue) {
    boolean wasReady = requests == null || queue.isReady();
    queue.onGrant(bytes);
    if (!wasReady && requests != null && queue.isReady()) {
      requests.onReady();
    }
  }

  /// Evicts the call by closing it, so that the forwarding node fails it. The link between the
  /// nodes stays open, because it carries the calls of many accounts.
  private void evict() {
    if (!isCancelled) {
      call.close();
      onClosed();
    }
  }

  private void setOver() {
    if (!isOver) {
      isOver = true;
      charge.release();
    }
  }

  private void onMessage(Message message, StreamRpc.Requests service) {
    switch (message) {
      case Message.Request(var bytes) -> service.onRequest(bytes);
      case Message.EndOfRequests _ -> service.onEnd();
      default -> {}
    }
  }

  @Override
  public void onClosed() {
    var service = requests;
    isCancelled = true;
    setOver();
    requests = null;
    if (responses != null) {
      responses.drop();
    }
    if (service != null) {
      service.onCancel();
    } else if (cancel != null) {
      cancel.run();
    }
  }

  private void end(ResponseQueue queue, RpcError status, Bytes head, Bytes body) {
    if (isOver) {
      return;
    }
    int bytes = head.length() + body.length();
    if (queue.addLast(List.of(Message.End.prefix(status, metadata, bytes), head, body), bytes)) {
      setOver();
      requests = null;
      cancel = null;
    } else {
      metadata.clear(); // the response was dropped, so its metadata are dropped too
      end(queue, RpcError.of(Failure.TOO_MUCH_UNREAD));
    }
  }

  private void end(ResponseQueue queue, RpcError status) {
    end(queue, status, Bytes.EMPTY, Bytes.EMPTY);
  }

  private final class Reply implements Rpc.Reply {
    private final ResponseQueue queue;

    Reply(ResponseQueue queue) {
      this.queue = queue;
    }

    @Override
    public Charge charge() {
      return charge;
    }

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
      complete(Bytes.EMPTY, response);
    }

    @Override
    public void complete(Bytes head, Bytes body) {
      end(queue, OK, head, body);
    }

    @Override
    public void fail(RpcError why) {
      end(queue, why);
    }
  }

  private final class Responses implements StreamRpc.Responses {
    private final ResponseQueue queue;

    Responses(ResponseQueue queue) {
      this.queue = queue;
    }

    @Override
    public Charge charge() {
      return charge;
    }

    @Override
    public void requestNext() {
      call.send(new Message.Next().encode());
    }

    @Override
    public boolean isReady() {
      return !isOver && queue.isReady();
    }

    @Override
    public void send(Bytes response) {
      if (!isOver) {
        queue.add(response);
      }
    }

    @Override
    public void metadata(String key, String value) {
      metadata.put(key, value);
    }

    @Override
    public void complete() {
      end(queue, OK);
    }

    @Override
    public void fail(RpcError why) {
      end(queue, why);
    }
  }
}
