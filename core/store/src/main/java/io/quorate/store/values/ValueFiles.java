package io.quorate.store.values;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.engine.Batch;
import io.quorate.store.engine.Engine;
import io.quorate.store.engine.Engine.Family;
import io.quorate.store.engine.EngineException;
import io.quorate.store.engine.Folder;
import io.quorate.store.mvcc.Layout;
import io.quorate.store.mvcc.Meta;
import io.quorate.store.mvcc.Meta.ValueFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The files of a store, and how much of each is live. Every change also goes into a batch, which
/// the caller has to write next. Only the thread that writes to the engine may change them.
final class ValueFiles {
  private static final String SUFFIX = ".values";
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})" + Pattern.quote(SUFFIX));

  /// A file is evacuated when this fraction of it is dead. Dead values count for the quota.
  private static final int DEAD_PART = 4;

  /// The newest file must also have this fraction of its full length.
  private static final int NEWEST_PART = 8;

  /// A value with its key in `REV`.
  record Value(Bytes key, Bytes bytes) {}

  private final Folder folder;
  private final long fileBytes;
  private final TreeMap<Long, ValueFile> files;
  private final PointerCache.Part cache;

  /// The keys of [#files], for other threads.
  private volatile long[] live = {};

  private final TreeSet<Long> due = new TreeSet<>();

  /// Files without live values. The durable state may still point to them.
  private final List<Long> unused = new ArrayList<>();

  /// The file for the next append, which may not exist yet.
  private long newest;

  private volatile long bytes;
  private volatile long liveBytes;

  /// @throws EngineException if a file is missing or too short
  ValueFiles(Engine engine, long fileBytes, PointerCache.Part cache) {
    this.cache = cache;
    this.folder = engine.folder();
    this.fileBytes = fileBytes;
    this.files = new TreeMap<>(Meta.valueFiles(engine));
    var present = new TreeSet<Long>();
    for (var name : folder.list()) {
      var match = NAME.matcher(name);
      if (match.matches()) {
        present.add(Long.parseLong(match.group(1)));
      }
    }
    newest = present.isEmpty() ? 1 : present.last() + 1;
    files.forEach((number, file) -> {
      if (!present.remove(number)) {
        throw damage(number, "is missing");
      } else if (folder.length(nameOf(number)) < file.length()) {
        throw damage(number, "is shorter than %s bytes".formatted(file.length()));
      }
      count(number, ValueFile.EMPTY, file);
    });
    unused.addAll(present);
    publish();
  }

  private EngineException damage(long number, String what) {
    return EngineException.damage(
        "the store cannot be read: %s %s".formatted(folder.pathOf(nameOf(number)), what));
  }

  private void publish() {
    if (live.length != files.size()) {
      live = files.keySet().stream().mapToLong(Long::longValue).toArray();
    }
  }

  static String nameOf(long file) {
    return file + SUFFIX;
  }

  /// Appends values durably, and adds their pointers to a batch.
  void append(List<Value> values, Batch batch) {
    if (values.isEmpty()) {
      return;
    }
    var file = files.getOrDefault(newest, ValueFile.EMPTY);
    var out =
        new WireWriter(values.stream().mapToInt(each -> Records.HEAD + each.bytes.length()).sum());
    for (var value : values) {
      require(value.key.length() == Layout.REVISION_LENGTH, "%s is no revision", value.key);
      var pointer =
          new Pointer(newest, file.length() + out.length(), Records.HEAD + value.bytes.length());
      Records.write(value.key, value.bytes, out);
      cache.put(value.key, pointer);
      batch.put(Family.REV, value.key, pointer.encode());
    }
    folder.append(nameOf(newest), file.length(), Bytes.of(out.array(), 0, out.length()));
    long number = newest;
    if (file.length() + out.length() >= fileBytes) {
      newest++;
    }
    set(number, new ValueFile(file.length() + out.length(), file.live() + out.length()), batch);
  }

  /// Notes that a batch removes or replaces these pointers.
  void release(List<Pointer> pointers, Batch batch) {
    var released = new TreeMap<Long, Long>();
    pointers.forEach(each -> released.merge(each.file(), (long) each.length(), Long::sum));
    released.forEach((number, dead) -> {
      var file = files.getOrDefault(number, ValueFile.EMPTY);
      require(dead <= file.live(), "%s has %s, but loses %s bytes", nameOf(number), file, dead);
      set(number, new ValueFile(file.length(), file.live() - dead), batch);
    });
  }

  private void set(long number, ValueFile now, Batch batch) {
    var before = files.getOrDefault(number, ValueFile.EMPTY);
    if (now.live() > 0) {
      files.put(number, now);
      Meta.putValueFile(batch, number, now);
      count(number, before, now);
    } else {
      seal(number);
      files.remove(number);
      unused.add(number);
      Meta.putValueFile(batch, number, null);
      count(number, before, ValueFile.EMPTY);
    }
    publish();
  }

  private void count(long number, ValueFile before, ValueFile now) {
    long allBefore = bytes;
    long liveBefore = liveBytes;
    bytes = allBefore + now.length() - before.length();
    liveBytes = liveBefore + now.live() - before.live();
    if (now.length() - now.live() > now.length() / DEAD_PART
        && (number != newest || now.length() >= fileBytes / NEWEST_PART)) {
      due.add(number);
    } else {
      due.remove(number);
    }
  }

  /// Ends the appends to a file.
  void seal(long number) {
    newest = Math.max(newest, number + 1);
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  /// Whether a file has live values. Any thread may ask.
  boolean isLive(long number) {
    return Arrays.binarySearch(live, number) >= 0;
  }

  /// The length of a file that has live values.
  long length(long number) {
    return requireNonNull(files.get(number)).length();
  }

  /// The files that should be evacuated.
  NavigableSet<Long> due() {
    return due;
  }

  /// The files that have any dead value.
  List<Long> withDeadValues() {
    return files.entrySet().stream()
        .filter(each -> each.getValue().live() < each.getValue().length())
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean hasUnused() {
    return !unused.isEmpty();
  }

  /// Hands over the files without live values.
  List<Long> takeUnused() {
    var taken = List.copyOf(unused);
    unused.clear();
    return taken;
  }

  /// The length of all files that have live values. Any thread may ask.
  long bytes() {
    return bytes;
  }

  /// Any thread may ask.
  long liveBytes() {
    return liveBytes;
  }
}
