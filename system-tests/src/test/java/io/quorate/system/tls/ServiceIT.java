package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes as a service manager runs them: under etcd's name, with self-signed certificates.
class ServiceIT {
  @TempDir Path directory = Path.of("");

  @Test
  void entryPointOfTheImageTakesEtcdsCommand() throws Exception {
    for (var command : List.of("etcd", "/usr/local/bin/etcd")) {
      assertThat(Cluster.run(Cluster.quorate(command, "--help")).success())
          .contains("Usage: quorate server");
    }
  }

  @Test
  void nodesReportReadinessOnlyWithAQuorum() throws Exception {
    Assumptions.assumeTrue(Epoll.isAvailable());
    var etcd =
        Files.createSymbolicLink(
            directory.resolve("etcd"), Built.ROOT.resolve("packaging/bin/quorate"));
    var sockets =
        List.of(directory.resolve("notify").toString(), "@quorate-" + directory.getFileName());
    var loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try (var cluster = Cluster.of(2, "service", "--auto-tls", "--peer-auto-tls")) {
      var states = List.of(listen(loop, sockets.get(0)), listen(loop, sockets.get(1)));
      for (int node = 1; node <= 2; node++) {
        assertThat(states.getFirst()).isEmpty();
        cluster.useProgram(
            node,
            List.of(
                "env",
                "QUORATE_LIB=" + Built.LIB,
                "NOTIFY_SOCKET=" + sockets.get(node - 1),
                etcd.toString()));
        cluster.startWith(node, Pki.withHttps(cluster, node).toArray(String[]::new));
        cluster.awaitLog(node, node == 1 ? "waiting for" : "ready to serve");
      }
      for (var received : states) {
        assertThat(received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("READY=1");
      }
      for (var command :
          List.of("user add root:secret", "user grant-role root root", "auth enable")) {
        var etcdctl = EtcdTools.etcdctl("https://" + cluster.endpoint(1), command.split(" ", -1));
        etcdctl.command().add("--cacert=" + cluster.data(1).resolve("fixtures/client/cert.pem"));
        Cluster.run(etcdctl).success();
      }
      cluster.awaitLog(2, "auth is enabled, but other nodes are not verified");
      assertThat(cluster.terminate(2)).isZero();
      assertThat(states.get(1).poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("STOPPING=1");
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }
  }

  private static BlockingQueue<String> listen(MultiThreadIoEventLoopGroup loop, String socket)
      throws InterruptedException {
    var states = new LinkedBlockingQueue<String>();
    new Bootstrap()
        .group(loop)
        .channel(EpollDomainDatagramChannel.class)
        .handler(
            new SimpleChannelInboundHandler<DomainDatagramPacket>() {
              @Override
              protected void channelRead0(
                  ChannelHandlerContext context, DomainDatagramPacket packet) {
                states.add(packet.content().toString(UTF_8));
              }
            })
        .bind(new DomainSocketAddress(socket.replaceFirst("^@", "\0")))
        .sync();
    return states;
  }
}
