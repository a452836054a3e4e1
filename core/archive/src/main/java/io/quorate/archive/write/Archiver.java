package io.quorate.archive.write;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.ClusterIdentity;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogHead;
import io.quorate.base.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Keeps an archive up to date: writes a mark in each second, saves a new base when one is due, and
/// deletes old generations. All generations of a chain share its log files, so the old generation
/// continues while a new base is saved.
public final class Archiver {
  /// @param retentionMillis each moment of this time stays restorable
  /// @param baseMillis the longest time between two bases
  public record Settings(long retentionMillis, long baseMillis, Limits limits) {}

  /// @param fileMillis a log file is sealed at this age
  /// @param fileBytes a log file is sealed at this size
  /// @param minLogBytes a log that has outgrown its base causes a new base only from this size on
  public record Limits(long markMillis, long fileMillis, long fileBytes, long minLogBytes) {
    public static final Limits DEFAULT = new Limits(1_000, 60_000, 64 << 20, 256 << 20);
  }

  /// The figures for the metrics. Times are milliseconds since 1970, and 0 if there is none.
  ///
  /// @param markTime all groups can be restored as they were at this time
  /// @param baseTime the time of the newest base
  /// @param bytes the size of the archive
  public record Status(long markTime, long baseTime, long bytes, long gaps, long failures) {}

  /// The pause after a base has failed. It doubles, because each attempt pauses the writes briefly.
  private static final long FIRST_PAUSE_MILLIS = 1_000;

  private static final long MAX_PAUSE_MILLIS = 600_000;
  private static final long WARNING_MILLIS = 10_000;

  private final Archive archive;
  private final Source source;
  private final Loop loop;
  private final Settings settings;
  private final LogWriter log;
  private final Generations generations;
  private final ClusterIdentity identity = new ClusterIdentity();
  private LogHead.@Nullable Origin origin;
  private LogReaders readers;

  /// Whether the present chain has a complete base.
  private boolean hasBase;

  private @Nullable BaseWriter saving;
  private boolean isBasePaused;
  private long basePauseMillis = FIRST_PAUSE_MILLIS;
  private long markTime;
  private long gaps;
  private long failures;
  private long warnedAt;
  private boolean isStopped;
  private volatile Status status = new Status(0, 0, 0, 0, 0);

  /// Begins an archive, or continues the one that the files hold.
  public Archiver(Archive archive, Source source, Loop loop, Settings settings) throws IOException {
    this.archive = archive;
    this.source = source;
    this.loop = loop;
    this.settings = settings;
    var catalog = Catalog.read(archive);
    catalog.problems().forEach(loop::warn);
    log = new LogWriter(archive, catalog);
    generations = new Generations(archive.files(), catalog, loop);
    hasBase = catalog.generations().stream().anyMatch(catalog::isCurrent);
    markTime = catalog.generations().stream().mapToLong(Generation::until).max().orElse(0);
    origin = catalog.origin();
    if (origin != null) {
      identity.observe(
          ResponseHeader.newBuilder()
              .setClusterId(origin.cluster())
              .setDisks(ByteString.copyFrom(origin.disks().asByteBuffer()))
              .build());
    }
    var open = catalog.open();
    readers =
        open == null
            ? readAnew()
            : new LogReaders(source, loop, new Events(), open.positions(), open.until());
    if (hasBase) {
      loop.info("continuing the archive after " + Archive.time(markTime));
    } else if (markTime != 0) {
      loop.warn(
          "the archive has a gap after %s, so a new base follows"
              .formatted(Archive.time(markTime)));
    }
    publishStatus();
  }

  /// The first call on the loop.
  public void start() {
    readers.start();
    tick();
  }

  private LogReaders readAnew() {
    return new LogReaders(source, loop, new Events(), null, loop.now());
  }

  /// Any thread may ask.
  public Status status() {
    return status;
  }

  private void publishStatus() {
    var base = generations.newest();
    status =
        new Status(
            markTime, base == null ? 0 : base.time(), generations.totalBytes(), gaps, failures);
  }

  /// Writes the entries that have arrived. No further call to the cluster begins.
  public void stop() {
    if (!isStopped) {
      mark();
      isStopped = true;
      readers.stop();
    }
  }

  private void tick() {
    if (!isStopped) {
      loop.after(settings.limits.markMillis, this::tick);
      if (mark() && isBaseDue()) {
        beginBase();
      }
      publishStatus();
    }
  }

  // The log

  /// @return false if entries still wait
  private boolean mark() {
    var mark = readers.nextMark();
    if (mark == null) {
      return false;
    }
    try {
      // A new chain needs no entries from before its base.
      if (log.hasChain()) {
        if (log.isDue(mark.time(), settings.limits)) {
          roll();
        }
        log.append(mark);
      }
    } catch (IOException e) {
      onWriteFailure(String.valueOf(e.getMessage()));
      return false;
    }
    readers.onMarked(mark);
    markTime = hasBase ? mark.time() - mark.lagMillis() : markTime;
    return true;
  }

