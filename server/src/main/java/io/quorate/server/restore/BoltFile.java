package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;

/// Reads a bbolt file, in which etcd keeps its data: a B+ tree of buckets, and a B+ tree for each
/// bucket. Numbers are little-endian.
///
/// Only the two meta pages have checksums. So every offset, size and key order is checked, and a
/// walk reads no more pages than the file has. Memory holds one path through a tree and one value.
final class BoltFile {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;

  /// The size of a page header. A page begins with its number (8 bytes), type (2), number of
  /// elements (2) and number of further pages (4).
  static final int HEADER = 16;

  static final int BRANCH = 1;
  static final int LEAF = 2;
  static final int ELEMENT = 16;
  static final int BUCKET_FLAG = 1;

  /// The size of a bucket's header. A bucket's value begins with its root page and a sequence
  /// number.
  static final int BUCKET_HEADER = 16;

  /// The part of a meta page that its checksum covers.
  static final int META = 56;

  private static final int MIN_PAGE = 512;
  private static final int MAX_PAGE = 1 << 20;
  private static final int MAX_DEPTH = 32;
  private static final int MAX_KEY = 1 << 15;

  /// The limit for a value: three times the largest request that etcd recommends. Such a value fits
  /// into the heap of the `quorate` command.
  private static final int MAX_VALUE = 32 << 20;

  /// The value that the progress estimate [#walked] reaches at the end of a bucket.
  static final long WHOLE = 1L << 40;

  /// Receives the entries of a bucket in the order of their keys.
  interface Visitor {
    void visit(Bytes key, Bytes value) throws MalformedException;
  }

  private interface ElementVisitor {
    void visit(Bytes key, Bytes value, boolean isBucket) throws IOException, MalformedException;
  }

  private record Meta(int pageSize, long root, long pages, long transaction) {}

  private final SeekableByteChannel file;
  private final Meta meta;
  private long walked;

  /// Opens a bbolt file, and reads its meta pages.
  ///
  /// @param length the length of the data, without a checksum that follows them
  /// @throws MalformedException if the file is truncated, or a meta page is damaged. The other meta
  ///   page is no substitute, because it may lack the last writes
  BoltFile(SeekableByteChannel file, long length) throws IOException, MalformedException {
    this.file = file;
    var first = metaAt(0);
    var second = metaAt(first.pageSize);
    if (first.pageSize != second.pageSize) {
      throw new MalformedException("its meta pages have different page sizes");
    }
    meta = Long.compareUnsigned(first.transaction, second.transaction) >= 0 ? first : second;
    if (Long.compareUnsigned(meta.pages, length / meta.pageSize) > 0) {
      throw new MalformedException(
          "it is incomplete, with %s of %s pages"
              .formatted(length / meta.pageSize, Long.toUnsignedString(meta.pages)));
    }
  }

  /// Whether a file begins like a bbolt file.
  static boolean begins(SeekableByteChannel file) throws IOException {
    return begins(read(file, 0, (int) Math.min(file.size(), HEADER + 4)));
  }

  static boolean begins(Bytes start) {
    return start.length() >= HEADER + 4 && numbers(start).getInt(HEADER) == MAGIC;
  }

  private Meta metaAt(long position) throws IOException, MalformedException {
    var bytes = read(file, position + HEADER, META + 8);
    var fields = numbers(bytes);
    if (fields.getInt(0) != MAGIC || fields.getLong(META) != fnv1a(bytes.slice(0, META))) {
      throw new MalformedException("a meta page is damaged");
    }
    int pageSize = fields.getInt(8);
    if (fields.getInt(4) != VERSION || pageSize < MIN_PAGE || pageSize > MAX_PAGE) {
      throw new MalformedException(
          "it has the unknown bbolt format %s with pages of %s bytes"
              .formatted(fields.getInt(4), pageSize));
    }
    return new Meta(pageSize, fields.getLong(16), fields.getLong(40), fields.getLong(48));
  }

