package io.quorate.archive.upload;

import io.quorate.archive.format.Ages;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.FileHead;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.write.Status;
import io.quorate.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Keeps a copy of an archive in a bucket, and deletes expired generations from that copy.
///
/// The methods of this class block. One thread calls [#sendLog] repeatedly, and another one calls
/// [#sendRest], so that a large base does not delay the newest marks. An upload never replaces a
/// file with a shorter one, and never deletes a file from the bucket just because the directory has
/// lost it.
public final class Upload {
  private final Archive local;
  private final Archive copy;
  private final Bucket bucket;
  private final long retentionMillis;
  private final long fileMillis;
  private final Consumer<String> log;

  /// The sizes of the files in the bucket, by their names. This object's monitor guards the map.
  private final Map<String, Long> uploaded = new TreeMap<>();

  /// The summaries of the first frames of the log files in the directory and in the bucket, by file
  /// number. This object's monitor guards the map.
  private final NavigableMap<Long, FileHead> heads = new TreeMap<>();

  /// The number of the log file that divides the work: [#sendLog] uploads the log files from this
  /// number on, and [#sendRest] those before it.
  private volatile long tail;

  /// The number of the newest base in the bucket from which the end of the archive was found to be
  /// restorable after an upload; 0 if there is none.
  private volatile long restorableBase;

  private long indexed;

  /// Prepares the upload of an archive, by reading which files the bucket already has.
  ///
  /// @param fileMillis the age at which a log file is sealed, as in [Ages]
  /// @throws IOException also if the copy has files that do not come from this directory
  public Upload(
      Archive local, Bucket bucket, long retentionMillis, long fileMillis, Consumer<String> log)
      throws IOException {
    this.local = local;
    this.copy = new Archive(local.id(), bucket, local.compression());
    this.bucket = bucket;
    this.retentionMillis = retentionMillis;
    this.fileMillis = fileMillis;
    this.log = log;
    var ofCopy = Catalog.read(copy);
    var there = ofCopy.heads();
    var here = Catalog.read(local);
    heads.putAll(here.heads());
    for (var head : there.values()) {
      var own = heads.put(head.number(), head);
      if (own == null ? head.number() > here.lastNumber() : !own.equals(head)) {
        throw new IOException(
            "%s differs between the bucket and the directory, which may be an old or a second copy of the archive. Nothing is uploaded. To begin a new archive, stop this command, and move its files out of the directory"
                .formatted(copy.name(FileKind.LOG, head.number())));
      }
    }
    uploaded.putAll(bucket.list());
    forgetInterrupted(ofCopy);
    long newestBase = here.generations().isEmpty() ? 0 : here.generations().getLast().number();
    boolean continues = !there.isEmpty() && here.heads().containsKey(there.lastKey());
    tail = continues ? there.lastKey() : newestBase;
  }

  /// Deletes the temporary files of interrupted uploads. A base that cannot be opened counts as
  /// empty, so that it is uploaded again. Version 0.8.0 could leave a truncated base.
  private void forgetInterrupted(Catalog ofCopy) throws IOException {
    var unusable = new TreeSet<>(uploaded(FileKind.BASE));
    ofCopy.generations().forEach(each -> unusable.remove(each.number()));
    unusable.forEach(number -> onUploaded(FileKind.BASE, number, 0));
    var temporary =
        uploaded.keySet().stream()
            .filter(name -> name.startsWith(copy.prefix()) && name.endsWith(".partial"))
            .toList();
    if (!temporary.isEmpty()) {
      bucket.delete(temporary);
    }
  }

  public boolean isOf(Archive archive) {
    return local.id().equals(archive.id());
  }

  /// Uploads the archive's log files up to the given restorable moment.
  ///
  /// @return whether that moment can be restored from the bucket
  public boolean sendLog(Status.End end) throws IOException {
    var listing = local.files().list();
    announce(local.among(listing, FileKind.BASE).tailMap(tail).keySet());
    var logs = local.among(listing, FileKind.LOG).headMap(end.file(), true);
    logs.computeIfPresent(end.file(), (_, _) -> end.length());
    for (var file : logs.tailMap(tail).entrySet()) {
      send(FileKind.LOG, file.getKey(), file.getValue());
      tail = file.getKey();
    }
    if (indexed != tail) {
      var index = FileHead.encodeIndex(headsNow().values(), local.compression());
      put(FileKind.INDEX, 0, index);
      indexed = tail;
    }
    return isRestorable(end, logs);
  }

  /// Puts an empty placeholder into the bucket for each base that is not uploaded yet. The log may
  /// already name such a base, and readers must not conclude that it is lost.
  private void announce(Set<Long> bases) throws IOException {
    for (long number : bases) {
      if (sizeOf(FileKind.BASE, number) < 0 && sizeOf(FileKind.PART, number) < 0) {
        put(FileKind.PART, number, Bytes.EMPTY);
      }
    }
  }

  private boolean isRestorable(Status.End end, Map<Long, Long> logs) {
    for (long number = end.file(); number >= end.firstBase(); number--) {
      long needed = number == end.file() ? end.length() : logs.getOrDefault(number, 1L);
      if (sizeOf(FileKind.LOG, number) < needed) {
        return false;
      } else if (sizeOf(FileKind.BASE, number) > 0) {
        restorableBase = number;
        return true;
      }
    }
    return false;
  }

