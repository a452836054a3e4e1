package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Packet] asks for.
public sealed interface Operation {
  /// The expected version that matches every version of a znode.
  int ANY_VERSION = -1;

  /// An operation that becomes part of a command in the log, because it may change the tree or is a
  /// part of a multi that may.
  sealed interface Write extends Operation {
    /// Whether this write fails while the group has no space.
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

  /// An operation that is answered from the state of the local replica.
  sealed interface Read extends Operation {}

  /// A read of one znode.
  sealed interface SingleRead extends Read {
    Bytes path();
  }

  /// An operation that is neither a write nor a read of the tree, and that the connection answers
  /// itself.
  sealed interface Other extends Operation {}

  /// A request to create a znode.
  ///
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

  /// A check of a znode's version. It occurs only as a part of a [Multi].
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

  /// A request to restore the watches that a client had on its last connection.
  ///
  /// @param zxid the zxid up to which the client has received all events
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

  /// A request to check for the watches of some kinds on a path, or to remove them.
  ///
  /// @param removes false if the request only asks whether such a watch exists
  record FindWatches(Bytes path, List<WatchKind> kinds, boolean removes) implements Other {}

  record Sync(Bytes path) implements Other {}

  record Authenticate(Bytes scheme, Bytes secret) implements Other {}

  /// A step of a SASL exchange. A listener that offers SASL replaces this request with a
  /// [LoginResult].
  record Sasl() implements Other {}

  record WhoAmI() implements Other {}

  record Ping() implements Other {}

  record CloseSession() implements Other {}

  /// A request that is malformed, too large or not supported.
  ///
  /// @param closes whether the connection ends after the reply
  record Refused(ErrorCode error, boolean closes) implements Other {}
}
