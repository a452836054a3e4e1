package io.quorate.server.rpc;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/// Carries the group of a listen URL from the listener to its connections.
public final class UrlGroup {
  static final Attributes.Key<String> OF_TRANSPORT = Attributes.Key.create("quorate-group");

  private static final AttributeKey<String> OF_LISTENER = AttributeKey.valueOf("quorate-group");

  private UrlGroup() {}

  public static void set(ServerChannel listener, String group) {
    listener.attr(OF_LISTENER).set(group);
  }

  /// Returns the group that the listen URL of a connection names, or null if it names none.
  static @Nullable String of(Channel connection) {
    var listener = connection.parent();
    return listener == null ? null : listener.attr(OF_LISTENER).get();
  }
}
