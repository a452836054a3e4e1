package io.quorate.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.quorate.server.rocksdb.RocksEngines;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits client connections, so that enough file descriptors remain for the node's own files.
///
/// The node's per-caller accounting counts each connection, and closes one if there are too many.
/// But the node loop may be too busy for that, so the listeners also stop accepting at the limit.
/// All event loops of client connections share this object.
final class ConnectionLimit {
  /// The least number of file descriptors that are reserved for storage, journal, other nodes and
  /// the JVM itself, unless that is more than half of the limit of open files.
  private static final long MIN_RESERVED = 640;

  /// If the limit of open files is high, it is divided by this number to get the reserve. A store
  /// has about a hundred files per gigabyte, and a read from a closed file has to open it first.
  private static final int RESERVED_PART = 8;

  private static final long MAX_RESERVED = 16_384;

  /// The reserved descriptors that are not for storage. The JVM opens some 60 jars.
  private static final long OTHERS = 110;

  /// The descriptors for storage are split into two shares: one for the engine of `default`, and
  /// one for the engines of all other groups.
  private static final int ENGINES = 2;

  private static final int MIN_FILES = 20;

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private final long limit;
  private final Consumer<Channel> onAccepted;
  private final List<Channel> listeners = new ArrayList<>();
  private long open;
  private boolean hasLogged;

  /// Creates a limit for client connections.
  ///
  /// @param limit maximum number of open connections
  /// @param onAccepted gets each new connection
  ConnectionLimit(long limit, Consumer<Channel> onAccepted) {
    this.onAccepted = onAccepted;
    this.limit = limit;
  }

  /// The number of connections that leaves enough descriptors for the node itself.
  ///
  /// @param maxOpenFiles `ulimit -n`; 0 if that is unknown
  static long below(long maxOpenFiles) {
    long reserved = Math.clamp(maxOpenFiles / RESERVED_PART, MIN_RESERVED, MAX_RESERVED);
    return maxOpenFiles <= 0 ? Long.MAX_VALUE : Math.max(maxOpenFiles / 2, maxOpenFiles - reserved);
  }

  /// The number of connections that the node's per-caller accounting allows before it closes some.
  /// It is a little below the limit at which the listeners stop accepting, to leave room for
  /// connections that are just arriving.
  static long forAccounts(long maxOpenFiles) {
    return below(maxOpenFiles) / 16 * 15;
  }

  /// The number of files that each storage engine may keep open.
  ///
  /// @param maxOpenFiles `ulimit -n`; 0 if that is unknown
  static int filesOfEngine(long maxOpenFiles) {
    return maxOpenFiles <= 0
        ? RocksEngines.OPEN_FILES
        : (int) Math.max(MIN_FILES, (maxOpenFiles - below(maxOpenFiles) - OTHERS) / ENGINES);
  }

  /// Applies the limit to a new listener.
  synchronized ServerChannel add(ServerChannel listener) {
    listener.config().setOption(ChannelOption.SO_REUSEADDR, true);
    listener.pipeline().addFirst(new Counter());
    listeners.add(listener);
    return listener;
  }

  private final class Counter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      var connection = (Channel) accepted;
      // Without TCP keepalive, a client that has vanished would count toward the limit for ever.
      connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
      connection.config().setOption(ChannelOption.TCP_NODELAY, true);
      onOpened(connection);
      onAccepted.accept(connection);
      context.fireChannelRead(accepted);
    }
  }

  private synchronized void onOpened(Channel connection) {
    open++;
    connection.closeFuture().addListener(_ -> onClosed());
    if (open >= limit) {
      accept(false);
      if (!hasLogged) {
        hasLogged = true;
        LOG.warn(
            "{} clients are connected; new connections wait until one disconnects: raise the limit"
                + " of open files (ulimit -n)",
            open);
      }
    }
  }

  private synchronized void onClosed() {
    open--;
    if (open == limit - 1) {
      accept(true);
    }
    hasLogged &= open > limit / 2;
  }

  private void accept(boolean more) {
    listeners.forEach(listener -> listener.config().setAutoRead(more));
  }
}
