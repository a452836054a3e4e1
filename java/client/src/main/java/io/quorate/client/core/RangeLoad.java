package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Reads all keys of a range at one revision, in pages. Each page has the time limits of one call.
final class RangeLoad {

  /// The keys of a range at a revision.
  record Result(NavigableMap<ByteString, KeyValue> keys, long revision) {}

  private static final long FIRST_PAGE_KEYS = 100;
  private static final long MAX_PAGE_KEYS = 5_000;
  private static final long PAGE_BYTES = 1 << 20;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Task task;
  private final RangeRequest.Builder page;
  private final NavigableMap<ByteString, KeyValue> keys = noKeys();
  private final Promise<Result> result = new Promise<>();

  private RangeLoad(Task task, RangeRequest range) {
    this.task = task;
    this.page = range.toBuilder().setLimit(FIRST_PAGE_KEYS);
  }

  /// Starts to load a range. The first page is read linearizably. The load fails with
  /// `OUT_OF_RANGE` if the revision of that page is compacted before the last page is read.
  static Promise<Result> begin(Task task, RangeRequest range) {
    var load = new RangeLoad(task, range);
    load.readPage();
    return load.result;
  }

  /// Returns an empty map that sorts its keys as the store does.
  static NavigableMap<ByteString, KeyValue> noKeys() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }

  private void readPage() {
    task.restarted()
        .read(KVGrpc.getRangeMethod(), page.build())
        .handle(this::onPage, this::onFailure);
  }

  private void onPage(RangeResponse response) {
    if (page.getRevision() == 0) {
      page.setRevision(response.getHeader().getRevision());
    }
    response.getKvsList().forEach(each -> keys.put(each.getKey(), each));
    if (response.getMore()) {
      long fitting = PAGE_BYTES * response.getKvsCount() / response.getSerializedSize();
      page.setKey(keys.lastKey().concat(ZERO))
          .setLimit(Math.max(1, Math.min(fitting, MAX_PAGE_KEYS)));
      readPage();
    } else {
      result.complete(new Result(keys, page.getRevision()));
    }
  }

  private void onFailure(CallError why) {
    if (why.is(Status.Code.RESOURCE_EXHAUSTED) && page.getLimit() > 1) {
      // retries with fewer keys per page, because the values have become larger
      page.setLimit(Math.max(1, page.getLimit() / 10));
      readPage();
    } else {
      result.fail(why);
    }
  }
}
