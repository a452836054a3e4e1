package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.List;
import java.util.TreeMap;

/// The files of an engine on the heap.
final class HeapFolder implements Folder {
  private final HeapEngines.Medium medium;
  private final TreeMap<String, WireWriter> files = new TreeMap<>();

  HeapFolder(HeapEngines.Medium medium) {
    this.medium = medium;
  }

  @Override
  public synchronized List<String> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public String pathOf(String name) {
    return name;
  }

  @Override
  public synchronized long length(String name) {
    return existing(name).length();
  }

  /// Appends the bytes in two halves, so that a simulated crash can tear the write.
  @Override
  public synchronized void append(String name, long position, Bytes bytes) {
    int half = bytes.length() / 2;
    medium.onWrite("append to " + name);
    medium.onGrowth(bytes.length());
    var file = files.computeIfAbsent(name, _ -> new WireWriter());
    if (file.length() != position) {
      throw EngineException.damage("%s does not have %s bytes".formatted(name, position));
    }
    file.raw(bytes.slice(0, half));
    medium.onWrite("flush " + name);
    file.raw(bytes.from(half));
  }

  @Override
  public synchronized Bytes read(String name, long position, int count) {
    medium.onRead();
    var file = existing(name);
    int from = (int) Math.min(position, file.length());
    return Bytes.of(Bytes.of(file.array(), from, Math.min(count, file.length() - from)).toArray());
  }

  @Override
  public synchronized void delete(String name) {
    medium.onWrite("delete " + name);
    files.remove(name);
  }

  synchronized long bytes() {
    return files.values().stream().mapToLong(WireWriter::length).sum();
  }

  private WireWriter existing(String name) {
    var file = files.get(name);
    if (file == null) {
      throw EngineException.damage("the file %s is missing".formatted(name));
    }
    return file;
  }
}
