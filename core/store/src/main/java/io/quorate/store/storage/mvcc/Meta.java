package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Point;
import io.quorate.journal.FormatException;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads and writes the storage's own metadata in [Engine.Family#META].
public final class Meta {
  /// The newest and the compacted revision of a store, and the gap that a restore has left in its
  /// revisions.
  ///
  /// @param newest the revision of the last write that changed something; 1 if there was none
  ///   (etcd-1)
  /// @param compacted the revision before which versions are discarded; -1 before the first
  ///   compaction (etcd-90)
  public record Revisions(long newest, long compacted, RevisionGap gap) {
    static final Revisions FIRST = new Revisions(1, -1);

    /// A codec for revisions that leaves out the [RevisionGap].
    public static final Codec<Revisions> CODEC =
        Codec.of(
            (revisions, out) -> {
              out.varint(revisions.newest);
              out.varint(revisions.compacted);
            },
            in -> new Revisions(in.count(), in.varint()));

    /// A codec that appends the gap if there is one. The gap is optional, so no other field may
    /// follow it.
    public static final Codec<Revisions> WITH_GAP_CODEC =
        Codec.of(
            (revisions, out) -> {
              CODEC.write(revisions, out);
              if (revisions.hasGap()) {
                RevisionGap.CODEC.write(revisions.gap, out);
              }
            },
            in ->
                CODEC
                    .read(in)
                    .with(in.remaining() > 0 ? RevisionGap.CODEC.read(in) : RevisionGap.NONE));

    public Revisions(long newest, long compacted) {
      this(newest, compacted, RevisionGap.NONE);
    }

    public Revisions withNewest(long revision) {
      return new Revisions(revision, compacted, gap);
    }

    public Revisions withCompacted(long revision) {
      return new Revisions(newest, revision, gap);
    }

    public Revisions with(RevisionGap other) {
      return new Revisions(newest, compacted, other);
    }

    public boolean hasGap() {
      return !gap.equals(RevisionGap.NONE);
    }

    /// Returns these revisions in a form for a reader that does not know revision gaps: the history
    /// counts as compacted up to the end of the gap.
    public Revisions withoutGap() {
      return new Revisions(newest, gap.floor() > 0 ? Math.max(compacted, gap.floor()) : compacted);
    }

    /// Opens a gap after a revision. A store has only one gap, so the history is compacted up to
    /// the end of an older gap.
    public Revisions openGapAfter(long last) {
      return withoutGap()
          .with(new RevisionGap(gap.isOpen() ? Math.min(gap.last(), last) : last, 0));
    }

    /// Returns the revisions after a jump to `floor`, which is above the newest revision. The
    /// skipped revisions become the gap. If a gap is already open, the floor ends that gap.
    public Revisions continuedAt(long floor) {
      var open = openGapAfter(newest);
      return new Revisions(floor, open.compacted, new RevisionGap(open.gap.last(), floor));
    }

    /// The revisions after `--bump-revision`. A bump above 0 compacts the history.
    ///
    /// @param isLogOfMachine whether the group is the log of a user's state machine, whose history
    ///   must not be compacted
    public Revisions bumpedBy(long bump, boolean isLogOfMachine) {
      if (bump == 0) {
        return gap.isOpen() ? withoutGap() : this;
      }
      long bumped = Math.addExact(newest, bump);
      return new Revisions(bumped, isLogOfMachine ? compacted : bumped);
    }

    /// The feature level that a store needs in order to hold these revisions, but at least the
    /// given level.
    public long neededLevel(long otherwise) {
      return hasGap() ? Math.max(otherwise, FeatureLevel.REVISION_FLOOR.number()) : otherwise;
    }

    /// Returns the number of writes after the compacted revision. The gap does not count.
    public long writesInHistory() {
      long oldest = Math.max(compacted, 1);
      long skipped = Math.max(0, gap.floor() - Math.max(gap.last(), oldest));
      return newest - oldest - skipped;
    }

    /// Returns the revision that the store had `writes` writes ago. The revisions in the gap that a
    /// restore has left do not count, because no write has them.
    public long before(long writes) {
      long revision = newest - writes;
      return revision < gap.floor() ? revision - (gap.floor() - gap.last()) : revision;
    }
  }

  /// Progress of deleting compacted versions.
  ///
  /// @param done the last compaction whose discarded versions are all deleted
  /// @param target the compaction in progress; equal to `done` if there is none
  /// @param mod revision at which the purge's walk over the changes continues
  /// @param sub position within that revision
  public record PurgeProgress(long done, long target, long mod, int sub) {
    static final PurgeProgress NOTHING = upTo(-1);

