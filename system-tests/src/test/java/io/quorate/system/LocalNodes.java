package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import io.quorate.cli.output.Results;
import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.Servers;
import io.quorate.server.net.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Nodes in this process that take any flags. They start much faster than those of a [Cluster].
/// Nodes are numbered from 1.
public final class LocalNodes implements AutoCloseable {

  /// A flag for an election timeout so long that the leader stays, however slow the host is.
  public static final String STEADY = "--election-timeout=50000";

  /// A flag for a moderate election timeout, for clusters that begin with an election, which may
  /// have to be repeated.
  public static final String CALM = "--election-timeout=5000";

  private final Path directory;
  private final List<LocalMember> members;
  private final Map<Integer, Server> running = new TreeMap<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<QuorateClient> clients = new ArrayList<>();
  private boolean hasAuth;

  /// Prepares the nodes without starting them.
  public LocalNodes(Path directory, int size) throws IOException {
    this.directory = directory;
    this.members = new ArrayList<>(LocalMember.onFreePorts(size));
  }

  /// Returns an Awaitility wait with the tests' usual time limit and a short poll interval.
  public static ConditionFactory await() {
    return Awaitility.await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20));
  }

  public LocalMember member(int node) {
    return members.get(node - 1);
  }

  public Path data(int node) {
    return directory.resolve(member(node).name());
  }

  /// Gives all nodes `https` URLs.
  public void useTls() {
    members.replaceAll(member -> member.usingTls(true));
  }

  /// Starts all nodes, and waits until they serve.
  ///
  /// @param flags they override the names, directories and addresses of the nodes
  public void start(String... flags) throws Exception {
    for (int node = 1; node <= members.size(); node++) {
      launch(node, member(node).flags(members, "test", data(node)), flags);
    }
    for (var server : running.values()) {
      server.ready().get(PATIENCE_SECONDS, SECONDS);
    }
  }

  /// Adds a voter, and waits until it votes. The leader stays, so no election is needed.
  public void grow(String... flags) throws Exception {
    int node = members.size() + 1;
    members.add(LocalMember.onLoopback(node, FreePorts.next(), FreePorts.next()));
    var membership = client(1).membership();
    membership.add(List.of(member(node).peerUrl()));
    launch(node, member(node).joinFlags(members, "test", data(node)), flags);
    server(node).ready().get(PATIENCE_SECONDS, SECONDS);
    await().until(() -> membership.changes().isSettled());
  }

  private void launch(int node, List<String> flags, String... more) throws Exception {
    var all = new ArrayList<>(flags);
    all.addAll(List.of(more));
    running.put(node, Server.start(ServerConfig.parse(all, Map.of()), failures::add));
  }

  public Server server(int node) {
    return Objects.requireNonNull(running.get(node), "the node does not run");
  }

  /// Stops a node without handing over its leadership.
  public void stop(int node) throws InterruptedException {
    server(node).stopWithoutHandover();
    running.remove(node);
  }

  /// Enables authentication. Later clients and commands are root's.
  public void enableAuth() {
    var auth = client(1).auth();
    auth.addUser("root", Homes.PASSWORD);
    auth.grantRole("root", "root");
    auth.enable();
    hasAuth = true;
  }

  /// A client of one node. It is closed with the nodes.
  public QuorateClient client(int node) {
    var builder = QuorateClient.builder();
    return client(node, hasAuth ? builder.user("root", Homes.PASSWORD) : builder);
  }

  public QuorateClient client(int node, ClientBuilder builder) {
    var client =
        builder.endpoints(member(node).endpoint()).timeout(PATIENCE).retryFor(PATIENCE).build();
    clients.add(client);
    return client;
  }

  /// Runs a command of `quorate` in this process at the first node, and requires its success.
  ///
  /// @return its standard output
  public String command(String... arguments) {
    var all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=" + member(1).endpoint());
    all.add("--timeout=" + PATIENCE_SECONDS);
    if (hasAuth) {
      all.add("--user=root:" + Homes.PASSWORD);
    }
    var errors = new StringWriter();
    var output = new ByteArrayOutputStream();
    int exit =
        Main.commandLine(arguments)
            .setOut(new Results(output).writer())
            .setErr(new PrintWriter(errors, true))
            .execute(all.toArray(String[]::new));
    assertThat(exit).as("%s: %s", all, errors).isZero();
    return output.toString(UTF_8);
  }

  public static Socket connect(int port) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  /// The first node's whole response to an HTTP request.
  ///
  /// @param request the method and the path
  public String http(String request, String body, String... headers) throws IOException {
    var lines = new ArrayList<>(List.of(request + " HTTP/1.1", "Connection: close"));
    lines.addAll(List.of(headers));
    if (lines.stream().noneMatch(line -> line.startsWith("Host:"))) {
      lines.add("Host: localhost");
    }
    lines.addAll(List.of("Content-Length: " + body.length(), "", body));
    try (var socket = connect(member(1).clientPort())) {
      socket.getOutputStream().write(String.join("\r\n", lines).getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /// The value of a series in the first node's metrics.
  public double metric(String series) throws IOException {
    return http("GET /metrics", "")
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElseThrow(() -> new AssertionError("there is no series " + series));
  }

  @Override
  public void close() {
    clients.forEach(QuorateClient::close);
    Servers.stopAll(running.values());
    assertThat(failures).isEmpty();
  }
}
