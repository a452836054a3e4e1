package io.quorate.replica.log;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The items that a replica writes to the journal, and their binary forms.
public final class JournalItems {
  /// The item type for a record of the era's consensus machine. Content: the era number, and the
  /// record.
  static final int RECORD = 1;

  /// The item type which says that the entries up to an index are decided. Content: the index.
  static final int DECIDED = 2;

  /// The item type for decided entries that were fetched from another replica. Content: the
  /// entries.
  static final int FETCHED = 3;

  /// The item type which says that the replica takes part in the group's first era from here on.
  /// Content: the era.
  public static final int ERA_START = 4;

  /// The item type which says that the state machine was replaced by another replica's image: see
  /// [Installed].
  static final int INSTALLED = 5;

  /// The item type for a [Checkpoint]. All earlier items are needed only for their decided entries.
  /// Each era after the first begins with a checkpoint.
  static final int CHECKPOINT = 6;

  /// The item type which says that the group is deleted. The group has no later items.
  static final int DELETED = 7;

  private JournalItems() {}

  /// The content of a checkpoint item: everything that a replica needs at a restart, except decided
  /// entries.
  ///
  /// @param decided the last decided entry
  /// @param directory the state machine's directory
  /// @param records the consensus machine's own checkpoint; empty if it has not taken a step
  /// @param addedIn the number of the era that added this replica
  /// @param earlier the eras before, as far as the journal may hold their records
  record Checkpoint(
      Era era,
      Point decided,
      String directory,
      List<JournalRecord> records,
      long addedIn,
      List<Era> earlier) {
    /// Adds the checkpoint's entries to the index of entries. Both writing and reading the item
    /// call this method, so that they update the index in the same way.
    void addTo(EntryIndex index, long frame) {
      if (records.isEmpty()) {
        index.truncateAfter(decided.index()); // entries after a stop-sign are void
      }
      for (var record : records) {
        index.put(undecided(record, decided), frame);
      }
    }
  }

  /// The content of the item which says that an image has replaced the state machine.
  ///
  /// @param point the last entry that the state holds
  /// @param era the era of that entry
  /// @param directory the state machine's directory from now on
  public record Installed(Point point, Era era, String directory) {}

  static void writeInstalled(Installed installed, WireWriter out) {
    Point.CODEC.write(installed.point, out);
    Era.CODEC.write(installed.era, out);
    out.string(installed.directory);
  }

  static Installed readInstalled(Bytes content) throws MalformedException {
    var in = new WireReader(content);
    var installed = new Installed(Point.CODEC.read(in), Era.CODEC.read(in), in.string());
    in.expectEnd();
    return installed;
  }

  static void writeRecord(Era era, Protocol protocol, JournalRecord record, WireWriter out) {
    out.varint(era.number());
    protocol.records().write(record, out);
  }

  static void writeCheckpoint(Checkpoint checkpoint, Protocol protocol, WireWriter out) {
    Era.CODEC.write(checkpoint.era, out);
    Point.CODEC.write(checkpoint.decided, out);
    out.string(checkpoint.directory);
    out.varint(checkpoint.records.size());
    for (var record : checkpoint.records) {
      protocol.records().write(record, out);
    }
    // In the first era, the checkpoint item ends here, because versions below the feature level
    // `CHANGES` expect no further fields.
    if (checkpoint.era.number() > 1 || checkpoint.addedIn > 1) {
      out.varint(checkpoint.addedIn);
      out.list(checkpoint.earlier, Era.CODEC::write);
    }
  }

  static Checkpoint readCheckpoint(Bytes content, Function<String, Protocol> protocols)
      throws MalformedException {
    var in = new WireReader(content);
    var era = Era.CODEC.read(in);
    var decided = Point.CODEC.read(in);
    var directory = in.string();
    var codec = protocols.apply(era.protocol()).records();
    var records = in.list(1, codec::read);
    long addedIn = 1;
    var earlier = new ArrayList<Era>();
    if (in.remaining() > 0) {
      addedIn = in.count();
      for (int left = in.size(1); left > 0; left--) {
        earlier.add(Era.CODEC.read(in));
      }
    }
    in.expectEnd();
    return new Checkpoint(era, decided, directory, records, addedIn, earlier);
  }

  /// Returns the undecided entries of a consensus record that is part of a checkpoint. Decided
  /// entries are left out: each is in the journal item that decided it, and the record may hold an
  /// older entry with the same index.
  private static List<Entry> undecided(JournalRecord record, Point decided) {
    return record.entries().stream().filter(entry -> entry.index() > decided.index()).toList();
  }

  /// The entries in an item; empty if its type holds none.
  ///
  /// @param eras the known eras. A record of any other era counts as having no entries
  static List<Entry> entries(
      int type, Bytes content, Function<String, Protocol> protocols, List<Era> eras)
      throws MalformedException {
    return switch (type) {
      case RECORD -> {
        var in = new WireReader(content);
        long number = in.count();
        for (var era : eras) {
          if (era.number() == number) {
            yield protocols.apply(era.protocol()).records().read(in).entries();
          }
        }
        yield List.of();
      }
      case FETCHED -> Entry.LIST_CODEC.decode(content);
      case CHECKPOINT -> {
        var entries = new ArrayList<Entry>();
        var checkpoint = readCheckpoint(content, protocols);
        for (var record : checkpoint.records) {
          entries.addAll(undecided(record, checkpoint.decided));
        }
        yield entries;
      }
      default -> List.of();
    };
  }
}
