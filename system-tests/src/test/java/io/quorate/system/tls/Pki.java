package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.TlsFile;
import io.quorate.server.disk.Directories;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// The certificates of a test, and connections that use them.
record Pki(CertificateDirectory files) {
  /// Makes a CA and a client called root, in a new directory below `target/`.
  static Pki create(String name) throws IOException {
    var directory = Path.of("target", "it", name + "-certs").toAbsolutePath();
    Directories.delete(directory);
    var files = CertificateDirectory.open(directory);
    files.addClient("root", inDays(365));
    return new Pki(files);
  }

  static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days));
  }

  Path ca() {
    return files.certificate(CertificateDirectory.CA);
  }

  /// The flags for mutual TLS with clients and peers.
  List<String> flags(String node) {
    var flags = new ArrayList<String>();
    for (var prefix : List.of("--", "--peer-")) {
      flags.add(prefix + "cert-file=" + files.certificate(node));
      flags.add(prefix + "key-file=" + files.key(node));
      flags.add(prefix + "trusted-ca-file=" + ca());
    }
    flags.add("--client-crl-file=" + files.revocationList());
    flags.add("--peer-crl-file=" + files.revocationList());
    return flags;
  }

  /// The flags of a node, with https in all URLs.
  static List<String> withHttps(Cluster cluster, int node) {
    return cluster.flags(node).stream().map(flag -> flag.replace("http://", "https://")).toList();
  }

  /// Starts a node with mutual TLS.
  void start(Cluster cluster, int node, String certificate, String... more) throws IOException {
    var flags = new ArrayList<>(withHttps(cluster, node));
    flags.addAll(flags(certificate));
    flags.addAll(List.of(more));
    cluster.startWith(node, flags.toArray(String[]::new));
  }

  /// Runs `etcdctl` as root at one node, and returns its output.
  String etcdctl(Cluster cluster, int node, String... arguments)
      throws IOException, InterruptedException {
    var etcdctl = EtcdTools.etcdctl("https://" + cluster.endpoint(node), arguments);
    etcdctl.command().addAll(clientFlags("root"));
    return Cluster.run(etcdctl).success();
  }

  /// The flags with which `quorate` or `etcdctl` trusts this CA and logs in as a user.
  List<String> clientFlags(String user) {
    return List.of(
        "--cacert=" + ca(), "--cert=" + files.certificate(user), "--key=" + files.key(user));
  }

  KeyAndChain pair(String name) {
    return KeyAndChain.of(TlsFile.read(files.certificate(name)), TlsFile.read(files.key(name)));
  }

  /// A client that trusts this CA. It resumes its sessions.
  SSLContext client(@Nullable KeyAndChain own) throws IOException {
    var builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(TlsFile.read(ca()).certificates());
    if (own != null) {
      builder.keyManager(own.key(), own.chain());
    }
    return ((JdkSslContext) builder.build()).context();
  }

  static SSLSocket connect(SSLContext client, int port) throws IOException {
    var socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  /// All that a port answers; empty if it refuses the client.
  static String exchange(SSLContext client, int port, String request) throws IOException {
    try (var socket = connect(client, port)) {
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (SSLException | SocketException e) {
      return "";
    }
  }

  static String get(SSLContext client, int port, String path) throws IOException {
    return exchange(
        client,
        port,
        "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".formatted(path));
  }
}
