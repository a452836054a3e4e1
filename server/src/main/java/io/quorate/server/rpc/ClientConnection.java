package io.quorate.server.rpc;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Client;
import io.quorate.server.http.HttpHandler;
import io.quorate.server.pacing.ReadLimit;
import io.quorate.services.rpc.Entry;
import io.quorate.services.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Links the connection of a client, in any protocol, to its account on the node loop.
public final class ClientConnection {
  private static final AttributeKey<ClientConnection> KEY = AttributeKey.valueOf("quorate-account");

  private final Channel channel;
  private final String address;
  private final AccountTree accounts;
  private final ClientLoops loops;
  private final Entry entry;

  /// The connection's account, or null until the node loop first needs it.
  private @Nullable Client client;

  /// The arriving requests whose size has changed in the current iteration of the connection's
  /// event loop.
  private final List<ArrivingRequest> changed = new ArrayList<>();

  private ClientConnection(Channel channel, AccountTree accounts, Entry entry, ClientLoops loops) {
    this.entry = entry;
    this.channel = channel;
    this.address = CallOrigin.addressOf(channel.remoteAddress());
    this.accounts = accounts;
    this.loops = loops;
  }

  /// Counts a connection that a listener has accepted, until it closes.
  public static void add(Channel channel, AccountTree accounts, Entry entry, ClientLoops loops) {
    var connection = new ClientConnection(channel, accounts, entry, loops);
    channel.attr(KEY).set(connection);
    channel.attr(HttpHandler.ADMISSION).set(connection::admit);
    channel.pipeline().addLast(ReadLimit.whenBehind(connection::onBehind));
    connection.onNode(connection::client);
    channel.closeFuture().addListener(_ -> connection.onNode(() -> connection.client().onClosed()));
  }

  /// The connection of a channel; null if no listener has counted it. The parent channel is tried
  /// too, because each stream of the gateway's HTTP/2 is a channel of its own.
  public static @Nullable ClientConnection of(Channel channel) {
    var own = channel.attr(KEY).get();
    return own != null || channel.parent() == null ? own : channel.parent().attr(KEY).get();
  }

  /// The connection's account, which is created at the first use. Called on the node loop.
  Client client() {
    if (client == null) {
      client = accounts.connect(address, this::abort);
    }
    return client;
  }

  ClientLoops loops() {
    return loops;
  }

  /// Opens the charge of a request that is still arriving. Called on the node loop.
  ///
  /// @param metadata null if the caller is not known yet
  Charge open(Rpc.@Nullable Metadata metadata) {
    var charge = client().open(0);
    if (metadata != null) {
      entry.identify(charge, metadata);
    }
    return charge;
  }

  /// See [HttpHandler.Admission#admit].
  public void admit(long heldBytes, Consumer<Charge> work, Runnable refused) {
    var charge = client().open(heldBytes);
    entry.admit(
        charge,
        heldBytes,
        () -> {
          charge.add(-heldBytes);
          work.accept(charge);
        },
        _ -> {
          charge.release();
          refused.run();
        });
  }

  /// Closes the socket at once. It bypasses the handlers of TLS and HTTP/2, which would wait for
  /// the client.
  private void abort() {
    if (channel.isOpen() && !channel.isRegistered()) {
      // The connection was just accepted and has no loop yet, so the abort is retried later.
      onNode(this::abort);
      return;
    }
    onOwnLoop(() -> {
      var first = channel.pipeline().firstContext();
      if (first != null) {
        first.close();
      }
    });
  }

  /// Lets the node stop reading the connection while its calls wait. The protocols other than gRPC
  /// have one call at a time, and control their reading themselves.
  void allowPauses() {
    onNode(() ->
        client().pauseBy(isPaused -> onOwnLoop(() -> channel.config().setAutoRead(!isPaused))));
  }

  /// Counts further memory of the connection itself, or releases it. Any thread may call it.
  void count(long moreBytes) {
    if (moreBytes != 0) {
      onNode(() -> client().add(moreBytes));
    }
  }

  /// Reports to the connection's account that bytes were sent; see [Client#onSent]. Any thread may
  /// call this method.
  public void onSent(long bytes) {
    onNode(() -> client().onSent(bytes));
  }

  private void onBehind() {
    onNode(() -> client().onBehind());
  }

  /// Reports the size of an arriving request to the node loop, once the connection's loop has read
  /// all input of its current iteration. Most requests are complete by then, and need no report.
  void reportLater(ArrivingRequest request) {
    if (changed.isEmpty()) {
      onOwnLoop(() -> {
        changed.forEach(ArrivingRequest::reportChanges);
        changed.clear();
      });
    }
    changed.add(request);
  }

  void onOwnLoop(Runnable task) {
    runOn(channel.eventLoop(), task);
  }

  private void onNode(Runnable task) {
    runOn(loops.node(), task);
  }

  private static void runOn(Executor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The task is dropped, because the node has stopped and has closed its connections.
    }
  }
}
