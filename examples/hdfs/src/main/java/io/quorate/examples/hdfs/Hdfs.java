package io.quorate.examples.hdfs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider;
import org.apache.hadoop.hdfs.tools.DFSZKFailoverController;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;

/// An unchanged HDFS in this process: a data node, and two name nodes with their failover
/// controllers. The controllers elect the active name node with ZooKeeper's protocol.
public final class Hdfs {
  private static final List<String> NAMES = List.of("nn1", "nn2");
  private static final String ANY_PORT = "127.0.0.1:0";

  private final java.nio.file.Path directory;
  private final Configuration shared = new HdfsConfiguration();
  private final Map<String, NameNode> nameNodes = new ConcurrentHashMap<>();
  private final FileSystem files;

  /// Starts HDFS in this process, with Quorate in the place of ZooKeeper.
  ///
  /// @param zooKeeper the addresses at which Quorate serves ZooKeeper's clients
  /// @param directory the directory for the data of all HDFS nodes
  /// @param settings further settings of Hadoop, such as `ha.zookeeper.acl`
  public Hdfs(String zooKeeper, java.nio.file.Path directory, Map<String, String> settings)
      throws Exception {
    this.directory = directory;
    settings.forEach(shared::set);
    DefaultMetricsSystem.setMiniClusterMode(true);
    // The address of ZooKeeper is the only setting of HDFS that concerns Quorate.
    shared.set("ha.zookeeper.quorum", zooKeeper);
    configureFailover();
    configureStorage();

    NameNode.format(settingsOf(NAMES.get(0)));
    copy(directory.resolve(NAMES.get(0)), directory.resolve(NAMES.get(1)));
    for (var name : NAMES) {
      nameNodes.put(name, new NameNode(settingsOf(name)));
    }
    DataNode.createDataNode(new String[0], new Configuration(shared));
    if (controllerOf(NAMES.get(0)).run(new String[] {"-formatZK", "-force"}) != 0) {
      throw new IOException("cannot create the znodes of HDFS at " + zooKeeper);
    }
    NAMES.forEach(this::startController);
    files = FileSystem.get(shared);
  }

  private void configureFailover() throws IOException {
    shared.set("fs.defaultFS", "hdfs://demo");
    shared.set("dfs.nameservices", "demo");
    shared.set("dfs.ha.namenodes.demo", String.join(",", NAMES));
    shared.set("dfs.ha.automatic-failover.enabled", "true");
    shared.set("dfs.ha.fencing.methods", "shell(true)");
    shared.set(
        "dfs.client.failover.proxy.provider.demo", ConfiguredFailoverProxyProvider.class.getName());
    for (var name : NAMES) {
      shared.set("dfs.namenode.rpc-address.demo." + name, "127.0.0.1:" + freePort());
      shared.set("dfs.namenode.http-address.demo." + name, "127.0.0.1:" + freePort());
      shared.setInt("dfs.ha.zkfc.port.demo." + name, freePort());
    }
  }

  /// Configures where HDFS stores its data. The name nodes share their edit log through a directory
  /// here, whereas a real cluster uses journal nodes.
  private void configureStorage() throws IOException {
    shared.set("dfs.namenode.shared.edits.dir", uriOf("edits"));
    shared.set("dfs.datanode.data.dir", uriOf("blocks"));
    shared.set("dfs.replication", "1");
    for (var address : List.of("address", "http.address", "ipc.address")) {
      shared.set("dfs.datanode." + address, ANY_PORT);
    }
  }

  private String uriOf(String name) throws IOException {
    return Files.createDirectories(directory.resolve(name)).toUri().toString();
  }

  static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private Configuration settingsOf(String name) throws IOException {
    var settings = new Configuration(shared);
    settings.set("dfs.ha.namenode.id", name);
    settings.set("dfs.namenode.name.dir", uriOf(name));
    return settings;
  }

  private static void copy(java.nio.file.Path from, java.nio.file.Path to) throws IOException {
    try (var all = Files.walk(from)) {
      for (var each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
  }

  private DFSZKFailoverController controllerOf(String name) throws IOException {
    return DFSZKFailoverController.create(settingsOf(name));
  }

  private void startController(String name) {
    var thread =
        new Thread(() -> {
          try {
            controllerOf(name).run(new String[0]);
          } catch (Exception e) {
            throw new IllegalStateException("the controller of " + name + " has failed", e);
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  /// The name of the active name node; empty during a failover.
  public Optional<String> active() {
    return nameNodes.keySet().stream()
        .filter(name -> nameNodes.get(name).isActiveState())
        .findAny();
  }

  /// When the active name node became active, in milliseconds since 1970.
  public long activeSince() {
    return nameNodes.get(active().orElseThrow()).getLastHATransitionTime();
  }

  public void stop(String name) {
    nameNodes.remove(name).stop();
  }

  public void write(String path, String text) throws IOException {
    try (var out = files.create(new Path(path))) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  public String read(String path) throws IOException {
    try (var in = files.open(new Path(path))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// The paths in a directory.
  public List<String> list(String path) throws IOException {
    return Arrays.stream(files.listStatus(new Path(path)))
        .map(each -> each.getPath().toUri().getPath())
        .toList();
  }
}
