package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads and writes those types of ZooKeeper's encoding (Jute) that begin with a length. A length
/// of -1 means null.
public final class Jute {
  private static final int NULL = -1;

  private Jute() {}

  public static @Nullable Bytes buffer(WireReader in) throws MalformedException {
    int length = in.u32();
    return length == NULL ? null : in.raw(length);
  }

  /// Reads a string. A null string is returned as empty, because some clients send an empty string
  /// that way.
  public static Bytes string(WireReader in) throws MalformedException {
    var bytes = buffer(in);
    return bytes == null ? Bytes.EMPTY : bytes;
  }

  /// Reads a boolean, for which any byte other than 0 means true.
  public static boolean flag(WireReader in) throws MalformedException {
    return in.u8() != 0;
  }

  /// Reads a list. A null list is returned as empty. Memory is allocated for the items that are
  /// really present, not for the number that the sender states.
  public static <T> List<T> list(WireReader in, Codec.Reader<T> item) throws MalformedException {
    int size = in.u32();
    if (size < NULL) {
      throw new MalformedException("a list with %s items".formatted(size));
    }
    var items = new ArrayList<T>();
    while (items.size() < size) {
      items.add(item.read(in));
    }
    return items;
  }

  /// Writes a buffer or a string.
  public static void write(@Nullable Bytes bytes, WireWriter out) {
    if (bytes == null) {
      out.u32(NULL);
    } else {
      out.u32(bytes.length());
      out.raw(bytes);
    }
  }

  public static <T> void write(List<T> items, BiConsumer<T, WireWriter> item, WireWriter out) {
    out.u32(items.size());
    items.forEach(each -> item.accept(each, out));
  }
}
