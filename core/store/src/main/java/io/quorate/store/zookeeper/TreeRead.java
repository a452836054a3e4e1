package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.WatchKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Consecutive reads of a connection, which all see one state.
///
/// @param lastZxid the zxid of the connection's last reply
/// @param packets the requests, each of which has an [Operation.Read]
/// @param known earlier lists of children, by the path of their parent
/// @param stepBytes once the replies have this size, the remaining requests are left to a later
///   read
/// @param maxReplyBytes a larger reply is replaced by an error
public record TreeRead(
    long session,
    Access access,
    long lastZxid,
    List<Packet> packets,
    Map<Bytes, ChildList> known,
    int stepBytes,
    long maxReplyBytes)
    implements Query<TreeRead.Result> {

  public record Watch(Bytes path, WatchKind kind) {
    /// The watch that a request sets if its reply has the given error; null if it sets none.
    public static @Nullable Watch of(Operation request, ErrorCode error) {
      boolean isOk = error == ErrorCode.OK;

      return switch (request) {
        case Operation.Exists exists
            when exists.watches() && (isOk || error == ErrorCode.NO_NODE) ->
            new Watch(exists.path(), WatchKind.DATA);
        case Operation.GetData get when get.watches() && isOk ->
            new Watch(get.path(), WatchKind.DATA);
        case Operation.GetChildren get when get.watches() && isOk ->
            new Watch(get.path(), WatchKind.CHILDREN);
        default -> null;
      };
    }
  }

  /// The size of the largest reply that ZooKeeper's Java client accepts by default.
  public static final int USUAL_CLIENT_BYTES = (1 << 20) - 1;

  /// The size of a reply to `getData` without the data: its header, the length of the data, and the
  /// `Stat`.
  public static final int DATA_REPLY_OVERHEAD = 88;

  /// A reply about one znode that is larger than [#USUAL_CLIENT_BYTES].
  ///
  /// @param bytes the size of the reply. The reply has not been sent if its size is above
  ///   `maxReplyBytes`
  public record LargeReply(Bytes path, boolean isList, long bytes) {}

  /// The replies to a [TreeRead], and the watches and lists of children that resulted from it.
  ///
  /// @param revision the revision of the state that was read
  /// @param answered how many of the requests have their reply
  /// @param lastZxid the zxid of the last of these replies
  /// @param frames the replies, and the events that `setWatches` has fired
  /// @param watches the watches that the requests set. They begin at the revision
  /// @param scanned the lists of children that were read from the state
  /// @param outdated a known list of children that has changed; the request for that list has no
  ///   reply yet
  public record Result(
      long revision,
      int answered,
      long lastZxid,
      Bytes frames,
      List<Watch> watches,
      List<ChildList> scanned,
      List<LargeReply> large,
      @Nullable ChildList outdated) {}

  @Override
  public @Nullable List<Bytes> keys() {
    var keys = new ArrayList<Bytes>(2 * packets.size());
    for (var packet : packets) {
      if (!addKeys((Operation.Read) packet.operation(), keys)) {
        return null;
      }
    }
    return keys;
  }

  /// Adds the keys that a read needs to `keys`.
  ///
  /// @return false if the read must not run on the loop, because it may scan
  private boolean addKeys(Operation.Read read, List<Bytes> keys) {
    return switch (read) {
      case Operation.GetChildren get when !known.containsKey(get.path()) -> false;
      case Operation.CountDescendants _,
          Operation.GetEphemerals _,
          Operation.SetWatches _,
          Operation.MultiRead _ ->
          false;
      case Operation.SingleRead single -> {
        if (ZnodePaths.isValid(single.path())) {
          keys.add(TreeKeys.stat(single.path()));
          if (single instanceof Operation.GetData) {
            keys.add(single.path());
          }
        }
        yield true;
      }
    };
  }

  @Override
  public Result answer(Keys state, long revision) {
    return new ZnodeReads(this, state, revision).answer();
  }

  @Override
  public long bytesOf(Result result) {
    return result.frames.length();
  }
}
