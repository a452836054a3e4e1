package io.quorate.store.storage.values;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.ValueFile;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The value files of a store, and how much of each is live. Every change also goes into a batch,
/// which the caller has to write next. Only the thread that writes to the engine may change the
/// files.
final class ValueFiles {
  private static final String SUFFIX = ".values";
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})" + Pattern.quote(SUFFIX));

  /// Value files are evacuated (their live values are copied to another file), the emptiest one
  /// first, while more than a quarter of their total size is dead. The limit applies to the total,
  /// because evacuating each file as soon as a quarter of it is dead would copy three bytes for
  /// each byte freed.
  private static final int DEAD_PART = 4;

  /// A value file that is still being appended to becomes due for evacuation only once its length
  /// has reached the full length of a file divided by this number.
  private static final int TAIL_PART = 8;

  /// A value with its key in `REV`.
  record Value(Bytes key, Bytes bytes) {}

  /// The two files that are appended to: one for new values, and one for evacuated values. Values
  /// that have survived an evacuation tend to stay live. If they were mixed with new values, each
  /// later evacuation would copy them again.
  enum Tail {
    WRITTEN,
    EVACUATED
  }

  private final Folder folder;
  private final long fileBytes;
  private final TreeMap<Long, ValueFile> files;
  private final PointerCache.Part cache;

  /// The numbers of the files in [#files], in an array that other threads may read.
  private volatile long[] live = {};

  private final TreeSet<Long> due = new TreeSet<>();

  /// The lengths of the files without live values. The durable state may still point to them.
  private final Map<Long, Long> unused = new TreeMap<>();

  private final Map<Tail, Long> tails = new EnumMap<>(Tail.class);

  /// The highest number that a value file has been given.
  private volatile long last;

  private volatile long bytes;
  private volatile long liveBytes;

  /// Loads the list of value files from the engine, and compares it with the files in the folder.
  ///
  /// @throws EngineException if a file is missing or too short
  ValueFiles(Engine engine, long fileBytes, PointerCache.Part cache) {
    requireAll(engine);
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
    last = present.isEmpty() ? 0 : present.last();
    // After a crash, a file may be longer than the engine has recorded. The excess bytes count as
    // dead.
    files.replaceAll(
        (number, stored) -> new ValueFile(folder.length(nameOf(number)), stored.live()));
    files.forEach((number, file) -> count(number, ValueFile.EMPTY, file));
    present.removeAll(files.keySet());
    present.forEach(number -> unused.put(number, folder.length(nameOf(number))));
    publish();
  }

  static void requireAll(Engine engine) {
    var folder = engine.folder();
    var stored = Meta.valueFiles(engine);
    var present = new TreeSet<>(stored.isEmpty() ? List.<String>of() : folder.list());
    stored.forEach((number, file) -> {
      var name = nameOf(number);
      if (!present.contains(name)) {
        throw damage(folder.pathOf(name), "is missing");
      } else if (folder.length(name) < file.length()) {
        throw damage(folder.pathOf(name), "is shorter than %s bytes".formatted(file.length()));
      }
    });
  }

  private static EngineException damage(String path, String what) {
    return EngineException.damage("the store cannot be read: %s %s".formatted(path, what));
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
  void append(Tail tail, List<Value> values, Batch batch) {
    if (values.isEmpty()) {
      return;
    }
    long number = tails.computeIfAbsent(tail, _ -> nextNumber());
    var file = files.getOrDefault(number, ValueFile.EMPTY);
    var out =
        new WireWriter(values.stream().mapToInt(each -> Records.HEAD + each.bytes.length()).sum());
    for (var value : values) {
      require(value.key.length() == Layout.REVISION_LENGTH, "%s is no revision", value.key);
      var pointer =
          new Pointer(number, file.length() + out.length(), Records.HEAD + value.bytes.length());
      Records.write(value.key, value.bytes, out);
      cache.put(value.key, pointer);
      batch.put(Family.REV, value.key, pointer.encode(KeyValues.isCreation(value.bytes)));
    }
    folder.append(nameOf(number), file.length(), Bytes.of(out.array(), 0, out.length()));
    if (file.length() + out.length() >= fileBytes) {
      seal(number);
    }
    set(number, new ValueFile(file.length() + out.length(), file.live() + out.length()), batch);
  }

  private long nextNumber() {
    long number = last + 1;
    last = number;
    return number;
  }

  /// Counts the values of these pointers as dead, because the batch removes or replaces the
  /// pointers.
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
      unused.put(number, now.length());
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
        && (!tails.containsValue(number) || now.length() >= fileBytes / TAIL_PART)) {
      due.add(number);
    } else {
      due.remove(number);
    }
  }

  /// Seals a value file, so that nothing more is appended to it.
  void seal(long number) {
    tails.values().remove(number);
  }

  /// Returns the highest number that a value file has been given. Any thread may call this method.
  long last() {
    return last;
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

  long liveBytes(long number) {
    return files.getOrDefault(number, ValueFile.EMPTY).live();
  }

  /// Returns the value files that now have enough dead space to be worth an [Evacuation].
  Set<Long> due() {
    return bytes - liveBytes > bytes / DEAD_PART ? due : Collections.emptySortedSet();
  }

  /// The live fraction of a file that has live values.
  double livePart(long number) {
    return (double) liveBytes(number) / length(number);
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

  long unusedBytes() {
    return unused.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Removes the files without live values from this object, and returns their lengths by file
  /// number.
  Map<Long, Long> takeUnused() {
    var taken = new TreeMap<>(unused);
    unused.clear();
    return taken;
  }

  /// Returns the total length of all files that have live values. Any thread may call this method.
  long bytes() {
    return bytes;
  }

  /// Returns the total size of the live values in all files. Any thread may call this method.
  long liveBytes() {
    return liveBytes;
  }
}
