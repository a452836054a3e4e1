package io.quorate.services.rpc;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import java.util.function.Consumer;

/// A reply that passes its response to a function instead of the client. Errors, metadata and all
/// else go straight to the wrapped reply.
///
/// @param onResponse answers `reply`, at once or later
public record InterceptedReply(Rpc.Reply reply, Consumer<Bytes> onResponse) implements Rpc.Reply {
  @Override
  public void complete(Bytes response) {
    onResponse.accept(response);
  }

  @Override
  public void fail(RpcError why) {
    reply.fail(why);
  }

  @Override
  public void metadata(String key, String value) {
    reply.metadata(key, value);
  }

  @Override
  public void whenCancelled(Runnable action) {
    reply.whenCancelled(action);
  }

  @Override
  public Charge charge() {
    return reply.charge();
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }
}
