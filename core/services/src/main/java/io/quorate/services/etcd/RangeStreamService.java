package io.quorate.services.etcd;

import io.quorate.api.KVGrpc;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.base.accounts.Charge;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.etcd.query.PartOutcome;
import io.quorate.store.etcd.query.RangePart;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.SortOrder;
import io.quorate.store.etcd.request.Request.SortTarget;
import io.quorate.store.etcd.request.Validation;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// etcd's `RangeStream`: a range in parts. Each part is read after the client has received the one
/// before (etcd-46 to 55).
final class RangeStreamService {
  static final MethodTable<RangeStreamService> METHODS =
      MethodTable.of(
          ApiMethod.of(
              KVGrpc.getRangeStreamMethod(),
              Request.Range::read,
              Scope.GROUP,
              Effect.READS_DATA,
              Right.KEYS)
              .stream(Right.ToOpen.USER, RangeStreamService::open));

  private static final int FIRST_KEYS = 10;
  private static final int MAX_KEYS = 1 << 20;
  private static final int RESPONSE_TAG = 1 << 3 | 2;
  private final ServedGroup served;
  private final ConsistentReads reads;
  private final LeaderlessStreams leaderless;
  private final int partBytes;

  /// Creates the service that streams ranges.
  ///
  /// @param partBytes maximum size of a message, unless a single key is larger
  RangeStreamService(
      ServedGroup served, ConsistentReads reads, LeaderlessStreams leaderless, int partBytes) {
    this.served = served;
    this.reads = reads;
    this.leaderless = leaderless;
    this.partBytes = partBytes;
  }

  private StreamRpc.Requests open(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    return leaderless.openLocal(metadata, responses, () -> newStream(metadata, responses));
  }

  private Stream newStream(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    var stream = new Stream(metadata, responses);
    responses.requestNext();
    return stream;
  }

  private final class Stream implements StreamRpc.Requests, Rpc.Reply {
    private final Rpc.Metadata metadata;
    private final StreamRpc.Responses responses;
    private Request.@Nullable Range range;
    private RangePart.@Nullable Place place;
    private int keys = FIRST_KEYS;

    /// Whether the next part waits until the client reads again.
    private boolean waiting;

    private volatile boolean over;

    Stream(Rpc.Metadata metadata, StreamRpc.Responses responses) {
      this.metadata = metadata;
      this.responses = responses;
    }

    @Override
    public void onRequest(Bytes bytes) {
      if (range != null) {
        return;
      }
      Request.Range asked;
      try {
        asked = Request.Range.read(bytes);
      } catch (MalformedException e) {
        this.fail(Failure.MALFORMED_REQUEST);
        return;
      }
      range = asked;
      var invalid = Validation.check(asked, Integer.MAX_VALUE);
      var unsupported = unsupported(asked);
      if (invalid != null) {
        this.fail(invalid);
      } else if (unsupported != null) {
        fail(Failure.NOT_SUPPORTED, unsupported);
      } else {
        reads.begin(metadata.consistency(), asked.serializable(), this, () -> begin(asked));
      }
    }

    private void begin(Request.Range asked) {
      // Only a range in key order can be read in parts (etcd-54).
      if (asked.countOnly() || asked.target() != SortTarget.KEY) {
        readWhole(asked);
      } else {
        readNext(asked);
      }
    }

    /// Whether a read need not wait for locks. That holds for a past revision, and for eventual
    /// reads, which alone may see a part of a transaction across groups.
    private boolean ignoresLocks(Request.Range asked) {
      return asked.revision() > 0
          || Consistency.isEventual(metadata.consistency(), asked.serializable());
    }

    private void readWhole(Request.Range asked) {
      Consumer<Consumer<Outcome>> read = then -> served.store().reads().range(asked, this, then);
      if (ignoresLocks(asked)) {
        read.accept(this::sendWhole);
      } else {
        served.locks().read(List.of(asked.keys()), read, CallTimer.NONE, this::sendWhole);
      }
    }

    private void sendWhole(Outcome outcome) {
      if (responses.isReady()) {
        served.answer(outcome, this);
      } else {
        waiting = true; // the response is dropped, and read again when there is room
      }
    }

    private void readNext(Request.Range asked) {
      if (over) {
        return;
      }
      waiting = !responses.isReady();
      if (waiting) {
        return;
      }
      var size = new RangePart.Size(keys, partBytes);
      if (place == null && !ignoresLocks(asked)) {
        served
            .locks()
            .readPart(
                asked.keys(),
                then -> served.store().reads().rangePart(asked, null, size, this, then),
                part -> read(asked, part));
      } else {
        // Later parts of the range are read at the same revision as the first part.
        served.store().reads().rangePart(asked, place, size, this, part -> read(asked, part));
      }
    }

    private void read(Request.Range asked, PartOutcome outcome) {
      switch (outcome) {
        case PartOutcome.Failed(var why) -> this.fail(why);
        case RangePart part when !over -> {
          // If the client is not ready for more responses, this part of the range is dropped, and
          // is read again later.
          waiting = !responses.isReady();
          if (!waiting) {
            take(asked, part);
          }
        }
        case RangePart _ -> {}
      }
    }

    private void take(Request.Range asked, RangePart part) {
      var next = part.place();
      if (next == null) {
        complete(served.response(part.revision(), part.body()));
      } else {
        send(part.body());
        place = next;
        keys = Math.min(2 * keys, MAX_KEYS);
        readNext(asked);
      }
    }

    private void send(Bytes rangeResponse) {
      var out = new WireWriter(6 + rangeResponse.length());
      out.u8(RESPONSE_TAG);
      out.varint(rangeResponse.length());
      out.raw(rangeResponse);
      responses.send(Bytes.of(out.array(), 0, out.length()));
    }

    @Override
    public boolean isCancelled() {
      return over;
    }

    @Override
    public Charge charge() {
      return metadata.caller().charge();
    }

    @Override
    public void metadata(String key, String value) {
      responses.metadata(key, value);
    }

    @Override
    public void complete(Bytes rangeResponse) {
      if (!over) {
        close();
        send(rangeResponse);
        responses.complete();
      }
    }

    @Override
    public void fail(RpcError why) {
      if (!over) {
        close();
        responses.fail(why);
      }
    }

    private void close() {
      over = true;
      leaderless.remove(responses);
    }

    @Override
    public void onReady() {
      if (waiting && range != null) {
        waiting = false;
        begin(range);
      }
    }

    /// Does nothing when the client ends its side of the stream, because the client does so after
    /// its only request.
    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      close();
    }
  }

  private static @Nullable String unsupported(Request.Range range) {
    boolean byKey = range.target() == SortTarget.KEY && range.order() == SortOrder.ASCEND;
    if (range.order() != SortOrder.NONE && !byKey) {
      return "RangeStream does not support custom sort orders";
    }
    return range.isFiltered() ? "RangeStream does not support revision filters" : null;
  }
}
