package io.quorate.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.zookeeper.Kdc;
import io.quorate.system.zookeeper.TreeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/// The program that [ChartIT] runs on a private network. It installs the chart with the secret of
/// `docs/operations/kubernetes.md`, and logs in at each pod with Kerberos. The pods cannot reach
/// the KDC.
public final class KerberosChartRun extends ChartProgram {
  private static final int NODES = 3;
  private static final String JAAS =
      """
      Server {
        com.sun.security.auth.module.Krb5LoginModule required
          useKeyTab=true keyTab="/sasl/keytab" storeKey=true principal="*" isInitiator=false;
      };
      """;

  private final Release release = new Release(api, "quorate", List.of());

  private KerberosChartRun(Path programs) throws Exception {
    super("kerberos-chart", programs);
  }

  /// @param arguments the directory of Kubernetes's programs and of helm
  public static void main(String[] arguments) throws Exception {
    new KerberosChartRun(Path.of(arguments[0])).run();
    System.exit(0);
  }

  private void run() throws Exception {
    try (var kdc = Kdc.start(directory.resolve("kdc"))) {
      install(kdc);
      System.setProperty("java.security.krb5.conf", kdc.krb5Conf().toString());
      System.setProperty(
          "java.security.auth.login.config", kdc.jaasFile("Client", "solr/host").toString());
      System.setProperty("zookeeper.sasl.client.canonicalize.hostname", "false");
      for (int ordinal = 0; ordinal < NODES; ordinal++) {
        logInAt(ordinal);
      }
    }
  }

  private void install(Kdc kdc) throws Exception {
    var services = IntStream.range(0, NODES).mapToObj(each -> "zookeeper/" + release.host(each));
    api.kubectl(
        "create",
        "secret",
        "generic",
        "quorate-sasl",
        "--from-file=" + Files.writeString(directory.resolve("jaas.conf"), JAAS),
        "--from-file=" + kdc.krb5Conf(),
        "--from-file=" + kdc.keytab(services.toArray(String[]::new)));
    release.set(
        "zookeeper[0].port=2181,zookeeper[0].group=solr,flags.warm-up=0s,"
            + "zookeeperSasl.secret=quorate-sasl,zookeeperSasl.kerberos=true,"
            + "flags.zookeeper-remove-host-from-principal=true,"
            + "flags.zookeeper-remove-realm-from-principal=true");
    release.awaitMembers(NODES);
    release.quorate("group", "create", "solr");
  }

  @SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
  private void logInAt(int ordinal) throws Exception {
    try (var client = TreeCluster.connect(release.host(ordinal) + ":2181")) {
      var path = client.create("/n", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT_SEQUENTIAL);
      assertThat(client.getACL(path, null))
          .containsExactly(new ACL(Perms.ALL, new Id("sasl", "solr")));
    }
  }
}
