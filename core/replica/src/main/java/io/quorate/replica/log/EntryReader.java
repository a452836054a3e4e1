package io.quorate.replica.log;

import static java.util.Objects.requireNonNull;

import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.Journal;
import io.quorate.replica.era.Eras;
import io.quorate.replica.ports.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reads a group's entries back from the journal.
public final class EntryReader {
  /// Bytes of entries that one read usually returns.
  private static final int USUAL_BYTES = 1 << 20;

  /// The maximum number of journal frames that one read touches.
  private static final int MAX_FRAMES = 256;

  private final Journal journal;
  private final int group;
  private final EntryIndex index;
  private final Eras eras;
  private final Function<String, Protocol> protocols;
  private final Worker worker;

  /// The oldest frame that each read under way needs, by the read's number.
  private final Map<Long, Long> oldestFrames = new TreeMap<>();

  private long nextRead;

  public EntryReader(
      Journal journal,
      int group,
      EntryIndex index,
      Eras eras,
      Function<String, Protocol> protocols,
      Worker worker) {
    this.journal = journal;
    this.group = group;
    this.index = index;
    this.eras = eras;
    this.protocols = protocols;
    this.worker = worker;
  }

  /// Returns the oldest journal frame that a read in progress needs. The journal must keep that
  /// frame and all later ones.
  long oldestFrameInUse() {
    long oldest = Long.MAX_VALUE;
    for (long frame : oldestFrames.values()) {
      oldest = Math.min(oldest, frame);
    }
    return oldest;
  }

  /// Reads durable entries from `from` to at most `to`, and passes them on in the loop: in order,
  /// without a gap, as many as fit into one read.
  public void read(long from, long to, Consumer<List<Entry>> then) {
    read(from, to, USUAL_BYTES, then);
  }

  /// Reads durable entries from `from` to at most `to`, up to a size limit, and passes them to
  /// `then` in the loop.
  ///
  /// @param maxBytes the read ends with the entry that reaches this size
  public void read(long from, long to, int maxBytes, Consumer<List<Entry>> then) {
    var places = new TreeMap<Long, Journal.Place>();
    long last = from - 1;
    long durable = journal.durable();
    while (last < to && index.holds(last + 1) && index.frameOf(last + 1) <= durable) {
      long frame = index.frameOf(last + 1);
      if (!places.containsKey(frame) && places.size() == MAX_FRAMES) {
        break;
      }
      places.computeIfAbsent(frame, journal::locate);
      last++;
    }
    long number = nextRead++;
    oldestFrames.put(number, places.isEmpty() ? Long.MAX_VALUE : places.firstKey());
    var frames = new long[(int) (last - from + 1)];
    for (int i = 0; i < frames.length; i++) {
      frames[i] = index.frameOf(from + i);
    }
    var read = new Read(eras.all(), from, frames, places, maxBytes);
    worker.run(
        read,
        () -> {
          oldestFrames.remove(number);
          then.accept(read.entries);
        });
  }

  /// Reads one entry synchronously, on the calling thread.
  ///
  /// @throws DamageException if the frame is damaged
  Entry readNow(long at) throws DamageException {
    try {
      var entry = entries(eras.all(), journal.locate(index.frameOf(at))).get(at);
      if (entry == null) {
        throw new InvariantException("journal frame lacks entry %s".formatted(at));
      }
      return entry;
    } catch (MalformedException e) {
      throw new DiskException(e.getMessage());
    }
  }

  /// The group's entries in a frame, by index. Where several items carry an index, the last one
  /// counts.
  private Map<Long, Entry> entries(List<Era> known, Journal.Place place)
      throws DamageException, MalformedException {
    var entries = new TreeMap<Long, Entry>();
    for (var item : place.read()) {
      if (item.group() == group) {
        for (var entry : JournalItems.entries(item.type(), item.content(), protocols, known)) {
          entries.put(entry.index(), entry);
        }
      }
    }
    return entries;
  }

  /// The task that reads the entries from the journal's frames on a worker thread.
  private final class Read implements Runnable {
    private final List<Era> known;
    private final long from;
    private final long[] frames;
    private final Map<Long, Journal.Place> places;
    private final int maxBytes;
    private final List<Entry> entries = new ArrayList<>();

    Read(List<Era> known, long from, long[] frames, Map<Long, Journal.Place> places, int maxBytes) {
      this.maxBytes = maxBytes;
      this.known = known;
      this.from = from;
      this.frames = frames;
      this.places = places;
    }

    @Override
    public void run() {
      try {
        long bytes = 0;
        long loaded = -1;
        Map<Long, Entry> inFrame = new TreeMap<>();
        for (int i = 0; i < frames.length && bytes < maxBytes; i++) {
          if (frames[i] != loaded) {
            loaded = frames[i];
            inFrame = entries(known, requireNonNull(places.get(loaded)));
          }
          var entry = inFrame.get(from + i);
          if (entry == null) {
            throw new DiskException("journal frame %s lacks entry %s".formatted(loaded, from + i));
          }
          entries.add(entry);
          bytes += entry.size();
        }
      } catch (DamageException | MalformedException e) {
        throw new DiskException("cannot read the journal back: " + e.getMessage(), e);
      }
    }
  }
}
