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
  /// @return the handler that takes the client's requests
  Requests open(Rpc.Metadata metadata, Responses responses);

  /// The handler of what the client of a stream sends and does. No method is called after the call
  /// has ended.
  interface Requests {
    void onRequest(Bytes request);

    /// Called when the client has sent its last request. The client still reads responses.
    void onEnd();

    /// Called when the call has ended, because the client has gone or the node has ended the call.
    void onCancel();

    /// Called when the client reads again, after [Responses#isReady()] was false.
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

  /// The interface through which a service sends the responses of a stream, and asks for requests.
  /// Responses are dropped after the call has ended.
  interface Responses extends Responder {
    /// Allows the client's next request to be delivered. That request never arrives before this
    /// method has returned.
    void requestNext();

    /// Whether the client keeps up with the responses. Responses that are sent while it does not
    /// are buffered outside the heap, so there should be few of them.
    boolean isReady();

    void send(Bytes response);

    /// Ends the call successfully.
    void complete();
  }
}
