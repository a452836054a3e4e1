package io.quorate.server.net;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An incoming link from another node: first its hello, then its frames.
final class Accepted extends ChannelInboundHandlerAdapter implements Network.Greeting {
  private static final Logger LOG = LoggerFactory.getLogger(Accepted.class);

  private final NettyNetwork network;
  private final FrameDecoder frames;
  private @Nullable ChannelHandlerContext context;
  private boolean greeted;
  private boolean welcome;

  /// Whether a message has arrived on this link. If the connecting node rejects this node's answer
  /// to its hello (the handshake), it sends no message and keeps reconnecting.
  private boolean isUsed;

  private long from;
  private LinkCounts counts = new LinkCounts();

  Accepted(NettyNetwork network, FrameDecoder frames) {
    this.network = network;
    this.frames = frames;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    added
        .executor()
        .schedule(
            () -> {
              if (!welcome) {
                added.close();
              }
            },
            network.helloMillis(),
            TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext reading, Object message) {
    var frame = (Bytes) message;
    if (welcome && frame.length() == 0) {
      reading.writeAndFlush(FrameDecoder.encode(reading.alloc(), frame), reading.voidPromise());
    } else if (welcome) {
      isUsed = true;
      counts.countReceived(frame.length());
      network.owner().onFrame(from, frame);
    } else if (!greeted) {
      greeted = true;
      network
          .guard()
          .refusal(reading.channel(), frame)
          .ifPresentOrElse(this::refuse, () -> network.owner().onHello(frame, this));
    } else {
      reading.close();
    }
  }

  @Override
  public void accept(long node, Bytes answer) {
    if (!context().channel().isActive()) {
      return; // The link was closed while the answer to its hello waited for the disk.
    }
    from = node;
    counts = network.counts(node);
    welcome = true;
    frames.onGreeted();
    network.onAccepted(node, this);
    context().writeAndFlush(FrameDecoder.encode(context().alloc(), answer));
  }

  @Override
  public void refuse(Bytes answer) {
    context()
        .writeAndFlush(FrameDecoder.encode(context().alloc(), answer))
        .addListener(ChannelFutureListener.CLOSE);
  }

  private ChannelHandlerContext context() {
    if (context == null) {
      throw new IllegalStateException("the link is not open");
    }
    return context;
  }

  Optional<InetAddress> source() {
    return context().channel().remoteAddress() instanceof InetSocketAddress address
        ? Optional.of(address.getAddress())
        : Optional.empty();
  }

  boolean isReceiving() {
    return frames.isReceiving();
  }

  void close() {
    context().close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext closed) {
    if (welcome) {
      network.onClosed(from, this, isUsed);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext failing, Throwable cause) {
    var source = failing.channel().remoteAddress();
    if (cause instanceof IOException) {
      // A node that stops with unread data resets its connections, so an I/O error does not count
      // as an invalid frame.
      LOG.debug("the peer link from {} failed", source, cause);
    } else {
      LOG.warn("closed the peer link from {}: {}", source, cause.getMessage());
      counts.countRejected();
    }
    failing.close();
  }
}
