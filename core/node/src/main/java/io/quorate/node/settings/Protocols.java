package io.quorate.node.settings;

import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.zab.Zab;
import java.util.List;

/// The consensus protocols.
public final class Protocols {
  private static final List<Protocol> ALL =
      List.of(Raft.PROTOCOL, MultiPaxos.PROTOCOL, Zab.PROTOCOL);

  private Protocols() {}

  /// The names of all protocols, as in `--protocol`.
  public static List<String> names() {
    return ALL.stream().map(Protocol::name).toList();
  }

  /// Formats a term as it appears in log messages, such as `7`, or `3.2` for a ballot.
  ///
  /// @param visibleTerm see [Era#visibleTerm]
  public static String termOf(String protocol, long visibleTerm) {
    long term = Era.termWithin(visibleTerm);
    return names().contains(protocol) ? named(protocol).writeTerm(term) : Long.toString(term);
  }

  /// Returns the protocol with the given name.
  ///
  /// @throws IllegalArgumentException if there is no such protocol
  public static Protocol named(String name) {
    for (var protocol : ALL) {
      if (protocol.name().equals(name)) {
        return protocol;
      }
    }
    throw new IllegalArgumentException(
        "unknown protocol \"%s\": use %s".formatted(name, String.join(", ", names())));
  }
}
