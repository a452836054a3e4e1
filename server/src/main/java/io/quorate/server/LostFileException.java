package io.quorate.server;

import java.nio.file.Path;

/// A file of a running node was deleted or moved. Unlike after other failures, the node's own disk
/// may lack writes that it has acknowledged.
public final class LostFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Creates the exception for a lost file, with advice on how to recover.
  ///
  /// @param node the node's name
  public LostFileException(Path file, String node) {
    super(
        ("%s was deleted or moved while this node ran: put it back, and start the node again; if it"
                + " is gone, the node may lack acknowledged writes; then, %s; without a quorum,"
                + " restore a snapshot")
            .formatted(file, Server.afterDamage(node)));
  }
}
