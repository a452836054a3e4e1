package io.quorate.examples.files;

import io.quorate.client.ByteSequence;
import io.quorate.client.Comparison;
import io.quorate.client.Comparison.Field;
import io.quorate.client.Comparison.Relation;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.SoftwareTransaction;
import io.quorate.client.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/// A file system that all clients of a cluster share.
///
/// The content of a file is stored in chunks before its directory lists it, and never changes. A
/// new version is new content. So a file appears, changes and moves in one step, and its readers
/// see one version.
///
/// | key | value |
/// | --- | --- |
/// | `entry/DIRECTORY/NAME` | a [DirectoryEntry] |
/// | `chunk/FILE/NUMBER` | a part of the content |
/// | `unused/FILE` | marks content that no directory lists |
/// | `upload/FILE` | exists while a client is writing this content |
public final class FileSystem {
  /// The size of a chunk of a file's content. A chunk must fit into one request, which has at most
  /// 1.5 MiB.
  static final int CHUNK_BYTES = 1 << 20;

  /// The time to live of an upload's lease. A client that is cut off for longer has to begin its
  /// upload again.
  private static final int UPLOAD_SECONDS = 30;

  private static final int PAGE = 1_000;
  private static final int MAX_NAME = 255;

  private final QuorateClient quorate;

  public FileSystem(QuorateClient quorate) {
    this.quorate = quorate;
  }

  /// Lists a directory in the order of its names, as it was at one moment. For a file, the result
  /// is its own entry.
  public List<DirectoryEntry> list(String path) {
    var snapshot = new Snapshot();
    var listed = existing(snapshot::get, names(path));
    if (!listed.isDirectory()) {
      return List.of(listed);
    }
    var entries = new ArrayList<DirectoryEntry>();
    var prefix = key("entry", listed.id(), "");
    var rest = KeyRange.prefix(prefix);
    while (true) {
      var page = snapshot.read(Query.of(rest).limit(PAGE));
      for (var each : page) {
        var name = each.key().toString().substring(prefix.toString().length());
        entries.add(DirectoryEntry.decode(name, each.value().toString()));
      }
      if (page.size() < PAGE) {
        return entries;
      }
      var next = ByteSequence.of(page.getLast().key() + "\0");
      rest = KeyRange.between(next, prefix.prefixEnd());
    }
  }

  /// Returns the entry of the file or directory at a path.
  public DirectoryEntry entry(String path) {
    return existing(new Snapshot()::get, names(path));
  }

  public void createDirectory(String path) {
    var names = names(path);
    quorate.atomically(transaction -> {
      var parent = parent(transaction::get, names);
      if (find(transaction::get, names).isPresent()) {
        throw new FileException(path + " already exists");
      }
      put(transaction, parent, DirectoryEntry.directory(names.getLast(), newId()));
      return null;
    });
  }

  /// Stores a file, or a new version of it. Other clients see the file only when all of it is
  /// stored.
  ///
  /// @param path the path of the file, or of the directory to put it in
  /// @param name the name that the file gets if `path` is a directory
  public void write(String path, String name, InputStream content) throws IOException {
    var now = new Snapshot();
    // checks the path first, to fail before a long upload
    parent(now::get, destination(now::get, path, name));
    deleteUnused();
    var id = newId();
    var lease = quorate.leases().grant(UPLOAD_SECONDS, 0);
    try (var alive = quorate.leases().keepAlive(lease.id())) {
      var unused = Put.of(key("unused", id), ByteSequence.EMPTY);
      var upload = Put.of(key("upload", id), ByteSequence.EMPTY).lease(lease.id());
      quorate.transact(new Transaction(List.of(), List.of(unused, upload), List.of()));
      long size = upload(id, content);
      quorate.atomically(transaction -> {
        if (transaction.get(key("upload", id)).isEmpty()) {
          throw interrupted();
        }
        var names = destination(transaction::get, path, name);
        var parent = parent(transaction::get, names);
        discardFile(transaction, names);
        var time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        put(transaction, parent, new DirectoryEntry(names.getLast(), false, id, size, time));
        transaction.delete(key("unused", id));
        return null;
      });
    }
    quorate.leases().revoke(lease.id());
    deleteUnused();
  }

