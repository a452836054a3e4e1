package io.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.quorate.client.Query;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes the benchmark's calls over gRPC with jetcd, which is etcd's client for Java.
final class JetcdCalls implements KeyCalls {
  private final String url;
  private final Client client;
  private @Nullable Long lockLease;

  JetcdCalls(String address) {
    url = "http://" + address;
    client =
        Client.builder()
            .endpoints(url)
            .keepaliveWithoutCalls(false)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  private static ByteSequence bytes(Object text) {
    return ByteSequence.from(text.toString(), UTF_8);
  }

  private static GetOption option(Query query) {
    var option =
        GetOption.builder()
            .withLimit(query.limit())
            .withRevision(query.revision())
            .withKeysOnly(query.part() == Query.Part.KEYS)
            .withCountOnly(query.part() == Query.Part.COUNT);
    if (query.sort() != Query.Sort.KEY) {
      option
          .withSortField(query.sort() == Query.Sort.VALUE ? SortTarget.VALUE : SortTarget.MOD)
          .withSortOrder(query.descending() ? SortOrder.DESCEND : SortOrder.ASCEND);
    }
    var end = query.range().end();
    return (end.length() == 0 ? option : option.withRange(bytes(end))).build();
  }

  private static Read of(Query query, GetResponse response) {
    var keys = response.getKvs();
    return new Read(
        query.part() == Query.Part.COUNT ? response.getCount() : keys.size(),
        keys.stream().mapToLong(each -> each.getValue().size()).sum());
  }

  @Override
  public void put(String key, String value) {
    client.getKVClient().put(bytes(key), bytes(value)).join();
  }

  @Override
  public Read read(Query query) {
    return of(query, client.getKVClient().get(bytes(query.range().key()), option(query)).join());
  }

  @Override
  public long delete(String key) {
    return client.getKVClient().delete(bytes(key)).join().getDeleted();
  }

  @Override
  public Read readAndPut(Query query, String key) {
    var read = Op.get(bytes(query.range().key()), option(query));
    var put = Op.put(bytes(key), ByteSequence.EMPTY, PutOption.DEFAULT);
    var response = client.getKVClient().txn().Then(read, put).commit().join();
    return of(query, response.getGetResponses().getFirst());
  }

  @Override
  public void grantAndRevoke() {
    client.getLeaseClient().revoke(client.getLeaseClient().grant(60).join().getID()).join();
  }

  @Override
  public void lockAndUnlock(String name) {
    if (lockLease == null) {
      lockLease = client.getLeaseClient().grant(86_400).join().getID();
    }
    var locks = client.getLockClient();
    locks.unlock(locks.lock(bytes(name), lockLease).join().getKey()).join();
  }

  @Override
  public void replay(String prefix, long revision, int events) throws InterruptedException {
    var missing = new CountDownLatch(events);
    var option = WatchOption.builder().isPrefix(true).withRevision(revision).build();
    Consumer<WatchResponse> count = each -> each.getEvents().forEach(_ -> missing.countDown());
    try (var _ = client.getWatchClient().watch(bytes(prefix), option, count)) {
      KeyCalls.await(missing);
    }
  }

  @Override
  public void hash() {
    client.getMaintenanceClient().hashKV(url, 0).join();
  }

  @Override
  public long snapshot() {
    return client.getMaintenanceClient().snapshot(OutputStream.nullOutputStream()).join();
  }

  @Override
  public long members() {
    return client.getClusterClient().listMember().join().getMembers().size();
  }

  @Override
  public void close() {
    client.close();
  }
}