    public static PurgeProgress upTo(long compacted) {
      return new PurgeProgress(compacted, compacted, 0, 0);
    }

    static final Codec<PurgeProgress> CODEC =
        Codec.of(
            (removed, out) -> {
              out.varint(removed.done);
              out.varint(removed.target);
              out.varint(removed.mod);
              out.varint(removed.sub);
            },
            in -> new PurgeProgress(in.varint(), in.varint(), in.count(), (int) in.count()));
  }

  public static final Codec<Durable> APPLIED_CODEC =
      Codec.of(
          (applied, out) -> {
            Point.CODEC.write(applied.applied(), out);
            out.bytes(applied.metadata());
            out.varint(applied.appliedCommands());
          },
          in -> new Durable(Point.CODEC.read(in), in.bytes(), (int) in.count()));

  public static final Codec<Long> NUMBER_CODEC =
      Codec.of((number, out) -> out.varint(number), WireReader::count);

  /// The stored sizes of a value file.
  ///
  /// @param length the bytes of its complete records
  /// @param live the bytes of those records that the engine still points to
  public record ValueFile(long length, long live) {
    public static final ValueFile EMPTY = new ValueFile(0, 0);

    private static final Codec<ValueFile> CODEC =
        Codec.of(
            (file, out) -> {
              out.varint(file.length);
              out.varint(file.live);
            },
            in -> new ValueFile(in.count(), in.count()));
  }

  private Meta() {}

  public static Revisions revisions(EngineView view) {
    return read(
        view.get(Family.META, MetaKey.REVISIONS.key()), Revisions.WITH_GAP_CODEC, Revisions.FIRST);
  }

  public static PurgeProgress purgeProgress(EngineView view) {
    return read(
        view.get(Family.META, MetaKey.PURGE_PROGRESS.key()),
        PurgeProgress.CODEC,
        PurgeProgress.NOTHING);
  }

  public static Durable applied(EngineView view) {
    return read(view.get(Family.META, MetaKey.APPLIED.key()), APPLIED_CODEC, Durable.NOTHING);
  }

  public static Durable durable(Engine engine) {
    return read(engine.durable(MetaKey.APPLIED.key()), APPLIED_CODEC, Durable.NOTHING);
  }

  /// Identifies the snapshot from which the store was restored; 0 if the store began empty.
  public static long origin(EngineView view) {
    return read(view.get(Family.META, MetaKey.ORIGIN.key()), NUMBER_CODEC, 0L);
  }

  public static long featureLevel(EngineView view) {
    return read(view.get(Family.META, MetaKey.FEATURE_LEVEL.key()), NUMBER_CODEC, 0L);
  }

  /// The sum of [Version#countedBytes] over all versions; empty if it is not stored.
  public static OptionalLong countedBytes(EngineView view) {
    var stored = view.get(Family.META, MetaKey.COUNTED_BYTES.key());
    return stored == null ? OptionalLong.empty() : OptionalLong.of(decode(stored, NUMBER_CODEC));
  }

  /// Returns the stored count and total size of all versions; null if they are not stored.
  public static @Nullable VersionSum versionSum(EngineView view) {
    var stored = view.get(Family.META, MetaKey.VERSION_SUM.key());
    return stored == null ? null : decode(stored, VersionSum.CODEC);
  }

  /// The files with live values, by number.
  public static Map<Long, ValueFile> valueFiles(EngineView view) {
    var files = new TreeMap<Long, ValueFile>();
    try (var cursor =
        view.cursor(Family.META, MetaKey.VALUE_FILE.key(), MetaKey.VALUE_FILE.end())) {
      for (; cursor.isValid(); cursor.next()) {
        files.put(
            MetaKey.numberIn(cursor.key(), 0),
            read(cursor.value(), ValueFile.CODEC, ValueFile.EMPTY));
      }
    }
    return files;
  }

  /// The stored pending deletes, in the order of their numbers.
  public static List<PendingDelete> pendingDeletes(EngineView view) {
    var deletes = new ArrayList<PendingDelete>();
    var stored = view.get(Family.META, MetaKey.PENDING_DELETE.with(0));
    while (stored != null) {
      deletes.add(decode(stored, PendingDelete.CODEC));
      stored = view.get(Family.META, MetaKey.PENDING_DELETE.with(deletes.size()));
    }
    return deletes;
  }

