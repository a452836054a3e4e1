package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.SocketFactory;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The port refuses bad input and strangers, and its other clients notice nothing.
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
@Tag(Suite.VARIANTS)
class TreeGuardsIT {
  private static final int NO_AUTH = KeeperException.Code.NOAUTH.intValue();

  private static CreateRequest creation(String path, int bytes) {
    return new CreateRequest(path, new byte[bytes], Ids.OPEN_ACL_UNSAFE, 0);
  }

  private static void sendAndAwaitClose(int port, byte[] bytes) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.getOutputStream().write(bytes);
    RawSession.awaitClosed(socket);
  }

  @Test
  void badInputHarmsNoOtherClient() throws Exception {
    try (var cluster =
            TreeCluster.withGroup(
                1, "input", Suite.CLIENT_LOOPS, "--zookeeper-max-session-timeout=1h");
        var bystander = TreeCluster.connect(cluster.addresses())) {
      int port = cluster.port(1);
      var silent = new Socket(InetAddress.getLoopbackAddress(), port);
      var owned = bystander.create("/kept", new byte[1], Ids.READ_ACL_UNSAFE, CreateMode.EPHEMERAL);

      sendAndAwaitClose(port, "GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      sendAndAwaitClose(port, new byte[] {-1, -1, -1, -1});
      sendAndAwaitClose(port, new byte[] {0, 0, 0, 1, 7});
      assertThat(cluster.ask(1, "dump")).contains("not in the whitelist");
      probeWithHalfClosedConnections(port);
      refuseWrongRequests(port);
      sendDamagedRequests(port);
      closeSessionsWithoutWaiting(port, bystander);
      cutOffAClientThatReadsNothing(port, bystander);
      RawSession.awaitClosed(silent);

      assertThat(bystander.exists(owned, false).getEphemeralOwner())
          .isEqualTo(bystander.getSessionId());
      for (var reason :
          List.of(
              "it does not speak ZooKeeper's protocol",
              "--max-request-bytes is",
              "only with --zookeeper-jaas-file",
              "does not read its events")) {
        cluster.nodes.awaitLog(1, reason);
      }
      assertThat(cluster.nodes.log(1)).doesNotContain("Exception", "ERROR");
    }
  }

  private static void probeWithHalfClosedConnections(int port) throws IOException {
    for (int i = 0; i < 50; i++) {
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.getOutputStream().write("ruok".getBytes(UTF_8));
        socket.shutdownOutput();
        assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("imok");
      }
    }
  }

  private static void refuseWrongRequests(int port) throws IOException {
    var session = new RawSession(port);
    assertThat(session.call(OpCode.create, new SyncRequest("/cut")).header().getErr())
        .isEqualTo(-5);
    assertThat(session.call(OpCode.reconfig).header().getErr()).isEqualTo(-123);
    var ofSasl = session.call(OpCode.sasl);
    assertThat(ofSasl.header().getErr()).isEqualTo(-115);
    assertThat(ofSasl.body().readBuffer("token")).isNull();
    RawSession.awaitClosed(session.socket());

    assertThat(session.connect(port)).isPositive();
    assertThat(session.call(4711).header().getErr()).isEqualTo(-6);
    RawSession.awaitClosed(session.socket());

    session.connect(port);
    assertThat(session.call(OpCode.create, creation("/large", 1 << 20)).header().getErr()).isZero();
    session.socket().getOutputStream().write(new byte[] {1, 0, 0, 0});
    RawSession.awaitClosed(session.socket());

    session.forgePassword();
    assertThat(session.connect(port)).isZero();
    RawSession.awaitClosed(session.socket());
  }

  /// The sessions last an hour, so only their requests can end them in time.
  private static void closeSessionsWithoutWaiting(int port, ZooKeeper observer) throws Exception {
    for (int i = 0; i < 10; i++) {
      var path = "/lock" + i;
      try (var session = new RawSession(port, SocketFactory.getDefault(), 3_600_000)) {
        session.call(OpCode.create, new CreateRequest(path, null, Ids.OPEN_ACL_UNSAFE, 1));
        session.send(OpCode.create, RawSession.encode(creation(path + "-last", 1)));
        session.send(OpCode.closeSession, new byte[0]);
        session.socket().shutdownOutput();
        Awaitility.await().until(() -> observer.exists(path, false) == null);
      }
      assertThat(observer.exists(path + "-last", false)).isNotNull();
    }
  }

  /// Each request gets a reply, whatever its body is.
  private static void sendDamagedRequests(int port) throws IOException {
    var random = new Random(1);
    var requests = new DrawnTreeRequests(random);
    try (var session = new RawSession(port)) {
      for (int i = 0; i < (Suite.isFull() ? 50_000 : 1_500); i++) {
        var request = requests.next();
        var body = RawSession.encode(request.body().toArray(Record[]::new));
        if (body.length > 0 && request.opCode() != OpCode.auth) {
          body[random.nextInt(body.length)] = (byte) random.nextInt();
          session.send(
              request.opCode(),
              random.nextInt(5) > 0 ? body : Arrays.copyOf(body, random.nextInt(body.length)));
          assertThat(session.reply().header().getErr()).as("%s", request).isNotIn(-1, -3);
        }
      }
    }
  }

  private static void cutOffAClientThatReadsNothing(int port, ZooKeeper writer) throws Exception {
    var path =
        writer.create(
            "/kept-" + "n".repeat(100_000), null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    var session = new RawSession(port);
    session.call(OpCode.addWatch, new AddWatchRequest(path, 0));
    for (int i = 0; i < 300; i++) {
      writer.setData(path, null, -1);
    }
    RawSession.awaitClosed(session.socket());
  }

  @Test
  void unreadRepliesStopNeitherTheNodeNorABystander() throws Exception {
    int port = FreePorts.next();
    try (var cluster =
        Cluster.of(
            1,
            "zookeeper-unread",
            "--listen-zookeeper-urls=tcp://127.0.0.1:%s/tree".formatted(port))) {
      var program = Cluster.quorate("server");
      program.add(1, "QUORATE_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1");
      cluster.useProgram(1, program);
      cluster.startAll().command("group", "create", "tree").success();
      var bystander = new RawSession(port);
      bystander.call(OpCode.create, creation("/large", 1_000_000));
      var get = new GetDataRequest("/large", false);
      var hogs = new ArrayList<RawSession>();
      for (int i = 0; i < 80; i++) {
        hogs.add(new RawSession(port));
        var parts = new ArrayList<Record>();
        for (int part = 0; part < (i % 2 == 0 ? 7 : 30); part++) {
          parts.addAll(List.of(new MultiHeader(OpCode.getData, false, -1), get));
        }
        parts.add(new MultiHeader(-1, true, -1));
        hogs.getLast().send(OpCode.multiRead, RawSession.encode(parts.toArray(Record[]::new)));
      }
      cluster.awaitLog(1, "has not read its responses");

      assertThat(bystander.call(OpCode.exists, get).header().getErr()).isZero();
      // A large read waits for room, and keeps its connection.
      bystander.send(OpCode.getData, RawSession.encode(get));
      for (var hog : hogs) {
        hog.close();
      }
      assertThat(bystander.reply().header().getErr()).isZero();
      assertThat(cluster.isUp(1)).isTrue();
    }
  }

  @Test
  void operatorCanSetZooKeepersLimits() throws Exception {
    try (var cluster =
            TreeCluster.withGroup(
                1,
                "limits",
                "--zookeeper-max-request-bytes=1048575",
                "--zookeeper-max-client-connections=5");
        var first = new RawSession(cluster.port(1))) {
      int port = cluster.port(1);
      assertThat(first.call(OpCode.create, creation("/fits", 1_000_000)).header().getErr())
          .isZero();
      assertThatThrownBy(() -> first.call(OpCode.create, creation("/large", 1_200_000)))
          .isInstanceOf(IOException.class);
      cluster.nodes.awaitLog(1, "--zookeeper-max-request-bytes is 1048575");

      var open = new ArrayList<RawSession>();
      assertThatThrownBy(
              () -> {
                while (open.size() <= 5) {
                  open.add(new RawSession(port));
                }
              })
          .isInstanceOf(IOException.class);
      cluster.nodes.awaitLog(1, "has 5 connections already");
      open.getFirst().close();
      cluster.awaitServing(1);
    }
  }

  @Test
  void statusNamesAZnodeThatClientsCannotRead() throws Exception {
    try (var cluster = TreeCluster.withGroup(1, "large");
        var session = new RawSession(cluster.port(1))) {
      session.call(OpCode.create, creation("/large", 1_200_000));

      cluster.nodes.awaitLog(1, "the znode /large needs a reply of 1200088 bytes");
      assertThat(cluster.nodes.command("status").err()).contains("/large", "jute.maxbuffer");
      session.call(OpCode.setData, new SetDataRequest("/large", new byte[1], -1));
      assertThat(cluster.nodes.command("status").err()).doesNotContain("/large");

      for (int i = 0; i < 11; i++) {
        session.call(OpCode.create, creation("/large/" + i + "n".repeat(100_000), 0));
      }
      session.call(OpCode.getChildren, new GetDataRequest("/large", false));
      cluster.nodes.awaitLog(1, "the list of the children of /large needs a reply");
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void portOpensNoWayAroundAuthentication() throws Exception {
    var ports =
        List.of(
            FreePorts.next(),
            FreePorts.next(),
            FreePorts.next(),
            FreePorts.next(),
            FreePorts.next());
    var urls =
        "--listen-zookeeper-urls=tcp://127.0.0.1:%s/tree,tcp://127.0.0.1:%s/tree?user=app,tcp://127.0.0.1:%s/tree?user=reader,tcp://127.0.0.1:%s/keys?user=root,tcp://127.0.0.1:%s/missing?user=root"
            .formatted(ports.toArray());
    var superDigest = "--zookeeper-super-digest=" + RealZooKeeper.digestOf("super:secret");
    try (var cluster = Cluster.of(1, "zookeeper-users", urls, superDigest).startAll()) {
      try (var client = cluster.connect()) {
        client.groups().create("tree");
        client.groups().create("keys");
      }
      cluster.command("put", "a", "b", "--group=keys").success();
      var anonymous = new RawSession(ports.get(0));
      for (var line :
          List.of(
              "user add root:secret",
              "user grant-role root root",
              "user add app:secret",
              "user add reader:secret",
              "role add app",
              "role add reader",
              "user grant-role app app",
              "user grant-role reader reader",
              "role grant-permission app readwrite --prefix  --group=tree",
              "role grant-permission reader read --prefix  --group=tree",
              "auth enable")) {
        cluster.command(line.split(" ", -1)).success();
      }

      RawSession.awaitClosed(anonymous.socket());
      for (int refused : List.of(0, 2, 3, 4)) {
        assertThatThrownBy(() -> new RawSession(ports.get(refused)))
            .isInstanceOf(IOException.class);
      }
      for (int port : ports) {
        assertThat(ProbesIT.halfClosing(port, "isro"))
            .isEqualTo(port == ports.get(1) ? "rw" : "null");
      }
      for (var reason :
          List.of(
              "the URL needs ?user=NAME",
              "permission denied",
              "can become a tree",
              "there is no group \"missing\"")) {
        cluster.awaitLog(1, reason);
      }

      var app = new RawSession(ports.get(1));
      assertThat(
              app.call(OpCode.create, new CreateRequest("/a", null, Ids.READ_ACL_UNSAFE, 0))
                  .header()
                  .getErr())
          .isZero();
      assertThat(app.call(OpCode.setData, new SetDataRequest("/a", null, -1)).header().getErr())
          .isEqualTo(NO_AUTH);
      app.call(OpCode.auth, new AuthPacket(0, "digest", "super:secret".getBytes(UTF_8)));
      cluster.command("role", "add", "other", "--user=root:secret").success();
      assertThat(app.call(OpCode.setData, new SetDataRequest("/a", null, -1)).header().getErr())
          .isZero();
      cluster.command("user", "revoke-role", "app", "app", "--user=root:secret").success();
      RawSession.awaitClosed(app.socket());
    }
  }

  @Test
  void certificateNamesTheUser(@TempDir Path directory) throws Exception {
    var certificates = CertificateDirectory.open(directory);
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode("n1", List.of("127.0.0.1"), end);
    certificates.addClient("root", end);
    certificates.addClient("stranger", end);
    int port = FreePorts.next();
    try (var cluster =
        Cluster.of(
                1,
                "zookeeper-tls",
                "--listen-zookeeper-urls=tls://127.0.0.1:%s/tree?user=root".formatted(port),
                "--cert-file=" + certificates.certificate("n1"),
                "--key-file=" + certificates.key("n1"),
                "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA),
                "--client-cert-auth")
            .startAll()) {
      for (var line :
          List.of(
              "group create tree",
              "user add root:secret",
              "user grant-role root root",
              "auth enable")) {
        cluster.command(line.split(" ", -1)).success();
      }

      try (var session = new RawSession(port, socketsOf(certificates, "root"))) {
        assertThat(session.call(OpCode.create, creation("/a", 100_000)).header().getErr()).isZero();
      }
      var stranger = socketsOf(certificates, "stranger");
      assertThatThrownBy(() -> new RawSession(port, stranger)).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> new RawSession(port)).isInstanceOf(IOException.class);
      cluster.awaitLog(1, "permission denied");
      cluster.awaitLog(1, "connect with tls://");
    }
  }

  /// Reads a znode at the client port, from an address that a node does not take for its own.
  private static String getAsStranger(SocketFactory sockets, int port) throws IOException {
    var body = "{\"key\":\"L293bg==\"}";
    var request =
        "POST /v3/kv/range HTTP/1.1\r\n"
            + "Host: localhost\r\n"
            + "Quorate-Group: tree\r\n"
            + "Connection: close\r\n"
            + "Content-Length: %s\r\n\r\n%s".formatted(body.length(), body);
    try (var socket =
        sockets.createSocket("127.0.0.1", port, InetAddress.ofLiteral("127.0.0.9"), 0)) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void clientPortBypassesNoAclUnlessThatIsAllowed(@TempDir Path directory) throws Exception {
    var certificates = CertificateDirectory.open(directory);
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode("n1", List.of("127.0.0.1"), end);
    certificates.addClient("ann", end);
    var plain = SocketFactory.getDefault();
    try (var cluster = TreeCluster.withGroup(1, "acl-bypass")) {
      int port = cluster.nodes.clientPort(1);
      try (var session = new RawSession(cluster.port(1))) {
        assertThat(getAsStranger(plain, port)).contains("200 OK");
        var own = new CreateRequest("/own", new byte[1], Ids.READ_ACL_UNSAFE, 0);
        assertThat(session.call(OpCode.create, own).header().getErr()).isZero();
      }
      assertThat(getAsStranger(plain, port)).contains("403", "--zookeeper-allow-acl-bypass");

      int tlsPort = FreePorts.next();
      cluster.nodes.terminate(1);
      cluster.nodes.start(
          1,
          "--listen-client-urls=http://127.0.0.1:%s,https://127.0.0.1:%s".formatted(port, tlsPort),
          "--cert-file=" + certificates.certificate("n1"),
          "--key-file=" + certificates.key("n1"),
          "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA));
      cluster.awaitServing(1);
      assertThat(getAsStranger(plain, port)).contains("403");
      assertThat(getAsStranger(socketsOf(certificates, "ann"), tlsPort)).contains("\"kvs\"");

      cluster.nodes.terminate(1);
      cluster.nodes.start(1, "--zookeeper-allow-acl-bypass");
      cluster.awaitServing(1);
      assertThat(getAsStranger(plain, port)).contains("\"kvs\"");
    }
  }

  static SocketFactory socketsOf(CertificateDirectory certificates, String user)
      throws IOException {
    var context =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(certificates.certificate(CertificateDirectory.CA).toFile())
            .keyManager(certificates.certificate(user).toFile(), certificates.key(user).toFile())
            .build();
    return ((JdkSslContext) context).context().getSocketFactory();
  }
}
