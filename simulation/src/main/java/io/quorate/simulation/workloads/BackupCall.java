package io.quorate.simulation.workloads;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.SaveBackupResponse;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.replica.ports.Worker;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.world.SnapshotFiles;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Receives a backup of all groups, and restores it in memory.
public final class BackupCall implements StreamRpc.Responses {
  public static final String METHOD = "quorate.v1.Backups/Save";

  private static final Worker AT_ONCE =
      (task, then) -> {
        task.run();
        then.run();
      };

  private final Map<String, ByteString> files = new TreeMap<>();
  private final Consumer<Map<String, RangeResponse>> then;
  private final Consumer<String> failed;

  /// Creates the receiver of one backup.
  ///
  /// @param then receives all keys of each restored group
  public BackupCall(Consumer<Map<String, RangeResponse>> then, Consumer<String> failed) {
    this.then = then;
    this.failed = failed;
  }

  @Override
  public void requestNext() {}

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(Bytes encoded) {
    try {
      var response = SaveBackupResponse.parseFrom(encoded.asByteBuffer());
      files.merge(response.getGroup(), response.getPiece().getBlob(), ByteString::concat);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void complete() {
    var content = new TreeMap<String, RangeResponse>();
    files.forEach(
        (group, file) -> content.put(group, keysAfterRestore(group, Bytes.of(file.toByteArray()))));
    then.accept(content);
  }

  @Override
  public void fail(RpcError why) {
    failed.accept(why.text());
  }

  /// Restores the snapshot of a group, and reads all keys.
  public static RangeResponse keysAfterRestore(String group, Bytes file) {
    try {
      return keysOf(restore(file));
    } catch (MalformedException | InvalidProtocolBufferException e) {
      throw new IllegalStateException("the snapshot of group %s is damaged".formatted(group), e);
    }
  }

  private static KvStore restore(Bytes file) throws MalformedException {
    var engines = new HeapEngines();
    SnapshotFiles.restore(file, engines, OptionalLong.of(0), GroupDirectory.EMPTY);
    return KvStore.open(new StorePorts(engines, AT_ONCE, AT_ONCE), StoreLimits.DEFAULT, "1");
  }

  private static RangeResponse keysOf(KvStore store)
      throws MalformedException, InvalidProtocolBufferException {
    var zero = ByteString.copyFrom(new byte[1]);
    var all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
    var outcomes = new ArrayList<Outcome>();
    store.reads().range(Request.Range.read(Bytes.of(all.toByteArray())), outcomes::add);
    var found =
        RangeResponse.parseFrom(((Outcome.Done) outcomes.getFirst()).body().asByteBuffer())
            .toBuilder();
    found.getHeaderBuilder().setRevision(store.revision());
    return found.build();
  }
}
