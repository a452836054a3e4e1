package io.quorate.archive.write;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.ClusterIdentity;
import io.quorate.archive.format.Ages;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Archives;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogHead;
import io.quorate.archive.format.Problem;
import io.quorate.archive.format.Stretch;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps an archive up to date: writes a mark (a restore point) every second, saves a new base (a
/// snapshot of all groups) when one is due, and deletes old generations. A generation is a base and
/// the log that follows it.
///
/// A chain is a series of log files without a gap in the entries. All generations of a chain share
/// its log files, so the old generation continues while a new base is saved.
public final class Archiver {
  /// The settings of a continuous backup.
  ///
  /// @param retentionMillis how far back in time every moment stays restorable
  /// @param baseMillis the longest time between two bases
  public record Settings(long retentionMillis, long baseMillis, Limits limits) {}

  /// The limits on times and sizes that decide when marks, log files and bases are written.
  ///
  /// @param fileMillis a log file is sealed at this age
  /// @param fileBytes a log file is sealed at this size
  /// @param minLogBytes a log that has grown larger than its base triggers a new base, but only if
  ///   it is also larger than this
  public record Limits(long markMillis, long fileMillis, long fileBytes, long minLogBytes) {
    public static final Limits DEFAULT = new Limits(1_000, 60_000, 64 << 20, 256 << 20);

    /// The limits for an archive that is uploaded. The newest log file is uploaded again whenever
    /// it has grown, so it should stay small.
    public static final Limits UPLOADED = new Limits(1_000, 60_000, 8 << 20, 256 << 20);

    /// How often the archiver lists the files in the archive's directory, as an interval in
    /// milliseconds.
    long listMillis() {
      return fileMillis / 6;
    }
  }

  /// The initial pause before a failed base is saved again. The pause doubles with each failure,
  /// because each attempt briefly blocks the cluster's writes.
  private static final long FIRST_PAUSE_MILLIS = 1_000;

  private static final long MAX_PAUSE_MILLIS = 600_000;
  private static final long WARNING_MILLIS = 10_000;

  private final Archive archive;
  private final ArchiveFiles files;
  private final Source source;
  private final Loop loop;
  private final Settings settings;
  private final Consumer<String> onOtherCluster;
  private final Runnable onRemoved;
  private final WallClock clock;
  private final Ages ages;
  private final LogWriter log;
  private final Generations generations;
  private final Inspection inspection;
  private final ClusterIdentity identity = new ClusterIdentity();
  private LogHead.@Nullable Origin origin;
  private LogReaders readers;

  /// The number of the oldest base backup from which the newest restore point can be restored, as
  /// in [Status.End#firstBase]; 0 while there is no such intact base.
  private long firstBase;

  private @Nullable BaseWriter saving;
  private boolean isBaseWanted;
  private boolean isBasePaused;
  private long basePauseMillis = FIRST_PAUSE_MILLIS;

  /// The time of the newest restorable moment that the archive had when this command started; 0 if
  /// it had none.
  private final long earlierMarkTime;

  private Status.@Nullable End end;
  private long gaps;
  private long gapAt = Status.NO_GAP;
  private long failures;
  private long clockSteps;
  private long verifiedAgeMark;
  private boolean hasFailedVerification;
  private long nextListingAt;
  private long nextWarningAt;
  private boolean hasWritten;
  private boolean isStopped;
  private volatile Status status = Status.NONE;

  /// Begins an archive, or continues the one that the files hold.
  ///
  /// @param onOtherCluster is called with the reason if the archive belongs to another cluster than
  ///   the one that answers. The archiver has already stopped by then
  /// @param onRemoved runs if all files of the archive have disappeared from the directory. The
  ///   archiver has already stopped by then
  Archiver(
      Archive archive,
      ArchiveFiles files,
      Source source,
      Loop loop,
      Settings settings,
      Consumer<String> onOtherCluster,
      Runnable onRemoved)
      throws IOException {
    this.archive = archive;
    this.files = files;
    this.source = source;
    this.loop = loop;
    this.settings = settings;
    this.onOtherCluster = onOtherCluster;
    this.onRemoved = onRemoved;
    var catalog = Catalog.read(archive);
    catalog.problemTexts().forEach(loop::warn);
    clock = new WallClock(loop);
    ages = new Ages(settings.limits.fileMillis, catalog.heads().values());
    log = new LogWriter(catalog, files, ages);
    generations = new Generations(catalog, files, ages, loop);
    inspection = new Inspection(archive, loop, settings.limits.fileMillis / 2);
    nextListingAt = loop.elapsed();
    nextWarningAt = loop.elapsed();
    origin = catalog.origin();
    identity.observe(
        ResponseHeader.newBuilder()
            .setClusterId(archive.id().cluster())
            .setDisks(
                ByteString.copyFrom((origin == null ? Bytes.EMPTY : origin.disks()).asByteBuffer()))
            .build());
    var open = catalog.open();
    readers = open == null ? readAnew(catalog) : readAfter(open);
    earlierMarkTime = catalog.generations().isEmpty() ? 0 : catalog.generations().getLast().until();
    firstBase = firstIntactBase(catalog);
    if (earlierMarkTime == 0) {
      loop.info("beginning the archive " + archive.id());
    } else if (firstBase != 0) {
      catalog
          .endOfLastGap()
          .ifPresent(time -> gapAt = loop.elapsed() - Math.max(0, clock.now() - time));
      loop.info(
          "continuing the archive %s after %s"
              .formatted(archive.id(), Archive.time(earlierMarkTime)));
    } else {
      gapAt = loop.elapsed();
      loop.warn(
          "the archive %s has a gap or damage after %s, so a new base follows"
              .formatted(archive.id(), Archive.time(earlierMarkTime)));
    }
  }

  private static long firstIntactBase(Catalog catalog) {
    long damaged = catalog.problems().stream().mapToLong(Problem::file).max().orElse(0);
    return catalog.generations().stream()
        .filter(each -> catalog.isCurrent(each) && each.number() > damaged)
        .mapToLong(Generation::number)
        .findFirst()
        .orElse(0);
  }

  private LogReaders readAnew(Catalog catalog) {
    var stretches = catalog.stretches();
    return readAnew(stretches.isEmpty() ? 0 : stretches.getLast().positions().endedRevision());
  }

  private LogReaders readAnew(long endedRevision) {
    return new LogReaders(source, loop, new Events(), null, loop.elapsed(), endedRevision);
  }

  /// Creates log readers that continue at the end of the existing archive. If the wall clock is
  /// behind the time of the last restore point, it has stepped back. A step forward cannot be
  /// distinguished from a pause of the backup.
  private LogReaders readAfter(Stretch open) {
    long pause = clock.now() - open.until();
    if (pause <= -WallClock.MIN_STEP_MILLIS) {
      onClockStep(pause);
    } else if (pause > 2 * settings.limits.fileMillis) {
      loop.info(
          "the clock has advanced by %s s since the last restore point. That time does not count for the retention and the base interval"
              .formatted(pause / 1_000));
    }
    long markedAt = loop.elapsed() - Math.max(0, pause);
    return new LogReaders(source, loop, new Events(), open.positions(), markedAt, 0);
  }

  /// Starts archiving. This must be the first call on the loop.
  void start() {
    readers.start();
    tick();
  }

  /// Whether this archiver has changed the archive. It writes only if the cluster that answers is
  /// the archive's own.
  boolean hasWritten() {
    return hasWritten;
  }

  /// Returns the archiver's most recently published [Status]. Any thread may call this method.
  Status status() {
    return status;
  }

  private void publishStatus() {
    var base = generations.newest();
    status =
        new Status(
            end == null ? Math.min(earlierMarkTime, clock.now()) : clock.timeAt(end.elapsed()),
            base == null ? 0 : Math.min(base.time(), clock.now()),
            generations.totalBytes(),
            gaps,
            gapAt,
            failures,
            clockSteps,
            log.ageMark() - verifiedAgeMark,
            hasFailedVerification,
            end);
  }

  /// Writes a last restore point with the entries that have arrived, and stops the archiver. No
  /// call to the cluster begins afterwards.
  void stop() {
    if (!isStopped) {
      mark();
      publishStatus();
      isStopped = true;
      readers.stop();
    }
  }

  private void tick() {
    if (!isStopped) {
      loop.after(settings.limits.markMillis, this::tick);
      inspect();
      if (!isStopped && mark() && isBaseDue()) {
        beginBase();
      }
      publishStatus();
    }
  }

  // The methods below write the log files.

  /// Writes the next restore point (mark), with the entries that have arrived since the last one.
  ///
  /// @return false if no mark could be made or written, so that any entries still wait
  private boolean mark() {
    long step = clock.follow();
    if (step != 0) {
      onClockStep(step);
    }
    var mark = readers.nextMark(log.timeOfNextMark(clock.now()));
    if (mark == null) {
      return false;
    }
    require(readers.marked().areContinuedBy(mark), "a restore point does not continue the archive");
    long completeAt = loop.elapsed() - mark.lagMillis();
    try {
      // If no series of log files has been started yet, the restore point is discarded, because a
      // new series needs no entries from before its base backup.
      if (log.hasChain()) {
        if (log.isDue(settings.limits)) {
          roll();
        }
        log.append(mark);
      }
    } catch (IOException e) {
      onWriteFailure(String.valueOf(e.getMessage()));
      return false;
    }
    readers.onMarked(mark);
    if (firstBase != 0) {
      end = new Status.End(archive, log.number(), log.length(), firstBase, completeAt);
    }
    return true;
  }

  private void onClockStep(long millis) {
    clockSteps++;
    log.onClockStep(millis);
    loop.warn(
        "the clock of this host has stepped %s by %s s, to %s. The retention and the base interval ignore that. To restore a moment near the step, use its id"
            .formatted(
                millis < 0 ? "back" : "ahead",
                Math.round(Math.abs(millis) / 1e3),
                Archive.time(clock.now())));
  }

  private void roll() throws IOException {
    if (!hasWritten) {
      generations.deleteUnfinished();
      Archives.makeCurrent(archive, files);
      hasWritten = true;
    }
    var base = generations.newest();
    log.roll(
        requireNonNull(origin), base == null ? 0 : base.number(), clock.now(), readers.marked());
    generations.trim(log.ageMark() - settings.retentionMillis);
    log.forgetBefore(generations.oldestNumber());
  }

  private void onWriteFailure(String why) {
    onFailure(why + ". The command keeps trying");
    makeRoomIfFull();
  }

  private void makeRoomIfFull() {
    try {
      if (files.isFull()) {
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

  /// Logs a warning, but at a limited rate, because all groups may fail at once, several times a
  /// second.
  private void warn(String what) {
    if (loop.elapsed() >= nextWarningAt) {
      nextWarningAt = loop.elapsed() + WARNING_MILLIS;
      loop.warn(what);
    }
  }

  // The methods below inspect the archive's directory.

  /// Inspects the archive's directory for damage, and for the marker files that other commands
  /// leave for the running backup.
  private void inspect() {
    try {
      var request = archive.name(FileKind.WANTED, 0);
      if (files.has(request)) {
        files.delete(request);
        isBaseWanted = true;
        loop.info("an operator asks for a new base");
      }
      if (loop.elapsed() >= nextListingAt) {
        nextListingAt = loop.elapsed() + settings.limits.listMillis();
        var listing = files.list();
        if (hasWritten && isRemoved(listing)) {
          giveUp();
          return;
        }
        inspect(listing);
      }
    } catch (IOException e) {
      onFailure(String.valueOf(e.getMessage()));
    }
    if (firstBase != 0) {
      onInspected(inspection.checkSomeFrames(requireNonNull(generations.newest()), log));
    }
  }

  private boolean isRemoved(Map<String, Long> listing) {
    return Stream.of(FileKind.LOG, FileKind.BASE, FileKind.CURRENT)
        .allMatch(kind -> archive.among(listing, kind).isEmpty());
  }

  private void giveUp() throws IOException {
    isStopped = true;
    readers.stop();
    if (saving != null) {
      saving.abandon();
    }
    loop.after(0, onRemoved);
    log.seal();
  }

  private void inspect(Map<String, Long> listing) {
    generations.measure(listing);
    var verified = archive.among(listing, FileKind.VERIFIED);
    if (!verified.isEmpty()) {
      verifiedAgeMark = Math.max(verifiedAgeMark, ages.beginningOf(verified.lastKey()));
    }
    hasFailedVerification = !archive.among(listing, FileKind.FAILED).isEmpty();
    if (firstBase != 0) {
      onInspected(inspection.checkSizes(requireNonNull(generations.newest()), log, listing));
    }
  }

  /// Asks for a new base backup if the inspection has found a damaged file. The current series of
  /// log files is continued nevertheless, because the new base needs only the log files that follow
  /// it.
  private void onInspected(@Nullable String damage) {
    if (damage != null) {
      failures++;
      gapAt = loop.elapsed();
      firstBase = 0;
      generations.onNewestDamaged();
      loop.warn(damage + ". New writes are not protected until a new base is complete");
    }
  }

  // The methods below save new bases.

  private boolean isBaseDue() {
    var base = generations.newest();
    return saving == null
        && !isBasePaused
        && (firstBase == 0
            || base == null
            || isBaseWanted
            || log.ageMark() - base.ageMark() >= settings.baseMillis
            || generations.newLogBytes() > Math.max(base.bytes(), settings.limits.minLogBytes));
  }

  private void beginBase() {
    if (!readers.allowBase()) {
      if (readers.isRestoring()) {
        warn("the next base waits until the restore of a group has ended");
      }
      return;
    } else if (firstBase != 0 && readers.isFarBehind()) {
      warn("the next base waits until the archive has caught up with the cluster");
      return;
    }
    try {
      roll();
      long number = log.number();
      var part = files.create(archive.name(FileKind.PART, number));
      var writer = new BaseWriter(archive, part, clock.frozen());
      saving = writer;
      isBaseWanted = false;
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
      files.rename(archive.name(FileKind.PART, number), archive.name(FileKind.BASE, number));
    } catch (IOException e) {
      dropBase(number, writer, String.valueOf(e.getMessage()));
      return;
    }
    saving = null;
    firstBase = firstBase == 0 ? number : firstBase;
    basePauseMillis = FIRST_PAUSE_MILLIS;
    long ageMark = Math.max(log.ageMark(), ages.at(clock.now()));
    generations.add(new Generations.Base(number, writer.time(), ageMark, writer.length()));
    try {
      roll(); // A new log file is started, so that its first frame records the new base backup.
      inspect(files.list());
    } catch (IOException e) {
      onWriteFailure(String.valueOf(e.getMessage()));
    }
    loop.info(
        "generation %s is complete: it begins at %s"
            .formatted(number, Archive.time(writer.time())));
  }

  private void dropBase(long number, BaseWriter writer, String why) {
    saving = null;
    isBaseWanted = true;
    failures++;
    loop.warn(
        "the base of generation %s has failed, and is repeated in %s s: %s"
            .formatted(number, basePauseMillis / 1_000, why));
    pauseBases();
    makeRoomIfFull();
    try {
      writer.close();
      files.delete(archive.name(FileKind.PART, number));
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
      onOtherCluster.accept(why);
    }

    @Override
    public void onGap(int group) {
      gaps++;
      gapAt = loop.elapsed();
      loop.warn(
          "the archive has a gap, because no node still has the next entries of %s. A new base follows. To bridge longer pauses, raise --journal-retention-bytes of the nodes"
              .formatted(LogReaders.describe(group)));
      if (saving != null) {
        saving.abandon();
      }
      firstBase = 0;
      log.endChain();
      readers.stop();
      readers = readAnew(readers.marked().endedRevision());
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
