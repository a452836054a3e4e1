package io.quorate.bench.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Four hosts, numbered from 1. Each is a network namespace, and a bridge joins them with the
/// program that uses them.
///
/// That program runs in namespaces of its own, for processes and mounts too. The kernel removes
/// them with everything in them when the program ends, even if it is killed. Their addresses are
/// invisible outside.
public final class Hosts {
  public static final int COUNT = 4;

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

  private Hosts() {}

  /// Returns the command line that sets up a new private network with its hosts, and runs a program
  /// on that network.
  public static List<String> beside(List<String> program) {
    var all =
        new ArrayList<>(
            List.of(
                "unshare --map-root-user --net --mount --pid --mount-proc --kill-child"
                    .split(" ")));
    all.addAll(List.of("sh", "-c", SET_UP, "sh"));
    all.addAll(program);
    return all;
  }

  /// Returns whether the hosts exist, which is the case if this program was started with the
  /// command line from [#beside].
  public static boolean exist() {
    return ProcessHandle.current().pid() == 1 && Files.exists(Path.of("/run/netns/host1"));
  }

  public static String address(int host) {
    return "10.0.0." + host;
  }

  /// The beginning of a command line that runs a program on a host.
  public static List<String> on(int host) {
    return List.of("nsenter", "--net=/run/netns/host" + host);
  }

  /// Returns the command line that runs a program on the host with the given address. If no host
  /// has that address, the program runs in this program's own namespace.
  public static List<String> at(String address, List<String> program) {
    var command = new ArrayList<String>();
    for (int host = 1; host <= COUNT; host++) {
      if (address(host).equals(address)) {
        command.addAll(on(host));
      }
    }
    command.addAll(program);
    return command;
  }

  /// Runs shell commands that configure the network.
  public static void configure(String script) {
    if (!exist()) {
      throw new IllegalStateException("this program does not run on a private network");
    }
    try {
      var shell = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true).start();
      var output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (shell.waitFor() != 0) {
        throw new IOException(output);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("cannot run " + script, e);
    }
  }
}
