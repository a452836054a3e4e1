package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Packet] asks for.
public sealed interface Operation {
  /// Matches each version of a znode.
  int ANY_VERSION = -1;

  /// Becomes part of a command.
  sealed interface Write extends Operation {
    /// Whether it fails while the group has no space.
    default boolean needsSpace() {
      return true;
    }

    int longestPath();
  }

  /// A write of one znode.
  sealed interface SingleWrite extends Write {
    Bytes path();

    @Override
    default int longestPath() {
      return path().length();
    }
  }

  /// Is answered from the state of the replica.
  sealed interface Read extends Operation {}

  /// A read of one znode.
  sealed interface SingleRead extends Read {
    Bytes path();
  }

  /// Is answered by the connection.
  sealed interface Other extends Operation {}

  /// @param opCode decides whether the znode is a container or has a TTL
  /// @param ttlMillis -1 unless the opcode is [OpCode#CREATE_TTL]
  record Create(int opCode, Bytes path, @Nullable Bytes data, Acl acl, int mode, long ttlMillis)
      implements SingleWrite {
    public static final int PERSISTENT = 0;
    public static final int EPHEMERAL = 1;
    public static final int SEQUENTIAL = 2;
    public static final int EPHEMERAL_SEQUENTIAL = 3;
    public static final int CONTAINER = 4;
    public static final int WITH_TTL = 5;
    public static final int SEQUENTIAL_WITH_TTL = 6;

    public boolean isEphemeral() {
      return opCode != OpCode.CREATE_CONTAINER
          && (mode == EPHEMERAL || mode == EPHEMERAL_SEQUENTIAL);
    }

    public boolean isSequential() {
      return mode == SEQUENTIAL || mode == EPHEMERAL_SEQUENTIAL || mode == SEQUENTIAL_WITH_TTL;
    }
  }

  record Delete(Bytes path, int version) implements SingleWrite {
    @Override
    public boolean needsSpace() {
      return false;
    }
  }

  record SetData(Bytes path, @Nullable Bytes data, int version) implements SingleWrite {}

  record SetAcl(Bytes path, Acl acl, int version) implements SingleWrite {}

  /// Occurs only in a [Multi].
  record Check(Bytes path, int version) implements SingleWrite {
    @Override
    public boolean needsSpace() {
      return false;
    }
  }

  record Multi(List<SingleWrite> parts) implements Write {
    @Override
    public int longestPath() {
      return parts.stream().mapToInt(Write::longestPath).max().orElse(0);
    }

    @Override
    public boolean needsSpace() {
      return parts.stream().anyMatch(Write::needsSpace);
    }
  }

  record Exists(Bytes path, boolean watches) implements SingleRead {}

  record GetData(Bytes path, boolean watches) implements SingleRead {}

  record GetChildren(Bytes path, boolean watches, boolean withStat) implements SingleRead {}

  record GetAcl(Bytes path) implements SingleRead {}

  record CountDescendants(Bytes path) implements SingleRead {}

  record GetEphemerals(Bytes prefix) implements Read {}

  /// Several reads. Each part can fail on its own, and none sets a watch.
  record MultiRead(List<SingleRead> parts) implements Read {}

  /// The watches that a client had on its last connection.
  ///
  /// @param zxid the client has got all events up to it
  /// @param exist the data watches on znodes that were missing
  record SetWatches(
      long zxid,
      List<Bytes> data,
      List<Bytes> exist,
      List<Bytes> children,
      List<Bytes> persistent,
      List<Bytes> recursive)
      implements Read {}

  record AddWatch(Bytes path, WatchKind kind) implements Other {}

  /// @param removes false if it only asks whether there is such a watch
  record FindWatches(Bytes path, List<WatchKind> kinds, boolean removes) implements Other {}

  record Sync(Bytes path) implements Other {}

  record Authenticate(Bytes scheme, Bytes secret) implements Other {}

  /// A step of SASL. A listener that offers SASL replaces it by a [LoginResult].
  record Sasl() implements Other {}

  record WhoAmI() implements Other {}

  record Ping() implements Other {}

  record CloseSession() implements Other {}

  /// A request that is malformed, too large or not supported.
  ///
  /// @param closes whether the connection ends after the reply
  record Refused(ErrorCode error, boolean closes) implements Other {}
}