  private static <T> T read(@Nullable Bytes stored, Codec<T> codec, T otherwise) {
    return stored == null ? otherwise : decode(stored, codec);
  }

  public static <T> T decode(Bytes stored, Codec<T> codec) {
    try {
      return codec.decode(stored);
    } catch (MalformedException e) {
      throw new EngineException("corrupt metadata of the store: " + e.getMessage(), e);
    }
  }

  /// Records the format version in an empty engine, or checks the format version of an engine that
  /// has data.
  public static void claim(Engine engine) {
    if (!isClaimed(engine)) {
      var batch = new Batch();
      putFeatureLevel(batch, 0);
      engine.write(batch);
    }
  }

  /// Returns whether the engine has a format version recorded, and checks that version.
  ///
  /// @throws FormatException if this version does not support the format or the feature level
  public static boolean isClaimed(EngineView engine) {
    var stored = engine.get(Family.META, MetaKey.FORMAT.key());
    if (stored != null && !stored.equals(format(0)) && !stored.equals(format(1))) {
      throw new FormatException(
          "the store", stored, Layout.FORMAT + " or " + Layout.FORMAT_WITH_LEVEL);
    }
    long level = featureLevel(engine);
    if (level > FeatureLevel.UNDERSTOOD) {
      throw FormatException.ofLevel("the store", level, FeatureLevel.UNDERSTOOD);
    }
    return stored != null;
  }

  /// Stores the feature level, and the format version that goes with it.
  public static void putFeatureLevel(Batch batch, long level) {
    batch.put(Family.META, MetaKey.FORMAT.key(), format(level));
    if (level > 0) {
      batch.put(Family.META, MetaKey.FEATURE_LEVEL.key(), NUMBER_CODEC.encode(level));
    }
  }

  private static Bytes format(long level) {
    return Bytes.utf8(Integer.toString(level == 0 ? Layout.FORMAT : Layout.FORMAT_WITH_LEVEL));
  }

  /// Stores the sizes of a value file, or removes its record.
  ///
  /// @param file null if the file no longer has any live value
  public static void putValueFile(Batch batch, long number, @Nullable ValueFile file) {
    if (file == null) {
      batch.remove(Family.META, MetaKey.VALUE_FILE.with(number));
    } else {
      batch.put(Family.META, MetaKey.VALUE_FILE.with(number), ValueFile.CODEC.encode(file));
    }
  }

  /// Stores the total size of the versions, as counted for the quota. The store must have the
  /// feature level [FeatureLevel#ACCOUNTS], which keeps earlier releases from writing to the store
  /// without updating this total.
  public static void putCountedBytes(Batch batch, long bytes) {
    batch.put(Family.META, MetaKey.COUNTED_BYTES.key(), NUMBER_CODEC.encode(bytes));
  }

  /// Stores the count and total size of all versions. The store must have the level
  /// [FeatureLevel#REVISION_FLOOR], for the reason given at [#putCountedBytes].
  public static void putVersionSum(Batch batch, VersionSum sum) {
    batch.put(Family.META, MetaKey.VERSION_SUM.key(), VersionSum.CODEC.encode(sum));
  }

  public static void putApplied(Batch batch, Durable applied) {
    batch.put(Family.META, MetaKey.APPLIED.key(), APPLIED_CODEC.encode(applied));
  }

  public static void putRevisions(Batch batch, Revisions revisions) {
    batch.put(Family.META, MetaKey.REVISIONS.key(), Revisions.WITH_GAP_CODEC.encode(revisions));
  }

  public static void putPurgeProgress(Batch batch, PurgeProgress removed) {
    batch.put(Family.META, MetaKey.PURGE_PROGRESS.key(), PurgeProgress.CODEC.encode(removed));
  }

  public static void putOrigin(Batch batch, long origin) {
    if (origin != 0) {
      batch.put(Family.META, MetaKey.ORIGIN.key(), NUMBER_CODEC.encode(origin));
    }
  }

  /// Stores a pending delete under its number, or removes it.
  ///
  /// @param delete null if all changes of the delete are written
  static void putPendingDelete(Batch batch, int number, @Nullable PendingDelete delete) {
    put(
        batch,
        MetaKey.PENDING_DELETE.with(number),
        delete == null ? null : PendingDelete.CODEC.encode(delete));
  }

  public static void put(Batch batch, Bytes key, @Nullable Bytes value) {
    if (value == null) {
      batch.remove(Family.META, key);
    } else {
      batch.put(Family.META, key, value);
    }
  }
}
