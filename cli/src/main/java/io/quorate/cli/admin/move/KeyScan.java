package io.quorate.cli.admin.move;

import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads all keys of one side at one revision, in pages of a few megabytes.
final class KeyScan {
  /// etcd counts all remaining keys for each page.
  static final Duration PAGE_TIME = Duration.ofMinutes(1);

  private static final long PAGE_BYTES = 4 << 20;
  private static final long MAX_KEYS = 5_000;

  private final Function<RangeRequest, RangeResponse> side;
  private final RangeRequest.Builder request;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private boolean hasMore = true;
  private long count = -1;

  KeyScan(Function<RangeRequest, RangeResponse> side, long revision, boolean keysOnly) {
    this.side = side;
    this.request =
        RangeRequest.newBuilder()
            .setKey(Etcd.FIRST_KEY)
            .setRangeEnd(Etcd.FIRST_KEY)
            .setRevision(revision)
            .setKeysOnly(keysOnly)
            .setLimit(1);
  }

  /// The number of keys, as the first page has told it.
  long count() {
    return count;
  }

  /// Null after the last key.
  @Nullable KeyValue next() {
    while (!page.hasNext() && hasMore) {
      try {
        take(side.apply(request.build()));
      } catch (MoveException e) {
        if (request.getLimit() == 1
            || !e.is(Failure.MESSAGE_TOO_LARGE, Failure.RESPONSE_TOO_LARGE)) {
          throw e;
        }
        request.setLimit(1);
      }
    }
    return page.hasNext() ? page.next() : null;
  }

  private void take(RangeResponse response) {
    count = count < 0 ? response.getCount() : count;
    page = response.getKvsList().iterator();
    hasMore = response.getMore();
    if (hasMore) {
      long fitting = response.getKvsCount() * PAGE_BYTES / response.getSerializedSize();
      request
          .setKey(response.getKvsList().getLast().getKey().concat(Etcd.FIRST_KEY))
          .setLimit(Math.clamp(fitting, 1, Math.min(MAX_KEYS, 4 * request.getLimit())));
    }
  }
}
