package io.quorate.services.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One method of the client API that streams requests, responses or both. Everything happens in the
/// node's loop. Never blocks, and throws for no request, however malformed.
public interface StreamRpc {
  /// Opens a call for a client. The first request comes after [Responses#requestNext()].
  ///
  /// @return takes the client's requests
  Requests open(Rpc.Metadata metadata, Responses responses);

  /// The client's side of a call. No method is called after the call has ended.
  interface Requests {
    void onRequest(Bytes request);

    /// The client sends no more requests, but still reads responses.
    void onEnd();

    /// The call has ended: the client has gone, or the node has ended it.
    void onCancel();

    /// The client reads again, after [Responses#isReady()] was false.
    void onReady();
  }

  /// A stream of watchers. Each of them needs a right of its own.
  interface Watchers extends Requests {
    /// Called instead of [#onRequest] for a watcher that the client may not create.
    void onRefused(Failure why);

    /// Cancels the watchers that have lost their right.
    ///
    /// @param refusal why the client may not read a range; null if it may
    void cancelRefused(Function<KeyRange, @Nullable Failure> refusal);
  }

  /// A stream that another node serves. That node checks the rights of its requests.
  interface Forwarded extends Requests {}

  /// The node's side of a call. Responses are dropped after the call has ended.
  interface Responses extends Responder {
    /// Allows one more request. It never arrives within this call.
    void requestNext();

    /// Whether the client keeps up with the responses. Responses that are sent while it does not
    /// are buffered outside the heap, so there should be few of them.
    boolean isReady();

    void send(Bytes response);

    /// Ends the call successfully.
    void complete();
  }
}
