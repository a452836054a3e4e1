package io.quorate.base.proto;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/// Iterates over the fields of an encoded protobuf message without copying.
///
/// Like the generated classes, it skips unknown fields, and known fields of another wire type. The
/// store has a parser of its own so that all versions of all nodes read a request in the same way.
public final class ProtoReader {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int LENGTH = 2;
  private static final int GROUP = 3;
  private static final int GROUP_END = 4;
  private static final int FIXED32 = 5;

  /// Maximum nesting depth of unknown groups.
  private static final int MAX_GROUPS = 100;

  private final Iterator<Bytes> further;
  private byte[] array;
  private int limit;
  private int at;
  private int field;
  private int wire;
  private long number;
  private Bytes bytes = Bytes.EMPTY;

  public ProtoReader(Bytes message) {
    this(message, Collections.emptyIterator());
  }

  /// Creates a reader for a message that arrived in several parts. They are read as one, because
  /// protobuf merges repeated occurrences of a message field.
  ///
  /// @param parts the encoded parts, at least one
  public ProtoReader(List<Bytes> parts) {
    this(parts.getFirst(), parts.listIterator(1));
  }

  private ProtoReader(Bytes first, Iterator<Bytes> further) {
    this.further = further;
    this.array = first.array();
    this.at = first.offset();
    this.limit = at + first.length();
  }

  private boolean hasMore() {
    while (at == limit && further.hasNext()) {
      var part = further.next();
      array = part.array();
      at = part.offset();
      limit = at + part.length();
    }
    return at < limit;
  }

  /// Moves to the next field that contains a number or bytes.
  ///
  /// @return false at the end
  /// @throws MalformedException if the encoding is invalid
  public boolean next() throws MalformedException {
    while (hasMore()) {
      readTag();
      switch (wire) {
        case VARINT -> {
          number = varint();
          return true;
        }
        case LENGTH -> {
          int length = length();
          bytes = Bytes.of(array, at, length);
          at += length;
          return true;
        }
        default -> pass();
      }
    }
    return false;
  }

  /// The number of the current field if it contains bytes, otherwise 0.
  public int bytesField() {
    return wire == LENGTH ? field : 0;
  }

  /// The number of the current field if it contains a number, otherwise 0.
  public int numberField() {
    return wire == VARINT ? field : 0;
  }

  public Bytes bytes() {
    return bytes;
  }

  public long number() {
    return number;
  }

  public boolean flag() {
    return number != 0;
  }

  private void readTag() throws MalformedException {
    int tag = (int) varint();
    field = tag >>> 3;
    wire = tag & 7;
    if (field == 0) {
      throw new MalformedException("protobuf field number 0 is invalid");
    }
  }

  private long varint() throws MalformedException {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      if (at == limit) {
        throw new MalformedException("message ends within a number");
      }
      byte b = array[at++];
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw new MalformedException("a number is longer than ten bytes");
  }

  private int length() throws MalformedException {
    long length = varint();
    if (length < 0 || length > limit - at) {
      throw new MalformedException("message ends within a field");
    }
    return (int) length;
  }

  private void pass() throws MalformedException {
    int groups = 0;
    do {
      switch (wire) {
        case VARINT -> varint();
        case FIXED64 -> skip(8);
        case LENGTH -> skip(length());
        case GROUP -> groups++;
        case GROUP_END -> groups--;
        case FIXED32 -> skip(4);
        default -> throw new MalformedException("unknown protobuf wire type " + wire);
      }
      if (groups < 0 || groups > MAX_GROUPS) {
        throw new MalformedException("unbalanced protobuf groups");
      }
      if (groups > 0) {
        readTag();
      }
    } while (groups > 0);
  }

  private void skip(int count) throws MalformedException {
    if (count > limit - at) {
      throw new MalformedException("message ends within a field");
    }
    at += count;
  }
}
