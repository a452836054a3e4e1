package io.quorate.system;

import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.network.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The [Hosts] of a private network, with links that fail on demand.
public final class PrivateNetwork {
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
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            program.getName());
    command.addAll(List.of(arguments));
    return Cluster.run(new ProcessBuilder(command), atMost);
  }

  private static List<String> inside(String... command) {
    return Hosts.beside(List.of(command));
  }

  /// Puts the hosts into the regions a, b, c and again a. The round trips are 30 ms for a–b, 50 for
  /// a–c and 70 for b–c.
  public static void spreadOverRegions() throws IOException {
    var links = DistantLinks.open();
    for (int inA : List.of(1, 4)) {
      links.set(inA, 2, Duration.ofMillis(30), 0);
      links.set(inA, 3, Duration.ofMillis(50), 0);
    }
    links.set(2, 3, Duration.ofMillis(70), 0);
  }

  /// Unplugs a host.
  public static void cutOff(int host) {
    run("ip link set port%d down", host);
  }

  /// Breaks all links between a host and the other hosts. The program still reaches it.
  public static void isolate(int host) {
    for (int other = 1; other <= Hosts.COUNT; other++) {
      if (other != host) {
        run("ip -n host%d route add blackhole " + Hosts.address(other), host);
        run("ip -n host%d route add blackhole " + Hosts.address(host), other);
      }
    }
  }

  /// Makes a host receive nothing, while it can still send.
  public static void deafen(int host) {
    run("tc qdisc replace dev port%d root " + FAIL, host);
  }

  /// Drops everything that a host sends, while it can still receive.
  public static void mute(int host) {
    run("tc -n host%d qdisc replace dev eth0 root " + FAIL, host);
  }

  /// Breaks the link between two hosts. Others still reach both.
  public static void separate(int host, int other) {
    run("ip link set port%d type bridge_slave isolated on", host);
    run("ip link set port%d type bridge_slave isolated on", other);
    // Distant links pass the bridge's own address, which is not isolated.
    Hosts.configure(
        "ip rule add pref 1 from %1$s to %2$s blackhole; ip rule add pref 1 from %2$s to %1$s blackhole"
            .formatted(Hosts.address(host), Hosts.address(other)));
  }

  /// Repairs everything.
  public static void heal() {
    Hosts.configure("while ip rule del pref 1; do :; done");
    for (int host = 1; host <= Hosts.COUNT; host++) {
      run("ip link set port%d type bridge_slave isolated off", host);
      run("tc -n host%d qdisc replace dev eth0 root " + WORK, host);
      run("tc qdisc replace dev port%d root " + WORK, host);
      run("ip link set port%d up", host);
      run("ip -n host%d route flush type blackhole", host);
    }
  }

  private static void run(String command, int host) {
    Hosts.configure(command.formatted(host));
  }
}