  /// Stores the content in chunks, and returns its size. A chunk is stored only while the upload's
  /// key still exists, so that no chunk is left behind after [#deleteUnused].
  private long upload(String id, InputStream content) throws IOException {
    long size = 0;
    while (true) {
      var chunk = content.readNBytes(CHUNK_BYTES);
      if (chunk.length == 0) {
        return size;
      }
      var put = Put.of(chunkKey(id, size / CHUNK_BYTES), ByteSequence.of(chunk));
      if (!when(List.of(exists("upload", id)), List.of(put))) {
        throw interrupted();
      }
      size += chunk.length;
    }
  }

  private static FileException interrupted() {
    return new FileException(
        "the cluster could not be reached for %s seconds: write the file again"
            .formatted(UPLOAD_SECONDS));
  }

  /// Copies a file to a stream. The copy is one consistent version, even if the file is replaced
  /// meanwhile.
  public void read(String path, OutputStream copy) throws IOException {
    var snapshot = new Snapshot();
    var file = existing(snapshot::get, names(path));
    if (file.isDirectory()) {
      throw new FileException(path + " is a directory");
    }
    for (long start = 0; start < file.size(); start += CHUNK_BYTES) {
      var chunk = snapshot.get(chunkKey(file.id(), start / CHUNK_BYTES)).orElseThrow();
      copy.write(chunk.value().toByteArray());
    }
  }

  /// Moves a file or directory with all that it contains, in one step. If the target is a file,
  /// that file is replaced. If the target is a directory, the source is moved into it.
  public void move(String from, String to) {
    var source = names(from);
    quorate.atomically(transaction -> {
      var moved = existing(transaction::get, source);
      var target = destination(transaction::get, to, moved.name());
      if (target.equals(source)) {
        return null;
      } else if (target.size() > source.size() && target.subList(0, source.size()).equals(source)) {
        throw new FileException("%s cannot be moved into itself".formatted(from));
      }
      var parent = parent(transaction::get, target);
      if (moved.isDirectory() && find(transaction::get, target).isPresent()) {
        throw new FileException(to + " already exists");
      }
      discardFile(transaction, target);
      transaction.delete(entryKey(parent(transaction::get, source), moved.name()));
      put(transaction, parent, moved.renamed(target.getLast()));
      return null;
    });
    deleteUnused();
  }

  /// Deletes a file or an empty directory.
  public void delete(String path) {
    var names = names(path);
    quorate.atomically(transaction -> {
      var deleted = existing(transaction::get, names);
      var parent = parent(transaction::get, names);
      if (deleted.isDirectory()) {
        if (!transaction.get(KeyRange.prefix(key("entry", deleted.id(), ""))).isEmpty()) {
          throw new FileException(path + " is not empty");
        }
        transaction.delete(entryKey(parent, deleted.name()));
      } else {
        discardFile(transaction, names);
      }
      return null;
    });
    deleteUnused();
  }

  /// Deletes the content of deleted and replaced files, and of uploads that were not completed.
  private void deleteUnused() {
    var unused = Query.of(KeyRange.prefix(key("unused", ""))).part(Query.Part.KEYS);
    for (var each : quorate.get(unused).keyValues()) {
      var id = each.key().toString().substring("unused/".length());
      var chunks = Delete.of(KeyRange.prefix(key("chunk", id, "")));
      var mark = Delete.of(KeyRange.single(each.key()));
      // The `unused` key is checked again, because the upload may have been completed since the
      // query. A completed upload has removed that key.
      when(List.of(exists("unused", id), isMissing("upload", id)), List.of(chunks, mark));
    }
  }

  private boolean when(List<Comparison> conditions, List<Operation> then) {
    return quorate.transact(new Transaction(conditions, then, List.of())).succeeded();
  }

  private static Comparison exists(String kind, String id) {
    return new Comparison.OfNumber(key(kind, id), Field.VERSION, Relation.GREATER, 0);
  }

  private static Comparison isMissing(String kind, String id) {
    return new Comparison.OfNumber(key(kind, id), Field.VERSION, Relation.EQUAL, 0);
  }

  // The methods below parse and resolve paths.

