package io.quorate.services.rpc;

import com.google.protobuf.MessageLite;
import io.quorate.api.connection.Headers;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Requester;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One unary method of the client API: takes an encoded request, and answers with an encoded
/// response or a status. Called in the node's loop. Never blocks, and throws for no request,
/// however malformed.
public interface Rpc {
  void call(Metadata metadata, Bytes request, Reply reply);

  /// The request's metadata.
  ///
  /// @param requiresLeader whether the call fails at once if no leader is known (`hasleader: true`)
  /// @param consistency the consistency level of reads; null if the request's own fields choose it
  /// @param sequence the place of a write in its session; null if it has none
  /// @param group the name of the group; null for the default one
  /// @param isGroupOfUrl whether the listen URL has named the group. Only the node that the client
  ///   has called knows that
  /// @param credentials who the client claims to be
  /// @param caller the result of the check of its rights
  record Metadata(
      boolean requiresLeader,
      @Nullable Consistency consistency,
      SessionId.@Nullable Sequence sequence,
      @Nullable String group,
      boolean isGroupOfUrl,
      Credentials credentials,
      Caller caller) {

    public static final Metadata NONE = new Metadata(false, null);

    public Metadata(boolean requiresLeader, @Nullable Consistency consistency) {
      this(requiresLeader, consistency, null, null);
    }

    public Metadata(
        boolean requiresLeader,
        @Nullable Consistency consistency,
        SessionId.@Nullable Sequence sequence,
        @Nullable String group) {
      this(requiresLeader, consistency, sequence, group, false, Credentials.NONE, Caller.UNCHECKED);
    }

    /// Adds what the transport knows about the client.
    ///
    /// @param address the client's IP address, without a port
    /// @param commonName the CN of its verified certificate; null if it is not to name a user
    public Metadata from(String address, @Nullable String commonName) {
      return with(new Credentials(credentials.token(), commonName, address));
    }

    public Metadata with(Credentials shown) {
      return new Metadata(
          requiresLeader, consistency, sequence, group, isGroupOfUrl, shown, caller);
    }

    public Metadata by(Caller checked) {
      return new Metadata(
          requiresLeader, consistency, sequence, group, isGroupOfUrl, credentials, checked);
    }

    public Metadata requiringLeader() {
      return new Metadata(true, consistency, sequence, group, isGroupOfUrl, credentials, caller);
    }

    /// Returns a copy of these metadata that names another group.
    public Metadata in(@Nullable String name) {
      return new Metadata(requiresLeader, consistency, sequence, name, false, credentials, caller);
    }

    /// Returns a copy of these metadata for a call that has arrived at a listen URL which names a
    /// group.
    ///
    /// @throws IllegalArgumentException with a message for the client if the call names another
    ///   group
    public Metadata atUrlOf(String name) {
      if (!groupName().equals(GroupEntry.DEFAULT) && !groupName().equals(name)) {
        throw new IllegalArgumentException(
            "this URL serves only the group %s: call other groups at a URL without a group"
                .formatted(name));
      }
      return new Metadata(requiresLeader, consistency, sequence, name, true, credentials, caller);
    }

    /// Returns the name of the call's group, which is `default` if the metadata name none.
    public String groupName() {
      return group == null ? GroupEntry.DEFAULT : group;
    }

    /// Parses the headers of a request.
    ///
    /// @param headers gives the value of a key; null if the request has none
    /// @throws IllegalArgumentException with a message for the client if a value is not valid
    public static Metadata parse(Function<String, @Nullable String> headers) {
      boolean requiresLeader = "true".equals(headers.apply(Headers.HAS_LEADER));
      var consistency =
          Consistency.parse(
              headers.apply(Headers.CONSISTENCY),
              headers.apply(Headers.MIN_REVISION),
              headers.apply(Headers.MAX_STALENESS));
      var session = headers.apply(Headers.SESSION);
      var sequence = session == null ? null : SessionId.Sequence.parse(session);
      return new Metadata(
          requiresLeader,
          consistency,
          sequence,
          headers.apply(Headers.GROUP),
          false,
          Credentials.parse(headers),
          Caller.UNCHECKED);
    }
  }

  /// Takes the answer to a unary call, once, in the node's loop. The answer is dropped if the
  /// client has cancelled the call.
  interface Reply extends Responder, Requester {
    @Override
    default Charge charge() {
      return Charge.NONE;
    }

    /// Runs an action in the node's loop if the client cancels the call or disconnects, or if the
    /// node stops. Only calls that may wait for long need this method. Such calls must still
    /// answer, so that a stopping node can wait for what they clean up.
    default void whenCancelled(Runnable action) {}

    /// Whether the client has cancelled the call or has disconnected. Any thread may ask.
    @Override
    default boolean isCancelled() {
      return false;
    }

    /// Makes room for a response before it is fetched from elsewhere.
    ///
    /// @return false if there is none. The call has then failed or will run again, so it must not
    ///   be answered
    default boolean makeRoom(int bytes) {
      return true;
    }

    void complete(Bytes response);

    /// Answers with a response in two parts. A transport may spare itself the copy that joins them.
    default void complete(Bytes head, Bytes body) {
      complete(head.concat(body));
    }

    /// Answers with a generated protobuf message. This is for responses that do not come from the
    /// store.
    default void complete(MessageLite.Builder response) {
      complete(Bytes.of(response.build().toByteArray()));
    }

    static Reply of(Consumer<Bytes> completed, Consumer<RpcError> failed) {
      return new Reply() {
        @Override
        public void complete(Bytes response) {
          completed.accept(response);
        }

        @Override
        public void fail(RpcError why) {
          failed.accept(why);
        }
      };
    }
  }
}