  /// Uploads the newest of the bases and older log files that the bucket lacks. If the bucket lacks
  /// none, deletes its expired generations instead.
  ///
  /// @return whether a file was uploaded
  public boolean sendRest() throws IOException {
    var listing = local.files().list();
    var bases = local.among(listing, FileKind.BASE);
    var logs = local.among(listing, FileKind.LOG);
    long sealed = tail;
    long first = oldestKept(bases.keySet());
    var numbers = new TreeSet<>(logs.keySet());
    numbers.addAll(bases.keySet());
    for (long number : numbers.tailSet(first, true).reversed()) {
      var logSize = logs.get(number);
      if (number < sealed && logSize != null && sizeOf(FileKind.LOG, number) < logSize) {
        announce(bases.subMap(first, true, number, true).keySet());
        send(FileKind.LOG, number, logSize);
        return true;
      }
      // A base backup is uploaded only after its first log file, because readers of the bucket
      // would otherwise report that file as missing.
      var baseSize = bases.get(number);
      if (baseSize != null
          && sizeOf(FileKind.LOG, number) >= 0
          && sizeOf(FileKind.BASE, number) < baseSize) {
        send(FileKind.BASE, number, baseSize);
        delete(FileKind.PART, List.of(number));
        log.accept("the base of generation %s is uploaded".formatted(number));
        return true;
      }
    }
    expire();
    return false;
  }

  /// Returns the number of the oldest base backup that the retention policy keeps, or 0 if no base
  /// has expired.
  private long oldestKept(Collection<Long> localBases) {
    var known = headsNow();
    var ages = new Ages(fileMillis, known.values());
    long keptFrom = ages.beginningOf(Long.MAX_VALUE) - retentionMillis;
    var bases = new TreeSet<>(uploaded(FileKind.BASE));
    bases.addAll(localBases);
    return bases.headSet(restorableBase, true).reversed().stream()
        .filter(base -> ages.beginningOf(base + 1) <= keptFrom)
        .findFirst()
        .orElse(0L);
  }

  private void expire() throws IOException {
    long first = oldestKept(List.of());
    var logs = uploaded(FileKind.LOG).headSet(first);
    var bases = uploaded(FileKind.BASE).headSet(first);
    if (!logs.isEmpty() || !bases.isEmpty()) {
      put(FileKind.EXPIRING, first, Bytes.EMPTY);
      delete(FileKind.BASE, bases);
      delete(FileKind.LOG, logs);
      bases.forEach(each -> log.accept("the retention deletes the copy of generation " + each));
    }
    delete(FileKind.EXPIRING, uploaded(FileKind.EXPIRING));
    var complete = uploaded(FileKind.BASE);
    var announced = uploaded(FileKind.PART);
    announced.removeIf(each -> each >= first && !complete.contains(each));
    delete(FileKind.PART, announced);
    synchronized (this) {
      heads.headMap(first).clear();
    }
  }

  /// Forgets the files that somebody else has deleted or shortened, so that they are uploaded
  /// again. Only the thread of [#sendRest] may call this.
  public void compareWithBucket() throws IOException {
    Map<String, Long> before;
    synchronized (this) {
      before = new TreeMap<>(uploaded);
    }
    var listing = bucket.list();
    synchronized (this) {
      before.forEach((name, size) -> {
        if (listing.getOrDefault(name, -1L) < size) {
          uploaded.remove(name, size);
        }
      });
    }
  }

  private void send(FileKind kind, long number, long length) throws IOException {
    if (sizeOf(kind, number) >= length) {
      return;
    } else if (kind == FileKind.BASE) {
      bucket.copy(local.name(kind, number), copy.name(kind, number));
    } else {
      noteHead(number, length);
      try (var content = local.files().read(local.name(kind, number), 0)) {
        bucket.put(copy.name(kind, number), content, length);
      }
    }
    onUploaded(kind, number, length);
  }

  private void noteHead(long number, long length) throws IOException {
    try {
      var head = FileHead.read(local, number, length);
      synchronized (this) {
        heads.put(number, head);
      }
    } catch (DamagedFileException e) {
      // A log file whose first frame is damaged is ignored here, because the archiver reports the
      // damage, and a reader of the uploaded copy finds it as well.
    }
  }

  private void put(FileKind kind, long number, Bytes content) throws IOException {
    bucket.put(
        copy.name(kind, number), new ByteArrayInputStream(content.toArray()), content.length());
    onUploaded(kind, number, content.length());
  }

  private void delete(FileKind kind, Collection<Long> numbers) throws IOException {
    var names = numbers.stream().map(number -> copy.name(kind, number)).toList();
    if (!names.isEmpty()) {
      bucket.delete(names);
      synchronized (this) {
        names.forEach(uploaded::remove);
      }
    }
  }

  private synchronized void onUploaded(FileKind kind, long number, long length) {
    uploaded.put(copy.name(kind, number), length);
  }

  /// Returns the size of a file in the bucket, or -1 if the bucket lacks the file.
  private synchronized long sizeOf(FileKind kind, long number) {
    return uploaded.getOrDefault(copy.name(kind, number), -1L);
  }

  private synchronized NavigableSet<Long> uploaded(FileKind kind) {
    return copy.among(uploaded, kind).navigableKeySet();
  }

  private synchronized NavigableMap<Long, FileHead> headsNow() {
    return new TreeMap<>(heads);
  }
}