  private void roll() throws IOException {
    var base = generations.newest();
    log.roll(
        requireNonNull(origin), base == null ? 0 : base.number(), loop.now(), readers.marked());
    generations.trim(loop.now() - settings.retentionMillis);
  }

  private void onWriteFailure(String why) {
    onFailure(why + ". The command keeps trying");
    makeRoomIfFull();
  }

  private void makeRoomIfFull() {
    try {
      if (archive.files().isFull()) {
        generations.makeRoom();
      }
    } catch (IOException e) {
      onFailure(String.valueOf(e.getMessage()));
    }
  }

  private void onFailure(String what) {
    failures++;
    warn(what);
  }

  /// All groups may fail at once, several times in a second.
  private void warn(String what) {
    if (Math.abs(loop.now() - warnedAt) >= WARNING_MILLIS) {
      warnedAt = loop.now();
      loop.warn(what);
    }
  }

  // The bases

  private boolean isBaseDue() {
    var base = generations.newest();
    return saving == null
        && !isBasePaused
        && (!hasBase
            || base == null
            || loop.now() - base.time() >= settings.baseMillis
            || generations.newLogBytes() > Math.max(base.bytes(), settings.limits.minLogBytes));
  }

  private void beginBase() {
    if (!readers.allowBase()) {
      if (readers.isRestoring()) {
        warn("the next base waits until the restore of a group has ended");
      }
      return;
    }
    try {
      roll();
      long number = log.number();
      var writer = new BaseWriter(archive, number, requireNonNull(origin).cluster(), loop::now);
      saving = writer;
      loop.info("saving the base of generation " + number);
      source.save(writer, () -> completeBase(number, writer), why -> dropBase(number, writer, why));
    } catch (IOException e) {
      onWriteFailure(String.valueOf(e.getMessage()));
      pauseBases();
    }
  }

  private void completeBase(long number, BaseWriter writer) {
    if (isStopped || writer.isAbandoned()) {
      dropBase(number, writer, "its log has ended");
      return;
    }
    try {
      writer.close();
      archive.files().rename(FileKind.PART.name(number), FileKind.BASE.name(number));
    } catch (IOException e) {
      dropBase(number, writer, String.valueOf(e.getMessage()));
      return;
    }
    saving = null;
    hasBase = true;
    basePauseMillis = FIRST_PAUSE_MILLIS;
    generations.add(new Generations.Base(number, writer.time(), writer.length()));
    markTime = Math.max(markTime, writer.time());
    try {
      roll(); // Its head names the new base.
    } catch (IOException e) {
      onWriteFailure(String.valueOf(e.getMessage()));
    }
    loop.info(
        "generation %s is complete: it begins at %s"
            .formatted(number, Archive.time(writer.time())));
  }

  private void dropBase(long number, BaseWriter writer, String why) {
    saving = null;
    failures++;
    loop.warn(
        "the base of generation %s has failed, and is repeated in %s s: %s"
            .formatted(number, basePauseMillis / 1_000, why));
    pauseBases();
    makeRoomIfFull();
    try {
      writer.close();
      archive.files().delete(FileKind.PART.name(number));
    } catch (IOException e) {
      onFailure(String.valueOf(e.getMessage()));
    }
  }

  private void pauseBases() {
    isBasePaused = true;
    loop.after(basePauseMillis, () -> isBasePaused = false);
    basePauseMillis = Math.min(2 * basePauseMillis, MAX_PAUSE_MILLIS);
  }

  private final class Events implements LogReaders.Listener {
    @Override
    public boolean isOwnCluster(ResponseHeader header) {
      long own = identity.id();
      var match = identity.observe(header);
      if (match == ClusterIdentity.Match.OTHER_ID) {
        refuse("it has the id %x, and the nodes have %x".formatted(own, header.getClusterId()));
      } else if (match == ClusterIdentity.Match.OTHER_DISKS) {
        refuse("the nodes have the same ids, but other data directories");
      } else {
        origin =
            new LogHead.Origin(header.getClusterId(), Bytes.of(header.getDisks().toByteArray()));
      }
      return !isStopped;
    }

    @Override
    public void onOtherLog(int group) {
      refuse("the log of %s differs from the archived one".formatted(LogReaders.describe(group)));
    }

    private void refuse(String why) {
      isStopped = true;
      readers.stop();
      loop.fail(
          "the directory holds the archive of another cluster: %s. Check --endpoints. A restored cluster needs a new directory"
              .formatted(why));
    }

    @Override
    public void onGap(int group) {
      gaps++;
      loop.warn(
          "the archive has a gap, because no node still has the next entries of %s. A new base follows. To bridge longer pauses, raise --journal-retention-bytes of the nodes"
              .formatted(LogReaders.describe(group)));
      if (saving != null) {
        saving.abandon();
      }
      hasBase = false;
      log.endChain();
      readers.stop();
      readers = readAnew();
      readers.start();
    }

    @Override
    public void onFailure(String what) {
      Archiver.this.onFailure(what);
    }

    @Override
    public void onMuchWaiting() {
      mark();
    }
  }
}
