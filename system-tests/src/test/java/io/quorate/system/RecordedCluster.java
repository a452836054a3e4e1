package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.base.FeatureLevel;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Nodes of this build on data directories that a release has written: see
/// `compat/released/README.md`. Nodes are numbered from 1. Closing it ends all processes.
///
/// The data contain the addresses of their nodes, and several recordings have the same addresses.
/// Within one process, a cluster waits until its addresses are free.
public final class RecordedCluster implements AutoCloseable {
  private static final Map<String, Semaphore> NETS = new ConcurrentHashMap<>();

  private final Path directory;
  private final String net;
  private final List<LocalMember> members;
  private final Cluster processes;
  private @Nullable String rootPassword;

  /// Unpacks a recording without starting its nodes.
  ///
  /// @param recording its name has the number of nodes, as in `raft-3-TERM.tar.gz`
  /// @param test distinguishes the directories of tests that use the same recording
  public RecordedCluster(Path recording, String test) throws IOException, InterruptedException {
    int size = Integer.parseInt(recording.getFileName().toString().split("-", 3)[1]);
    var name = nameOf(recording, test);
    processes = Cluster.of(size, name);
    directory = unpack(recording, Path.of("target", "it", name, "data"));
    net = Files.readString(directory.resolve("net")).strip();
    members =
        IntStream.rangeClosed(1, size)
            .mapToObj(node -> new LocalMember("n" + node, host(node), 2379, 2380))
            .toList();
    NETS.computeIfAbsent(net, _ -> new Semaphore(1, true)).acquire();
  }

  /// A name for [Cluster#of] that no other test or recording has.
  public static String nameOf(Path recording, String test) {
    return "released/%s/%s-%s"
        .formatted(test, Releases.versionOf(recording), recording.getFileName());
  }

  /// Unpacks a recording into a directory, which it empties first.
  public static Path unpack(Path recording, Path directory)
      throws IOException, InterruptedException {
    var target = Directories.recreate(directory.toAbsolutePath());
    Cluster.run(List.of("tar", "-xf", recording.toString(), "-C", target.toString())).success();
    return target;
  }

  /// Sets root's password, which a recording with access control needs.
  public RecordedCluster withRootPassword(String password) {
    rootPassword = password;
    return this;
  }

  /// A file or directory of the recording, such as `expected` or `n1`.
  public Path file(String name) {
    return directory.resolve(name);
  }

  /// Returns the `Cluster` that holds the processes and their logs. That object does not know the
  /// recorded addresses and directories.
  public Cluster processes() {
    return processes;
  }

  public String host(int node) {
    return "127.86.%s.%s".formatted(net, node);
  }

  public String endpoint(int node) {
    return members.get(node - 1).endpoint();
  }

  public List<String> endpoints() {
    return members.stream().map(LocalMember::endpoint).toList();
  }

  /// Starts a node without waiting for it.
  public void launch(int node) throws IOException {
    var flags = members.get(node - 1).flags(members, "released-" + net, file("n" + node));
    flags.add("--warm-up=0s");
    flags.addAll(processes.addedFlags(node));
    if (Files.exists(file("zone"))) {
      flags.add("--zone=" + Files.readString(file("zone")).strip() + node);
    }
    if (Files.exists(file("tree"))) {
      flags.add("--listen-zookeeper-urls=tcp://%s:2181/tree".formatted(host(node)));
    }
    processes.startWith(node, flags.toArray(String[]::new));
  }

  public void launchAll() throws IOException {
    for (int node = 1; node <= members.size(); node++) {
      launch(node);
    }
  }

  /// Starts all nodes, and waits until they serve and [have risen][#awaitCurrentLevel].
  ///
  /// @return their endpoints
  public List<String> start() throws IOException {
    launchAll();
    IntStream.rangeClosed(1, members.size()).forEach(processes::awaitReady);
    awaitCurrentLevel(IntStream.rangeClosed(1, members.size()).toArray());
    return endpoints();
  }

  /// Waits until each group has the feature level of this build, on all its replicas. These nodes
  /// must include the voters of each placed group.
  public void awaitCurrentLevel(int... nodes) {
    awaitLevel(FeatureLevel.UNDERSTOOD, nodes);
  }

  public void awaitLevel(long level, int... nodes) {
    var endpoints = IntStream.of(nodes).mapToObj(this::endpoint).toList();
    var builder = QuorateClient.builder().endpoints(endpoints).timeout(PATIENCE).retryFor(PATIENCE);
    if (rootPassword != null) {
      builder.user("root", rootPassword);
    }
    try (var client = builder.build()) {
      var placement = client.membership().placement();
      var groups = client.groups().list();
      assertThat(groups).isNotEmpty();
      for (var group : groups) {
        var name = group.name();
        // A group without placement has a replica on each node.
        int replicas = placement.group(name).map(at -> at.voters().size()).orElse(nodes.length);
        Awaitility.await()
            .pollInSameThread()
            .untilAsserted(() ->
                assertThat(levelsOf(name, endpoints).values())
                    .as("the feature levels of %s", name)
                    .hasSizeGreaterThanOrEqualTo(replicas)
                    .containsOnly(level));
      }
    }
  }

  /// The feature level of a group at each node that answers, by node id. A node without a replica
  /// of the group does not answer.
  private Map<Long, Long> levelsOf(String group, List<String> endpoints) {
    var levels = new HashMap<Long, Long>();
    for (var endpoint : endpoints) {
      try {
        var status = statusOf(group, endpoint);
        status
            .getReplicasList()
            .forEach(at -> levels.put(status.getNodeId(), at.getFeatureLevel()));
      } catch (StatusRuntimeException _) {
        // The caller notices if too few replicas have answered.
      }
    }
    return levels;
  }

  private InspectStatusResponse statusOf(String group, String endpoint) {
    try (var node = Node.at(endpoint)) {
      var headers = new Metadata();
      headers.put(Metadata.Key.of(Headers.GROUP, Metadata.ASCII_STRING_MARSHALLER), group);
      if (rootPassword != null) {
        var login = AuthenticateRequest.newBuilder().setName("root").setPassword(rootPassword);
        headers.put(
            Metadata.Key.of(Headers.TOKEN, Metadata.ASCII_STRING_MARSHALLER),
            AuthGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .authenticate(login.build())
                .getToken());
      }
      return InspectGrpc.newBlockingStub(node.channel())
          .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
          .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .status(InspectStatusRequest.getDefaultInstance());
    }
  }

  @Override
  public void close() {
    try {
      processes.close();
      Leftovers.add(directory);
    } finally {
      NETS.computeIfAbsent(net, _ -> new Semaphore(1, true)).release();
    }
  }
}
