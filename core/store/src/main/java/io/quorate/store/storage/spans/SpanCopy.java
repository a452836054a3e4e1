package io.quorate.store.storage.spans;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.spans.SpanTree.Span;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Transfers the spans of a store to the receiver of its image, which then needs no scan before it
/// can count keys. Each span is written as its first key and its [Summary].
public final class SpanCopy {
  private SpanCopy() {}

  /// Writes spans in the order of their keys.
  public static final class Writer {
    private final Iterator<Span> spans;

    /// Creates a writer for the current spans. Only the storage worker may call this, because the
    /// spans must describe the engine as it is.
    public Writer(Spans source) {
      this.spans = source.tree().spans().iterator();
    }

    public boolean hasNext() {
      return spans.hasNext();
    }

    public void writeNext(WireWriter out) {
      var span = spans.next();
      var summary = span.summary();
      out.bytes(span.keys().from());
      out.varint(summary.live());
      out.varint(summary.weight());
      out.varint(summary.stableSince());
      for (var bounds : List.of(summary.create(), summary.mod())) {
        out.varint(bounds.min());
        out.varint(bounds.max());
      }
      out.bool(summary.isLoose());
    }
  }

  /// Reads back the spans that a [Writer] has written.
  public static final class Reader {
    /// The spans that have been read so far. The key range of the last one has no upper bound,
    /// until the start of the next span is read.
    private final List<Span> spans = new ArrayList<>();

    /// Reads the next span of an image.
    ///
    /// @throws MalformedException if the span does not follow the previous one in key order
    public void readNext(WireReader in) throws MalformedException {
      var from = Bytes.of(in.bytes().toArray());
      boolean follows =
          spans.isEmpty()
              ? from.equals(KeyRange.ALL.from())
              : from.compareTo(spans.getLast().keys().from()) > 0;
      if (!follows) {
        throw new MalformedException(
            "the snapshot has a span at %s that is out of order".formatted(from));
      }
      if (!spans.isEmpty()) {
        var before = spans.removeLast();
        spans.add(new Span(new KeyRange(before.keys().from(), from, false), before.summary()));
      }
      var summary =
          new Summary(in.varint(), in.varint(), in.varint(), interval(in), interval(in), in.bool());
      spans.add(new Span(new KeyRange(from, null, false), summary));
    }

    private static Interval interval(WireReader in) throws MalformedException {
      return new Interval(in.varint(), in.varint());
    }

    /// Returns the spans for the store that received the image. If the image had no spans, they
    /// have to be built by a scan.
    ///
    /// @param revision the newest revision in the image
    public Spans toSpans(long revision) {
      var result = new Spans(revision);
      if (!spans.isEmpty()) {
        result.replace(SpanTree.of(spans));
        spans.clear();
      }
      return result;
    }
  }
}
