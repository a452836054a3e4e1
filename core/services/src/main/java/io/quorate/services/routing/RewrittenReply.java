package io.quorate.services.routing;

import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import java.util.function.UnaryOperator;

/// Changes a response on its way to the client.
record RewrittenReply(Rpc.Reply reply, UnaryOperator<Bytes> change) implements Rpc.Reply {
  @Override
  public void complete(Bytes response) {
    reply.complete(change.apply(response));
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
  public boolean isCancelled() {
    return reply.isCancelled();
  }
}