  private static List<String> names(String path) {
    if (path.isEmpty()) {
      throw new FileException("the path is empty: use / for the root directory");
    }
    var names = Arrays.stream(path.split("/")).filter(each -> !each.isEmpty()).toList();
    for (var each : names) {
      if (each.length() > MAX_NAME) {
        throw new FileException("a name has at most %s characters: %s".formatted(MAX_NAME, each));
      } else if (each.equals(".")
          || each.equals("..")
          || each.chars().anyMatch(Character::isISOControl)) {
        throw new FileException(
            "%s: a name must not be \".\" or \"..\", or contain control characters"
                .formatted(path));
      }
    }
    return names;
  }

  /// Follows a path from the root.
  ///
  /// @param keys reads a key in a transaction or a snapshot
  private static Optional<DirectoryEntry> find(
      Function<ByteSequence, Optional<KeyValue>> keys, List<String> names) {
    var entry = DirectoryEntry.ROOT;
    for (var name : names) {
      if (!entry.isDirectory()) {
        throw new FileException(entry.name() + " is not a directory");
      }
      var found = keys.apply(entryKey(entry, name));
      if (found.isEmpty()) {
        return Optional.empty();
      }
      entry = DirectoryEntry.decode(name, found.get().value().toString());
    }
    return Optional.of(entry);
  }

  private static DirectoryEntry existing(
      Function<ByteSequence, Optional<KeyValue>> keys, List<String> names) {
    return find(keys, names)
        .orElseThrow(() -> new FileException("/" + String.join("/", names) + " does not exist"));
  }

  /// Returns the parent directory of a path.
  private static DirectoryEntry parent(
      Function<ByteSequence, Optional<KeyValue>> keys, List<String> names) {
    if (names.isEmpty()) {
      throw new FileException("the root directory always exists");
    }
    var parent = existing(keys, names.subList(0, names.size() - 1));
    if (!parent.isDirectory()) {
      throw new FileException(parent.name() + " is not a directory");
    }
    return parent;
  }

  /// Returns the destination of a file. If `path` is a directory, `name` is appended to it. A path
  /// that ends with a slash must be a directory.
  private static List<String> destination(
      Function<ByteSequence, Optional<KeyValue>> keys, String path, String name) {
    var names = names(path);
    var found = path.endsWith("/") ? Optional.of(existing(keys, names)) : find(keys, names);
    if (found.filter(DirectoryEntry::isDirectory).isEmpty()) {
      return names;
    }
    var inside = new ArrayList<>(names);
    inside.addAll(names(name));
    return inside;
  }

  /// Removes a file from its directory, if it exists.
  private static void discardFile(SoftwareTransaction transaction, List<String> names) {
    find(transaction::get, names)
        .ifPresent(old -> {
          if (old.isDirectory()) {
            throw new FileException(old.name() + " is a directory");
          }
          transaction.put(Put.of(key("unused", old.id()), ByteSequence.EMPTY));
          transaction.delete(entryKey(parent(transaction::get, names), old.name()));
        });
  }

  private static void put(
      SoftwareTransaction transaction, DirectoryEntry parent, DirectoryEntry entry) {
    transaction.put(Put.of(entryKey(parent, entry.name()), ByteSequence.of(entry.encode())));
  }

  // The methods below build the keys under which files and directories are stored.

  private static String newId() {
    return UUID.randomUUID().toString();
  }

  private static ByteSequence key(String... parts) {
    return ByteSequence.of(String.join("/", parts));
  }

  private static ByteSequence entryKey(DirectoryEntry directory, String name) {
    return key("entry", directory.id(), name);
  }

  private static ByteSequence chunkKey(String id, long number) {
    return key("chunk", id, Long.toString(number));
  }

  /// A consistent view of the keys. All its reads use the revision of the first read, even while
  /// other clients write.
  private final class Snapshot {
    private long revision;

    List<KeyValue> read(Query query) {
      var found = quorate.get(query.at(revision));
      if (revision == 0) {
        revision = found.revision();
      }
      return found.keyValues();
    }

    Optional<KeyValue> get(ByteSequence key) {
      return read(Query.of(KeyRange.single(key))).stream().findFirst();
    }
  }
}
