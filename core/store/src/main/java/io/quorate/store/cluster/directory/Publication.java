package io.quorate.store.cluster.directory;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.store.etcd.command.Command;
import java.util.List;

/// The request of [DirectoryCommands#PUBLISH]: what a node publishes about itself.
///
/// @param node the node's id
/// @param understands the highest feature level that it supports
public record Publication(
    long node, String name, List<String> clientUrls, String version, long understands) {
  public Publication {
    clientUrls = List.copyOf(clientUrls);
  }

  public static final Codec<Publication> CODEC =
      Codec.of(
          (publication, out) -> {
            out.u64(publication.node);
            out.string(publication.name);
            out.strings(publication.clientUrls);
            out.string(publication.version);
            out.varint(publication.understands);
          },
          in -> new Publication(in.u64(), in.string(), in.strings(), in.string(), in.count()));

  public NodeEntry over(NodeEntry present) {
    return new NodeEntry(
        present.id(), present.disk(), name, present.peerUrls(), clientUrls, version, understands);
  }

  /// Returns a publication that repeats a node's directory entry, except that it names
  /// `understands` as the highest supported feature level.
  public static Publication inNameOf(NodeEntry entry, long understands) {
    return new Publication(
        entry.id(), entry.name(), entry.clientUrls(), entry.version(), understands);
  }

  /// Returns this publication as an encoded command for the log.
  public Bytes command() {
    return Command.of(DirectoryCommands.PUBLISH, CODEC.encode(this)).encode();
  }
}
