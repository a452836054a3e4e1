package io.quorate.bench.load;

import static io.quorate.bench.load.Dataset.expect;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.api.KVGrpc;
import java.util.function.BooleanSupplier;

/// Linearizable reads of many keys of a [Dataset]. Each checks its answer.
public final class RangeReads {
  private static final int PAGE = 500;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final KVGrpc.KVBlockingStub stub;
  private final int keys;

  public RangeReads(Channel channel, int keys) {
    this.stub = KVGrpc.newBlockingStub(channel);
    this.keys = keys;
  }

  /// Counts the keys of a range that holds `size` keys, and checks the result.
  public void count(int size) {
    var response = stub.range(Dataset.range(0, size).setCountOnly(true).build());
    expect("count", size, response.getCount());
  }

  /// Reads the range of all keys with a limit of 1, so that only the first key is returned.
  public void first() {
    var response = stub.range(Dataset.range(0, keys).setLimit(1).build());
    expect("keys with limit 1", 1, response.getKvsCount());
    expect("count with limit 1", keys, response.getCount());
  }

  /// Gets a whole range with one request.
  public void list(int first, int size) {
    var response = stub.range(Dataset.range(first, first + size).build());
    expect("keys of a list", size, response.getKvsCount());
  }

  /// Gets all keys in pages, at the revision of the first page.
  ///
  /// @param isCancelled is asked before each page whether to stop
  public void listInPages(BooleanSupplier isCancelled) {
    var request = Dataset.range(0, keys).setLimit(PAGE);
    for (int first = 0; first < keys && !isCancelled.getAsBoolean(); first += PAGE) {
      var page = stub.range(request.build());
      expect("keys of a page", Math.min(PAGE, keys - first), page.getKvsCount());
      expect("count of a page", keys - first, page.getCount());
      if (first == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(ZERO));
    }
  }
}
