package io.quorate.services.etcd;

import com.google.protobuf.ByteString;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.PrefixSize;
import io.quorate.api.quorate.PrefixesRequest;
import io.quorate.api.quorate.PrefixesResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.state.PrefixScan;
import io.quorate.store.storage.space.PrefixTally;

/// Shows which key prefixes take up the space of a group. The service reads this node's replica as
/// it is, so it also works without a quorum.
public final class PrefixService {
  static final MethodTable<PrefixService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  InspectGrpc.getPrefixesMethod(),
                  Scope.GROUP,
                  Effect.INSPECTS_DATA,
                  Right.OWNER_READS)
              .untimed()
              .whileFollowing()
              .unary(PrefixService::measure));

  public static final int DEFAULT_LIMIT = 15;
  public static final int MAX_LIMIT = 1_000;

  /// The maximum length of the prefix. It is limited because each row of the response repeats it.
  public static final int MAX_PREFIX = 1_024;

  private final KvStore store;

  PrefixService(KvStore store) {
    this.store = store;
  }

  private void measure(Rpc.Metadata metadata, PrefixesRequest request, Rpc.Reply reply) {
    int limit = request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
    var separator = request.getSeparator();
    if (request.getPrefix().size() > MAX_PREFIX) {
      refuse("the prefix may have at most %s bytes".formatted(MAX_PREFIX), reply);
    } else if (limit < 0 || limit > MAX_LIMIT) {
      refuse("the limit must be from 1 to " + MAX_LIMIT, reply);
    } else if (separator.size() > 1) {
      refuse("the separator must be a single byte", reply);
    } else {
      var kind = store.kind();
      var prefix = Bytes.of(request.getPrefix().toByteArray());
      byte end = separator.isEmpty() ? (byte) '/' : separator.byteAt(0);
      var scan = new PrefixScan(kind, prefix, end, limit);
      var scans = store.reads().prefixScans();
      scans.run(scan, reply::isCancelled, result -> answer(kind, result, reply), reply::fail);
    }
  }

  private static void refuse(String why, Rpc.Reply reply) {
    reply.fail(Failure.INVALID_REQUEST, "quorate: " + why);
  }

  private void answer(GroupKind kind, PrefixTally.Result result, Rpc.Reply reply) {
    var response =
        PrefixesResponse.newBuilder()
            .setTotal(message(result.total()))
            .setIsTree(kind == GroupKind.TREE)
            .setSizeInUse(store.disk().bytesInUse())
            .setSizeOnDisk(store.disk().bytesOnDisk());
    result.byBytes().forEach(size -> response.addByBytes(message(size)));
    result.byKeys().forEach(size -> response.addByKeys(message(size)));
    reply.complete(response);
  }

  private static PrefixSize message(PrefixTally.Size size) {
    return PrefixSize.newBuilder()
        .setPrefix(ByteString.copyFrom(size.prefix().asByteBuffer()))
        .setKeys(size.keys())
        .setLiveBytes(size.liveBytes())
        .setOldVersions(size.oldVersions())
        .setHistoryBytes(size.historyBytes())
        .build();
  }
}
