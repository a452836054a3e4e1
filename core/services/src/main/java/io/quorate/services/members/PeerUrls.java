package io.quorate.services.members;

import io.quorate.api.errors.Failure;
import io.quorate.node.peers.Members;
import io.quorate.store.cluster.directory.NodeEntry;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks the peer URLs in a request (etcd-C4).
final class PeerUrls {
  /// The maximum total length of a node's URLs, because each of its hello messages carries all of
  /// them.
  private static final int MAX_LENGTH = 1_000;

  private static final int MAX_PORT = 65_535;
  private static final Pattern URL =
      Pattern.compile(
          "https?://(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[^]]+)?]):([1-9][0-9]{0,4})");

  private PeerUrls() {}

  /// Checks that a member's peer URLs are well-formed and not too long.
  ///
  /// @return the objection; null if the URLs are valid
  static @Nullable Objection check(List<String> urls) {
    if (urls.isEmpty() || urls.stream().mapToLong(String::length).sum() > MAX_LENGTH) {
      return invalid(
          "a member needs peer URLs of at most %s characters together, such as http://10.0.0.1:2380"
              .formatted(MAX_LENGTH));
    }
    for (var url : urls) {
      var parts = URL.matcher(url);
      int port = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
      if (port < 1 || port > MAX_PORT) {
        return invalid(
            "the peer URL \"%s\" must consist of http:// or https://, host and port only, without a slash at the end, as in http://10.0.0.1:2380"
                .formatted(url));
      }
    }
    return null;
  }

  /// Checks that all peer URLs use TLS.
  ///
  /// @return the objection; null if all URLs use TLS
  static @Nullable Objection checkTls(List<String> urls) {
    for (var url : urls) {
      if (!url.startsWith("https://")) {
        return invalid(
            "the nodes use TLS, but the peer URL %s does not: use https://, or first add an http URL to --listen-peer-urls on all nodes"
                .formatted(url));
      }
    }
    return null;
  }

  /// Checks that no other member already uses one of the given peer URLs. Returns the objection, or
  /// null if the URLs are free.
  ///
  /// @param staying the members that are not leaving
  /// @param owner the member that is to get the URLs; 0 for a new member
  static @Nullable Objection checkFree(
      List<String> urls, List<NodeEntry> staying, long owner, Members names) {
    for (var entry : staying) {
      for (var url : urls) {
        if (entry.id() != owner && entry.peerUrls().contains(url)) {
          return new Objection(
              Failure.PEER_URL_EXISTS,
              "%s is a peer URL of %s: choose another one".formatted(url, names.label(entry.id())));
        } else if (entry.clientUrls().contains(url)) {
          return invalid(
              "%s is a client URL of %s: use a URL of --initial-advertise-peer-urls"
                  .formatted(url, names.label(entry.id())));
        }
      }
    }
    return null;
  }

  /// Returns the URLs sorted and without duplicates, as the directory holds them.
  static List<String> sorted(List<String> urls) {
    return urls.stream().distinct().sorted().toList();
  }

  private static Objection invalid(String reason) {
    return new Objection(Failure.INVALID_PEER_URLS, reason);
  }
}
