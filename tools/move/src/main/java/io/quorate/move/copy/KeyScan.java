package io.quorate.move.copy;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.move.calls.Etcd;
import io.quorate.move.ports.MoveException;
import java.util.function.Function;

/// Reads the keys of the group, in pages of a few megabytes.
final class KeyScan {
  private static final long PAGE_BYTES = 4 << 20;
  private static final long MAX_KEYS = 5_000;

  private final Function<RangeRequest, RangeResponse> group;
  private final RangeRequest.Builder request;
  private boolean hasMore = true;

  KeyScan(Function<RangeRequest, RangeResponse> group, boolean keysOnly) {
    this.group = group;
    this.request =
        RangeRequest.newBuilder()
            .setKey(Etcd.FIRST_KEY)
            .setRangeEnd(Etcd.FIRST_KEY)
            .setKeysOnly(keysOnly)
            .setLimit(1);
  }

  boolean hasMore() {
    return hasMore;
  }

  /// The start key of the range from which the next page is read.
  ByteString start() {
    return request.getKey();
  }

  /// Returns the exclusive end of a page's key range: the lowest key after the page, or the end of
  /// all keys if it is the last page.
  static ByteString endOf(RangeResponse page) {
    return page.getMore()
        ? page.getKvsList().getLast().getKey().concat(Etcd.FIRST_KEY)
        : Etcd.FIRST_KEY;
  }

  /// Reads the next page, without advancing the scan.
  RangeResponse peek(long revision) {
    try {
      return group.apply(request.setRevision(revision).build());
    } catch (MoveException e) {
      if (request.getLimit() == 1 || !e.is(Failure.MESSAGE_TOO_LARGE, Failure.RESPONSE_TOO_LARGE)) {
        throw e;
      }
      return group.apply(request.setLimit(1).build());
    }
  }

  /// Advances the scan past a page that [#peek] has returned.
  void pass(RangeResponse page) {
    hasMore = page.getMore();
    if (hasMore) {
      long fitting = page.getKvsCount() * PAGE_BYTES / page.getSerializedSize();
      request
          .setKey(endOf(page))
          .setLimit(Math.clamp(fitting, 1, Math.min(MAX_KEYS, 4 * request.getLimit())));
    }
  }
}
