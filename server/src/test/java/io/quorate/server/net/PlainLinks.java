package io.quorate.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.base.Bytes;
import io.quorate.server.config.Endpoint;
import java.util.Optional;
import java.util.function.Consumer;

/// A guard that admits everybody, without TLS.
///
/// @param onLink takes each link, incoming or outgoing
public record PlainLinks(Consumer<Channel> onLink) implements LinkGuard {
  @Override
  public void onListen(Channel listener) {
    listener
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object link) {
                context.fireChannelRead(link);
                onLink.accept((Channel) link);
              }
            });
  }

  @Override
  public void onDial(Channel link, Endpoint to) {
    onLink.accept(link);
  }

  @Override
  public Optional<Bytes> refusal(Channel link, Bytes hello) {
    return Optional.empty();
  }
}
