package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A network with links that fail on demand. Each of its four hosts is a network namespace, and a
/// bridge joins them with the program that uses them.
///
/// That program runs in namespaces of its own, for processes and mounts too. The kernel removes
/// them with everything in them when the program ends, even if it is killed. Their addresses are
/// invisible outside.
public final class PrivateNetwork {
  private static final int HOSTS = 4;

  private static final String SET_UP =
      """
      set -e
      mount -t tmpfs tmpfs /run
      ip link set lo up
      ip link add name bridge0 type bridge
      ip addr add 10.0.0.254/24 dev bridge0
      ip link set bridge0 up
      for i in 1 2 3 4; do
        ip netns add host$i
        ip link add port$i type veth peer name eth0 netns host$i
        ip link set port$i master bridge0 up
        ip -n host$i link set lo up
        ip -n host$i addr add 10.0.0.$i/24 dev eth0
        ip -n host$i link set eth0 up
      done
      exec "$@"
      """;

  private static final String FAIL = "pfifo limit 0";
  private static final String WORK = "noqueue";

  private PrivateNetwork() {}

  /// Runs a program on a new network. If the machine does not allow that, the test is skipped.
  ///
  /// @param program has a method `main`, which can use the methods of this class
  public static Cluster.Ran run(Duration atMost, Class<?> program, String... arguments)
      throws IOException, InterruptedException {
    var tried = Cluster.run(inside("true"));
    if (tried.exit() != 0) {
      throw Tools.missing("NETWORK NAMESPACES", "run them as root, with iproute2: " + tried.err());
    }
    var command =
        inside(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            program.getName());
    command.addAll(List.of(arguments));
    return Cluster.run(new ProcessBuilder(command), atMost);
  }

  private static List<String> inside(String... command) {
    var all =
        new ArrayList<>(
            List.of(
                "unshare",
                "--map-root-user",
                "--net",
                "--mount",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "sh",
                "-c",
                SET_UP,
                "sh"));
    all.addAll(List.of(command));
    return all;
  }

  public static String address(int host) {
    return "10.0.0." + host;
  }

  /// The beginning of a command line that runs a program on a host.
  public static List<String> on(int host) {
    return List.of("nsenter", "--net=/run/netns/host" + host);
  }

  /// Unplugs a host.
  public static void cutOff(int host) {
    run("ip link set port%d down", host);
  }

  /// Breaks all links between a host and the other hosts. The program still reaches it.
  public static void isolate(int host) {
    for (int other = 1; other <= HOSTS; other++) {
      if (other != host) {
        run("ip -n host%d route add blackhole " + address(other), host);
        run("ip -n host%d route add blackhole " + address(host), other);
      }
    }
  }

  /// The host still sends, but receives nothing.
  public static void deafen(int host) {
    run("tc qdisc replace dev port%d root " + FAIL, host);
  }

  /// The host still receives, but what it sends is lost.
  public static void mute(int host) {
    run("tc -n host%d qdisc replace dev eth0 root " + FAIL, host);
  }

  /// Breaks the link between two hosts. Others still reach both.
  public static void separate(int host, int other) {
    run("ip link set port%d type bridge_slave isolated on", host);
    run("ip link set port%d type bridge_slave isolated on", other);
  }

  /// Repairs everything.
  public static void heal() {
    for (int host = 1; host <= HOSTS; host++) {
      run("ip link set port%d type bridge_slave isolated off", host);
      run("tc -n host%d qdisc replace dev eth0 root " + WORK, host);
      run("tc qdisc replace dev port%d root " + WORK, host);
      run("ip link set port%d up", host);
      run("ip -n host%d route flush type blackhole", host);
    }
  }

  private static void run(String command, int host) {
    try {
      var ran = Cluster.run(List.of(command.formatted(host).split(" ")));
      assertThat(ran.exit()).as("%s: %s", command, ran.err()).isZero();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