  static long fnv1a(Bytes bytes) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < bytes.length(); i++) {
      hash = (hash ^ (bytes.at(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }

  /// Visits all entries of a bucket.
  ///
  /// @return false if there is no such bucket
  boolean forEach(String bucket, Visitor visitor) throws IOException, MalformedException {
    var name = Bytes.utf8(bucket);
    var found = new boolean[1];
    new Walk(
            (key, value, isBucket) -> {
              if (!isBucket || value.length() < BUCKET_HEADER) {
                throw new MalformedException("its list of buckets is damaged");
              }
              if (key.equals(name)) {
                found[0] = true;
                walkBucket(bucket, value, visitor);
              }
            })
        .page(meta.root, Bytes.EMPTY, null, 0, 0);
    return found[0];
  }

  /// Estimates how much of the current bucket was visited, from 0 to [#WHOLE].
  long walked() {
    return walked;
  }

  private void walkBucket(String name, Bytes bucket, Visitor visitor)
      throws IOException, MalformedException {
    var walk =
        new Walk((key, value, isBucket) -> {
          if (isBucket) {
            throw new MalformedException("the bucket %s contains a bucket".formatted(name));
          }
          visitor.visit(key, value);
        });
    walked = 0;
    long root = numbers(bucket).getLong(0);
    if (root != 0) {
      walk.page(root, Bytes.EMPTY, null, 0, WHOLE);
    } else {
      // A small bucket has no page of its own: its only leaf is stored inside the bucket's value.
      var leaf = bucket.from(BUCKET_HEADER);
      walk.leaf(new Node("the bucket " + name, leaf, 0, leaf.length()), Bytes.EMPTY, null);
    }
  }

  /// A walk through one tree. Each subtree has keys from `from` to `to`, which is exclusive.
  private final class Walk {
    private final ElementVisitor visitor;
    private long pagesLeft = meta.pages;

    Walk(ElementVisitor visitor) {
      this.visitor = visitor;
    }

    /// Visits the subtree whose root is the given page.
    ///
    /// @param share the part of [#WHOLE] that this subtree stands for
    void page(long number, Bytes from, @Nullable Bytes to, int depth, long share)
        throws IOException, MalformedException {
      if (number < 2 || number >= meta.pages || depth > MAX_DEPTH) {
        throw new MalformedException("a tree has an invalid link to page " + number);
      }
      long position = number * meta.pageSize;
      var first = read(file, position, meta.pageSize);
      var header = numbers(first);
      long pages = 1 + Integer.toUnsignedLong(header.getInt(12));
      var node = new Node("page " + number, first, position, pages * meta.pageSize);
      pagesLeft -= pages;
      if (header.getLong(0) != number || pages > meta.pages - number || pagesLeft < 0) {
        throw node.damaged();
      }
      if (header.getShort(8) == BRANCH) {
        branch(node, from, to, depth, share);
      } else {
        leaf(node, from, to);
        walked += share;
      }
    }

    /// Visits the children of a branch page. Each element of the page has the offset of its key (4
    /// bytes), the key's size (4) and the child's page (8).
    private void branch(Node node, Bytes from, @Nullable Bytes to, int depth, long share)
        throws IOException, MalformedException {
      int count = node.begin(BRANCH, from, to);
      if (count == 0) {
        throw node.damaged();
      }
      var element = node.element(0);
      var key = node.key(0, element.getInt(0), element.getInt(4));
      for (int next = 1; next < count; next++) {
        long child = element.getLong(8);
        element = node.element(next);
        var end = node.key(next, element.getInt(0), element.getInt(4));
        page(child, key, end, depth + 1, share / count);
        key = end;
      }
      page(element.getLong(8), key, to, depth + 1, share / count);
    }

    /// Visits the entries of a leaf page. Each element of the page has flags, the offset of its
    /// key, and the sizes of key and value, 4 bytes each.
    void leaf(Node node, Bytes from, @Nullable Bytes to) throws IOException, MalformedException {
      int count = node.begin(LEAF, from, to);
      for (int index = 0; index < count; index++) {
        var element = node.element(index);
        int flags = element.getInt(0);
        if (flags != 0 && flags != BUCKET_FLAG) {
          throw node.damaged();
        }
        var key = node.key(index, element.getInt(4), element.getInt(8));
        visitor.visit(key, node.value(element.getInt(12)), flags == BUCKET_FLAG);
      }
    }
  }

  /// A branch or a leaf. Its keys and values follow the elements without gaps, and are read in that
  /// order.
  private final class Node {
    private final String name;
    private final Bytes start;
    private final long position;
    private final long length;
    private long next;
    private Bytes from = Bytes.EMPTY;
    private @Nullable Bytes to;

    /// Creates the reader for a branch or leaf at a position in the file.
    ///
    /// @param start the first bytes of the node; the rest is read from the file when it is needed
    Node(String name, Bytes start, long position, long length) {
      this.name = name;
      this.start = start;
      this.position = position;
      this.length = length;
    }

    /// Checks the type in the header of a branch or leaf, and prepares to read its keys.
    ///
    /// @return the number of elements
    int begin(int type, Bytes firstKey, @Nullable Bytes endKey)
        throws IOException, MalformedException {
      var header = numbers(at(0, HEADER));
      if (header.getShort(8) != type) {
        throw damaged();
      }
      int count = Short.toUnsignedInt(header.getShort(10));
      next = HEADER + (long) count * ELEMENT;
      from = firstKey;
      to = endKey;
      return count;
    }

    ByteBuffer element(int index) throws IOException, MalformedException {
      return numbers(at(HEADER + (long) index * ELEMENT, ELEMENT));
    }

    /// Reads the key of an element, and checks its position, size and order.
    ///
    /// @param offset the offset of the key, counted from the start of the element
    Bytes key(int index, int offset, int size) throws IOException, MalformedException {
      long claimed = HEADER + (long) index * ELEMENT + Integer.toUnsignedLong(offset);
      if (claimed != next || size < 1 || size > MAX_KEY) {
        throw damaged();
      }
      var key = take(size);
      int order = key.compareTo(from);
      if (order < 0 || (order == 0 && index > 0) || (to != null && key.compareTo(to) >= 0)) {
        throw new MalformedException("the keys in %s are out of order".formatted(name));
      }
      from = key;
      return key;
    }

    Bytes value(int size) throws IOException, MalformedException {
      if (size > MAX_VALUE && size <= length - next) {
        throw new MalformedException(
            "%s has a value of %s bytes, and the limit is %s".formatted(name, size, MAX_VALUE));
      }
      return take(size);
    }

    private Bytes take(int size) throws IOException, MalformedException {
      var bytes = at(next, size);
      next += size;
      return bytes;
    }

    private Bytes at(long offset, int size) throws IOException, MalformedException {
      if (size < 0 || offset + size > length) {
        throw damaged();
      }
      return offset + size <= start.length()
          ? start.slice((int) offset, size)
          : read(file, position + offset, size);
    }

    MalformedException damaged() {
      return new MalformedException(name + " is damaged");
    }
  }

  private static ByteBuffer numbers(Bytes bytes) {
    return ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length())
        .slice()
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Reads exactly `size` bytes at a position of the file.
  ///
  /// @throws EOFException if the file ends before all bytes are read
  static Bytes read(SeekableByteChannel file, long position, int size) throws IOException {
    var buffer = ByteBuffer.allocate(size);
    file.position(position);
    while (buffer.hasRemaining()) {
      if (file.read(buffer) < 0) {
        throw new EOFException();
      }
    }
    return Bytes.of(buffer.array());
  }
}
