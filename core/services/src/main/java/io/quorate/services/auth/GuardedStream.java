package io.quorate.services.auth;

import io.quorate.base.Bytes;
import io.quorate.node.Scheduler;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Holds back the responses of a stream from an untrusted caller (a *stranger*) until the
/// [TreeGuard] has allowed them.
final class GuardedStream implements StreamRpc.Responses {
  private final StreamRpc.Responses client;
  private final Scheduler node;
  private final boolean checksEach;
  private final BiConsumer<Runnable, Consumer<RpcError>> check;
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private StreamRpc.Requests service = IgnoredRequests.INSTANCE;
  private boolean wasAllowed;
  private boolean isAwaited;
  private boolean isOver;

  /// Creates a guard for the responses of one stream.
  ///
  /// @param checksEach whether each request and response needs a check, or only the first response
  /// @param check checks the stream, and then runs its first argument if the stream is allowed, or
  ///   else passes the error to its second
  GuardedStream(
      StreamRpc.Responses client,
      Scheduler node,
      boolean checksEach,
      BiConsumer<Runnable, Consumer<RpcError>> check) {
    this.client = client;
    this.node = node;
    this.checksEach = checksEach;
    this.check = check;
  }

  StreamRpc.Requests open(StreamRpc rpc, Rpc.Metadata metadata) {
    service = rpc.open(metadata, this);
    return service;
  }

  private void ifAllowed(Runnable step) {
    if (isOver) {
      return;
    } else if (wasAllowed && !checksEach) {
      step.run();
      return;
    }
    held.addLast(step);
    if (held.size() == 1) {
      check.accept(this::release, this::refuse);
    }
  }

  private void release() {
    wasAllowed = true;
    while (!held.isEmpty()) {
      held.removeFirst().run();
    }
    if (isAwaited) {
      isAwaited = false;
      node.after(0, () -> service.onReady());
    }
  }

  /// Fails the stream. The service is notified in a later turn of the loop, because it may be
  /// iterating over its streams at this moment.
  private void refuse(RpcError why) {
    if (!isOver) {
      fail(why);
      node.after(0, () -> service.onCancel());
    }
  }

  @Override
  public void requestNext() {
    if (checksEach) {
      ifAllowed(client::requestNext);
    } else {
      client.requestNext();
    }
  }

  @Override
  public boolean isReady() {
    isAwaited |= !held.isEmpty();
    return !isOver && held.isEmpty() && client.isReady();
  }

  @Override
  public void send(Bytes response) {
    ifAllowed(() -> client.send(response));
  }

  @Override
  public void metadata(String key, String value) {
    client.metadata(key, value);
  }

  @Override
  public void complete() {
    ifAllowed(client::complete);
  }

  @Override
  public void fail(RpcError why) {
    if (!isOver) {
      isOver = true;
      held.clear();
      client.fail(why);
    }
  }
}
