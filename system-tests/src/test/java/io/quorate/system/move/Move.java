package io.quorate.system.move;

import static io.quorate.test.Patience.PATIENCE;

import io.quorate.client.QuorateClient;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import io.quorate.system.Leftovers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// A real etcd, and as many nodes of Quorate that will take over its ports.
public final class Move implements AutoCloseable {
  /// The host of etcd. Unlike 127.0.0.1, it is not in every certificate.
  private static final String HOST = "127.0.0.2";

  public final Cluster cluster;
  public final Path directory;

  private final Path program;
  private final String group;
  private final List<LocalMember> members = new ArrayList<>();
  private final List<NodeProcess> processes = new ArrayList<>();
  private final List<String> options = new ArrayList<>();
  private @Nullable CertificateDirectory certificates;

  /// @param version 3.4, 3.5 or 3.7
  public Move(String name, String version, int size, String group) throws IOException {
    this.program =
        switch (version) {
          case "3.4" -> EtcdTools.etcdOfDebian();
          case "3.5" -> EtcdTools.etcd35();
          default -> EtcdTools.etcd();
        };
    this.group = group;
    this.cluster = Cluster.of(size, name);
    this.directory = cluster.data(1).getParent();
    for (int number = 1; number <= size; number++) {
      members.add(new LocalMember("e" + number, HOST, FreePorts.next(), FreePorts.next()));
      processes.add(new NodeProcess(directory.resolve("e" + number + ".log")));
    }
  }

  /// Turns on mutual TLS. etcd and Quorate then both present the certificate `server`, and the
  /// commands use the certificate `client`.
  public CertificateDirectory useTls() throws IOException {
    certificates = CertificateDirectory.open(directory.resolve("certificates"));
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addClient("client", end);
    certificates.addNode("server", List.of(HOST), end);
    options.addAll(
        List.of(
            "--cacert=" + certificates.certificate(CertificateDirectory.CA),
            "--cert=" + certificates.certificate("client"),
            "--key=" + certificates.key("client")));
    return certificates;
  }

  private List<String> secured(List<String> flags) {
    var all = new ArrayList<>(flags);
    if (certificates != null) {
      all.replaceAll(
          flag -> flag.contains("-client-urls") ? flag.replace("http://", "https://") : flag);
      all.addAll(
          List.of(
              "--cert-file=" + certificates.certificate("server"),
              "--key-file=" + certificates.key("server"),
              "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA)));
    }
    return all;
  }

  public Move start() throws IOException {
    try {
      for (int number = 1; number <= members.size(); number++) {
        startEtcd(number);
        startNode(number);
      }
      for (int number = 1; number <= members.size(); number++) {
        cluster.awaitReady(number);
      }
      awaitEtcd();
      return this;
    } catch (AssertionError | RuntimeException e) {
      close();
      throw e;
    }
  }

  public void awaitEtcd() {
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() ->
            etcdctl("member", "list").exit() == 0
                && !etcdctl("get", "x").err().contains("deadline"));
  }

  /// @param more flags that replace the usual ones
  public void startNode(int number, String... more) throws IOException {
    var flags = cluster.flags(number);
    var old = members.get(number - 1).clientUrl() + (group.equals("default") ? "" : "/" + group);
    flags.add("--take-over-client-urls=" + old);
    if (!group.equals("default")) {
      flags.replaceAll(
          flag -> flag.startsWith("--advertise-client-urls") ? flag + "," + old : flag);
    }
    var all = secured(flags);
    all.addAll(List.of(more));
    cluster.startWith(number, all.toArray(String[]::new));
  }

  /// @param more further flags
  public void startEtcd(int number, String... more) throws IOException {
    start(program, number, more);
  }

  /// Restarts a member with etcd 3.5.
  public void upgradeEtcd(int number) throws IOException {
    start(EtcdTools.etcd35(), number);
  }

  public boolean runsEtcd(int number) {
    return processes.get(number - 1).process().isAlive();
  }

  private void start(Path etcd, int number, String... more) throws IOException {
    var member = members.get(number - 1);
    var process = processes.get(number - 1);
    process.kill();
    var flags = secured(member.flags(members, "etcd", directory.resolve(member.name())));
    flags.addAll(List.of(more));
    process.start(List.of(etcd.toString()), flags);
    Files.writeString(pidFile(number), String.valueOf(process.process().pid()));
  }

  private Path pidFile(int number) {
    return directory.resolve("e" + number + ".pid");
  }

  public void killEtcd(int number) throws IOException {
    Files.deleteIfExists(pidFile(number));
    processes.get(number - 1).kill();
  }

  /// The shell command that kills the members of etcd that run.
  public String killCommand() {
    return "for file in %s/*.pid; do [ ! -f $file ] || { kill -9 $(cat $file) && rm $file; }; done"
        .formatted(directory);
  }

  /// The addresses of etcd, and later of Quorate.
  public String oldEndpoints() {
    return members.stream().map(LocalMember::endpoint).collect(Collectors.joining(","));
  }

  /// A client of the old addresses.
  public QuorateClient connect() {
    return QuorateClient.builder()
        .endpoints(oldEndpoints())
        .timeout(PATIENCE)
        .retryFor(PATIENCE)
        .build();
  }

  /// Calls the old addresses.
  public ProcessBuilder etcdctlLine(String... arguments) {
    var line =
        EtcdTools.etcdctl(
            certificates == null ? oldEndpoints() : oldEndpoints().replace("127.", "https://127."),
            arguments);
    line.command().addAll(1, options);
    return line;
  }

  /// Puts a key through etcd's v2 API. It needs an earlier call of [#useTls].
  public void putKeyOfV2() throws IOException, InterruptedException {
    var curl = new ArrayList<>(List.of("curl", "--fail", "--noproxy", "*", "-XPUT", "-dvalue=1"));
    options.forEach(option -> curl.addAll(List.of(option.split("=", 2))));
    curl.add("https://%s/v2/keys/leader".formatted(members.getFirst().endpoint()));
    Cluster.run(curl).success();
  }

  public Ran etcdctl(String... arguments) throws IOException, InterruptedException {
    return Cluster.run(etcdctlLine(arguments));
  }

  /// The command line of `quorate move`.
  public List<String> line(String step, String... more) {
    var command =
        Cluster.quorate(
            "move", step, "--endpoints=" + cluster.endpoints(), "--group=" + group, "--timeout=15");
    command.addAll(options);
    command.addAll(List.of(more));
    return command;
  }

  public Ran run(String step, String... more) throws IOException, InterruptedException {
    return Cluster.run(new ProcessBuilder(line(step, more)), PATIENCE.multipliedBy(4));
  }

  public Follow startFollowing(String... more) throws IOException {
    var command = line("follow", more);
    command.add("--from=" + oldEndpoints());
    return new Follow(command);
  }

  /// Returns when the group has caught up.
  public Follow follow(String... more) throws IOException {
    var follow = startFollowing(more);
    try {
      follow.await("follows etcd");
      return follow;
    } catch (AssertionError | RuntimeException e) {
      follow.close();
      throw e;
    }
  }

  public Ran cutOver(String... more) throws IOException, InterruptedException {
    return run(
        "cut-over",
        Stream.concat(Stream.of("--stop=" + killCommand()), Stream.of(more))
            .toArray(String[]::new));
  }

  @Override
  public void close() {
    processes.forEach(NodeProcess::kill);
    members.forEach(member -> Leftovers.add(directory.resolve(member.name())));
    cluster.close();
  }
}
