package io.quorate.system.tls;

import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import io.quorate.client.QuorateClient;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A certificate leads ZooKeeper's clients and programs that use JSON to their tenant. All tenants
/// are created while the nodes run. Their replicas are on n1, so n2 forwards their calls.
@Tag(Suite.SAFETY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
class TenantCertificatesIT {
  private static final String NO_USER = "user name is empty";
  private static final String KEY = "{\"key\":\"a2V5\"}";

  private final Pki pki = Pki.create("tenant-certificates");
  private final Cluster cluster = Cluster.of(2, "tenant-certificates");
  private final List<Integer> treePorts = List.of(FreePorts.next(), FreePorts.next());

  TenantCertificatesIT() throws IOException {}

  @BeforeAll
  void start() throws Exception {
    for (int node = 1; node <= 2; node++) {
      pki.files().addNode("n" + node, List.of("127.0.0.1"), Pki.inDays(365));
      pki.start(
          cluster,
          node,
          "n" + node,
          "--client-cert-auth",
          "--zone=z" + node,
          "--audit-log=" + auditLog(node),
          "--listen-zookeeper-urls=tls://127.0.0.1:" + treePorts.get(node - 1));
    }
    cluster.awaitReady(1);
    cluster.awaitReady(2);

    try (var root = connect("root")) {
      assertThat(ask(1, "isro")).isEqualTo("null");
      root.auth().addUserWithoutPassword("root");
      root.auth().grantRole("root", "root");
      root.auth().enable();

      addUser(root, "proxy@shop"); // a user of the cluster, because no such tenant exists yet
      root.auth().grantRole("proxy@shop", "root");
      for (var group : List.of("solr", "hdfs", "shop")) {
        addTenant(root, group);
      }
      addUser(root, "idle@solr");
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Path auditLog(int node) {
    return pki.ca().resolveSibling("audit" + node);
  }

  private void addUser(QuorateClient root, String name) throws IOException {
    pki.files().addClient(name, Pki.inDays(365));
    root.auth().addUserWithoutPassword(name);
  }

  private void addTenant(QuorateClient root, String group) throws IOException {
    addUser(root, group);
    root.groups().create(group, "", GroupOptions.NONE.replicas(1).zones("z1").owner(group));
    addUser(root, "app@" + group);
    try (var owner = connect(group)) {
      owner.auth().addRole("all");
      owner
          .auth()
          .grantPermission("all", Permission.Access.READWRITE, KeyRange.prefix(ByteSequence.EMPTY));
      owner.auth().grantRole("app", "all");
    }
  }

  private QuorateClient connect(String user) {
    return QuorateClient.builder()
        .endpoints(cluster.endpoint(1))
        .caCertificate(pki.ca())
        .clientCertificate(pki.files().certificate(user), pki.files().key(user))
        .build();
  }

  private ZooKeeper tree(String user, int node) throws IOException {
    var pair =
        Files.readString(pki.files().key(user)) + Files.readString(pki.files().certificate(user));
    var config = new ZKClientConfig();
    config.setProperty("zookeeper.client.secure", "true");
    config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    config.setProperty(
        "zookeeper.ssl.keyStore.location",
        Files.writeString(pki.ca().resolveSibling(user + ".pem"), pair).toString());
    config.setProperty("zookeeper.ssl.keyStore.type", "PEM");
    config.setProperty("zookeeper.ssl.trustStore.location", pki.ca().toString());
    config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    return new ZooKeeper("127.0.0.1:" + treePorts.get(node - 1), 30_000, _ -> {}, config);
  }

  private String ask(int node, String word) throws IOException {
    return Pki.exchange(pki.client(pki.pair("root")), treePorts.get(node - 1), word);
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "shop"})
  void exportHasTheUsersOfTheLoginWhateverTheCertificate(String certified, @TempDir Path folder)
      throws Exception {
    var tenant = "beside-" + certified;
    try (var root = connect("root")) {
      root.auth().addUser(tenant, "secret");
      root.groups().create(tenant, "", GroupOptions.NONE.owner(tenant));
      root.auth().addUserWithoutPassword("cashier@" + tenant);
    }
    try (var shop = connect("shop")) {
      shop.auth().addUserWithoutPassword("stranger-" + certified);
    }
    var export = folder.resolve("export.db");

    Cluster.run(
            Cluster.quorate(
                "snapshot",
                "save",
                "--format=etcd",
                export.toString(),
                "--endpoints=" + cluster.endpoint(1),
                "--cacert=" + pki.ca(),
                "--cert=" + pki.files().certificate(certified),
                "--key=" + pki.files().key(certified),
                "--user=" + tenant + ":secret"))
        .success();

    assertThat(Files.readString(export, StandardCharsets.ISO_8859_1))
        .contains("cashier")
        .doesNotContain("stranger-");
  }

  @Test
  void treesOfTenantsShareOnePort() throws Exception {
    try (var solr = tree("app@solr", 1);
        var hdfs = tree("app@hdfs", 1);
        var forwarded = tree("app@hdfs", 2);
        var owner = tree("solr", 2)) {
      solr.create("/of-solr", null, CREATOR_ALL_ACL, EPHEMERAL);
      forwarded.create("/of-hdfs", null, CREATOR_ALL_ACL, EPHEMERAL);

      assertThat(owner.getChildren("/", false)).contains("of-solr").doesNotContain("of-hdfs");
      assertThat(hdfs.getChildren("/", false)).contains("of-hdfs").doesNotContain("of-solr");
      assertThat(hdfs.getACL("/of-hdfs", null).getFirst().getId().getId()).isEqualTo("CN=app@hdfs");
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(auditLog(1))
                  .content()
                  .containsPattern(
                      "\"user\":\"app@hdfs\".*\"group\":\"hdfs\",\"call\":\"ZooKeeper/Create\""));

      assertThat(ask(2, "isro")).isEqualTo("rw");
      assertThat(ask(1, "srvr")).contains("Zxid: 0x0\n", "Node count: 0\n", "Mode: ");
      assertThat(ask(1, "mntr")).contains("zk_global_sessions\t0\n", "zk_znode_count\t0\n");
    }
  }

  @Test
  void sharedPortRefusesUsersWithoutAHomeOrItsKeys() throws Exception {
    for (var user : List.of("root", "proxy@shop", "idle@solr", "n1")) {
      try (var client = tree(user, 1)) {
        assertThatThrownBy(() -> client.exists("/", false))
            .isInstanceOf(ConnectionLossException.class);
      }
      cluster.awaitLog(1, "the user of the certificate \"CN=%s\" needs a tenant".formatted(user));
    }
  }

  private String send(String user, int node, String head, String body) throws IOException {
    var request =
        "%s\r\nHost: node\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(head, body.length(), body);
    return Pki.exchange(pki.client(pki.pair(user)), cluster.clientPort(node), request);
  }

  @Test
  void jsonTakesOnlyTheCertificateOfATenantsUser() throws Exception {
    var range = "POST /v3/kv/range HTTP/1.1";
    assertThat(send("app@shop", 2, "POST /v3/kv/put HTTP/1.1", KEY)).contains("200 OK");
    try (var owner = connect("shop")) {
      assertThat(owner.get("key")).isPresent();
    }

    for (int node = 1; node <= 2; node++) {
      assertThat(send("app@shop", node, range, KEY)).contains("\"kvs\"");
      assertThat(send("app@shop", node, range + "\r\nAuthorization: wrong", KEY))
          .contains("invalid auth token");
      assertThat(send("idle@solr", node, range, KEY)).contains("permission denied");
      for (var user : List.of("root", "shop", "proxy@shop")) {
        assertThat(send(user, node, range, KEY)).as(user).contains(NO_USER);
      }
    }
  }

  @Test
  void webPageCannotUseTheCertificate() throws Exception {
    var range = " /v3/kv/range HTTP/1.1";
    assertThat(send("app@shop", 1, "POST" + range + "\r\nOrigin: https://node", KEY))
        .contains(NO_USER);
    assertThat(send("app@shop", 1, "POST" + range + "\r\nOrigin: null", KEY)).contains("403");
    // A browser sends no Origin with a GET.
    assertThat(send("app@shop", 1, "GET" + range, KEY)).contains("Method Not Allowed");
  }
}
