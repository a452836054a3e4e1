package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.client.ByteSequence;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.disk.Directories;
import io.quorate.server.tls.Issuer;
import io.quorate.server.tls.PemFiles;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Connects the commands and the Java client to a node that requires client certificates.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TlsCommandsIT {
  private final Instant end = Instant.now().plus(Duration.ofDays(90));

  private final Path directory = Path.of("target", "it", "tls-commands").toAbsolutePath();
  private final Issuer issuer = Issuer.create("test CA", end);
  private final EmbeddedCluster cluster;
  private final String endpoint;

  TlsCommandsIT() throws IOException {
    Directories.delete(directory);
    Files.createDirectories(directory);
    var other = Issuer.create("other CA", end);
    save("ca", issuer.ca());
    save("other-ca", other.ca());
    save("node", issuer.node("node", List.of("127.0.0.1"), end));
    save("app", issuer.client("app", end));
    save("old", issuer.client("old", Instant.now().minusSeconds(60)));
    save("stranger", other.client("stranger", end));
    cluster = EmbeddedCluster.builder().tls(crt("ca"), crt("node"), key("node")).start();
    endpoint = cluster.addresses().getFirst().replace("https://", "");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void save(String name, KeyAndChain made) throws IOException {
    PemFiles.create(made, crt(name), key(name));
  }

  private Path crt(String name) {
    return directory.resolve(name + ".crt");
  }

  private Path key(String name) {
    return directory.resolve(name + ".key");
  }

  private Cluster.Ran run(String address, String arguments) throws Exception {
    var words = Cluster.quorate("--timeout=600", "--endpoints=" + address);
    for (var word : arguments.split(" ", -1)) {
      words.add(word.replace("=@", "=" + directory + "/"));
    }
    return Cluster.run(words);
  }

  /// Asserts that a command fails with the given cause. The command's own timeout is longer than a
  /// test waits for it, so it must fail before that timeout.
  private void fails(String address, String arguments, String cause) throws Exception {
    var ran = run(address, arguments);
    assertThat(ran.exit()).as(ran.err()).isPositive();
    assertThat(ran.err()).hasLineCount(1).contains(cause);
  }

  @Test
  @Tag(Suite.DOOR)
  void optionsAndVariablesNameTheFiles() throws Exception {
    run(endpoint, "--cacert=@ca.crt put a 1 --cert=@app.crt --key=@app.key").success();
    var get = new ProcessBuilder(Cluster.quorate("get", "a", "--endpoints=https://" + endpoint));
    get.environment().put("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
    get.environment().put("ETCDCTL_CERT", crt("app").toString());
    get.environment().put("ETCDCTL_KEY", key("app").toString());
    assertThat(Cluster.run(get).success()).isEqualTo("1");
  }

  @Test
  void eachMistakeGetsOneLineWithItsCause() throws Exception {
    var app = " --cert=@app.crt --key=@app.key";
    fails(endpoint, "lock a", "it expects TLS");
    fails(endpoint, "watch a --cacert=@other-ca.crt" + app, "unknown CA, \"CN=test CA\"");
    fails(
        endpoint.replace("127.0.0.1", "localhost"),
        "lock a --cacert=@ca.crt" + app,
        "valid for 127.0.0.1, but not for localhost");
    fails(endpoint, "get a --cacert=@ca.crt", "requires a client certificate");
    fails(
        endpoint, "get a --cacert=@ca.crt --cert=@old.crt --key=@old.key", "\"CN=old\" expired at");
    fails(endpoint, "get a --cacert=@ca.crt --cert=@app.crt --key=@old.key", "does not belong to");
    try (var plain = EmbeddedCluster.start()) {
      fails(plain.addresses().getFirst(), "get a --cacert=@ca.crt", "does not answer with TLS");
    }
  }

  @Test
  void clientRefusesAnExpiredNode() throws Exception {
    var expired = issuer.node("expired", List.of("127.0.0.1"), Instant.now().minusSeconds(60));
    var ssl =
        GrpcSslContexts.configure(SslContextBuilder.forServer(expired.key(), expired.chain()))
            .build();
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(ssl)
            .build()
            .start();
    try {
      fails("127.0.0.1:" + server.getPort(), "get a --cacert=@ca.crt", "\"CN=expired\" expired at");
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void clientTakesRenewedFilesForItsNextConnection() throws Exception {
    Files.copy(crt("stranger"), crt("renewed"));
    Files.copy(key("stranger"), key("renewed"));
    try (var client = cluster.client().clientCertificate(crt("renewed"), key("renewed")).build()) {
      assertThatThrownBy(() -> client.get("a"))
          .hasMessageContaining("client certificate CN=stranger");
      Files.copy(crt("app"), crt("renewed"), StandardCopyOption.REPLACE_EXISTING);
      assertThatThrownBy(() -> client.get("a"))
          .hasMessageContaining("client certificate CN=stranger");
      Files.copy(key("app"), key("renewed"), StandardCopyOption.REPLACE_EXISTING);
      assertThat(client.put("renewed", "1").revision()).isPositive();
    }
  }

  @Test
  void jarOfTheClientNeedsNoNativeCode() throws Exception {
    try (var jar = new ZipFile(Built.CLIENT_JAR.toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName)).noneMatch(name -> name.endsWith(".so"));
    }
    var source =
        """
        import io.quorate.client.*;
        import java.nio.file.Path;

        public class Program {
          public static void main(String[] words) {
            var builder = QuorateClient.builder().endpoints(words[0]).caCertificate(Path.of("ca.crt"));
            try (var client = builder.build()) {
              client.get("jar");
            } catch (QuorateException e) {
              System.out.println(e.getMessage());
            }
            try (var client = builder.clientCertificate(Path.of("app.crt"), Path.of("app.key")).build()) {
              client.put("jar", "works");
            }
          }
        }
        """;
    Files.writeString(directory.resolve("Program.java"), source);
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var program =
        new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            Built.CLIENT_JAR.toString(),
            "Program.java",
            endpoint);
    assertThat(Cluster.run(program.directory(directory.toFile())).success())
        .contains("requires a client certificate");
    try (var client = cluster.connect()) {
      assertThat(client.get("jar").orElseThrow().value()).isEqualTo(ByteSequence.of("works"));
    }
  }
}
