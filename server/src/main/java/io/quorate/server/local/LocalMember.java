package io.quorate.server.local;

import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The name and the addresses of a node.
///
/// @param usesTls whether its URLs begin with `https`
public record LocalMember(String name, String host, int clientPort, int peerPort, boolean usesTls) {
  public LocalMember(String name, String host, int clientPort, int peerPort) {
    this(name, host, clientPort, peerPort, false);
  }

  /// Returns a member on 127.0.0.1 whose name is `n` and its number.
  ///
  /// @param number the number of the member, starting at 1
  public static LocalMember onLoopback(int number, int clientPort, int peerPort) {
    return new LocalMember("n" + number, "127.0.0.1", clientPort, peerPort);
  }

  /// The members of a new cluster on loopback.
  public static List<LocalMember> onFreePorts(int count) throws IOException {
    var members = new ArrayList<LocalMember>();
    for (int number = 1; number <= count; number++) {
      members.add(onLoopback(number, FreePorts.next(), FreePorts.next()));
    }
    return members;
  }

  /// The address for clients.
  public String endpoint() {
    return host + ":" + clientPort;
  }

  /// The same member with `https` URLs, or with `http` URLs.
  public LocalMember usingTls(boolean isSecure) {
    return new LocalMember(name, host, clientPort, peerPort, isSecure);
  }

  public String clientUrl() {
    return url(clientPort);
  }

  public String peerUrl() {
    return url(peerPort);
  }

  private String url(int port) {
    return (usesTls ? "https://" : "http://") + host + ":" + port;
  }

  /// The flags that start this member, for Quorate and for etcd. The caller may add to the list.
  ///
  /// A sole member gets no `--initial-cluster`, which would delay its first start by two seconds.
  public List<String> flags(List<LocalMember> cluster, String token, Path data) {
    var peers = cluster.stream().map(each -> each.name + "=" + each.peerUrl()).toList();
    var flags =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=" + data,
                "--listen-client-urls=" + clientUrl(),
                "--advertise-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl(),
                "--initial-cluster-token=" + token));
    if (peers.size() > 1) {
      flags.add("--initial-cluster=" + String.join(",", peers));
    }
    return flags;
  }

  /// The flags with which this member joins a running cluster.
  ///
  /// @param cluster all members of the cluster, including this one
  public List<String> joinFlags(List<LocalMember> cluster, String token, Path data) {
    var flags = flags(cluster, token, data);
    flags.add("--initial-cluster-state=existing");
    return flags;
  }
}
