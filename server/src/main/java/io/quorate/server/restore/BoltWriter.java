package io.quorate.server.restore;

import static io.quorate.base.InvariantException.require;
import static io.quorate.server.restore.BoltFile.BRANCH;
import static io.quorate.server.restore.BoltFile.BUCKET_FLAG;
import static io.quorate.server.restore.BoltFile.BUCKET_HEADER;
import static io.quorate.server.restore.BoltFile.ELEMENT;
import static io.quorate.server.restore.BoltFile.HEADER;
import static io.quorate.server.restore.BoltFile.LEAF;
import static io.quorate.server.restore.BoltFile.META;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Writes a new [BoltFile]. Each tree is built from its leaves upwards, so memory holds one
/// unfinished node for each level of a tree. The file has no free pages.
final class BoltWriter {
  static final int PAGE = 4096;

  private static final int META_TYPE = 4;
  private static final int META_PAGES = 2;

  /// The value in a meta page that says that the file has no list of free pages. bbolt then finds
  /// them by walking the trees, as in etcd's own files.
  private static final long NO_FREELIST = -1;

  /// A leaf grows by further pages until it wastes at most this many bytes, or has [#LARGE_LEAF]
  /// bytes. Otherwise values of just over half a page would double the size of the file, which
  /// counts toward etcd's quota.
  private static final int SMALL_WASTE = PAGE / 8;

  private static final int LARGE_LEAF = 8 * PAGE;

  /// The minimum number of children of a branch, because bbolt panics when it rebalances an only
  /// child.
  private static final int MIN_CHILDREN = 2;

  /// An element of a leaf, which has a value, or of a branch, which has a child.
  private record Element(Bytes key, Bytes value, long child) {
    int size() {
      return ELEMENT + key.length() + value.length();
    }
  }

  private final SeekableByteChannel file;
  private final TreeMap<Bytes, Tree> buckets = new TreeMap<>();
  private long pages = META_PAGES;

  /// Creates a writer for a new bbolt file.
  ///
  /// @param file an empty file
  BoltWriter(SeekableByteChannel file) {
    this.file = file;
  }

  /// Returns a bucket, and creates it if it is new. Several buckets may be filled in turns.
  Tree bucket(String name) {
    return buckets.computeIfAbsent(Bytes.utf8(name), _ -> new Tree(0));
  }

  /// Completes all buckets and the file.
  void finish() throws IOException {
    var list = new Tree(BUCKET_FLAG);
    for (var bucket : buckets.entrySet()) {
      var header = buffer(BUCKET_HEADER).putLong(bucket.getValue().finish());
      list.put(bucket.getKey(), copy(header, 0, BUCKET_HEADER));
    }
    long root = list.finish();
    for (int number = 0; number < META_PAGES; number++) {
      var page = page(number, META_TYPE, 0, PAGE);
      page.putInt(BoltFile.MAGIC).putInt(BoltFile.VERSION).putInt(PAGE).putInt(0);
      page.putLong(root).putLong(0).putLong(NO_FREELIST).putLong(pages);
      page.putLong(number); // the transaction id, whose parity selects its meta page
      page.putLong(BoltFile.fnv1a(copy(page, HEADER, META)));
      write(number, page);
    }
  }

  /// The B+ tree of a bucket, or of the list of buckets.
  final class Tree {
    private final int flags;
    private final List<Element> leaf = new ArrayList<>();

    /// The unfinished branch of each level, from the lowest to the highest.
    private final List<List<Element>> branches = new ArrayList<>();

    private int leafSize = HEADER;
    private Bytes lastKey = Bytes.EMPTY;

    private Tree(int flags) {
      this.flags = flags;
    }

    /// Appends an entry to the tree.
    ///
    /// @param key a key that is greater than all earlier keys
    void put(Bytes key, Bytes value) throws IOException {
      require(key.compareTo(lastKey) > 0, "the key %s does not follow %s", key, lastKey);
      lastKey = key;
      var element = new Element(key, value, 0);
      int unused = Math.floorMod(-leafSize, PAGE);
      if (element.size() > unused && (unused <= SMALL_WASTE || leafSize >= LARGE_LEAF)) {
        link(0, writeNode(LEAF, leaf));
        leafSize = HEADER;
      }
      leaf.add(element);
      leafSize += element.size();
    }

    /// Adds a child to the unfinished branch of a level. When that branch is full, it is written
    /// without its last [#MIN_CHILDREN] children, so that the next branch has enough of them.
    private void link(int level, Element child) throws IOException {
      if (level == branches.size()) {
        branches.add(new ArrayList<>());
      }
      var branch = branches.get(level);
      branch.add(child);
      if (branch.size() >= 2 * MIN_CHILDREN && sizeOf(branch) > PAGE) {
        link(level + 1, writeNode(BRANCH, branch.subList(0, branch.size() - MIN_CHILDREN)));
      }
    }

    /// Writes the unfinished nodes of the tree.
    ///
    /// @return the number of the root page
    private long finish() throws IOException {
      var top = writeNode(LEAF, leaf);
      for (int level = 0; level < branches.size(); level++) {
        link(level, top);
        top = writeNode(BRANCH, branches.get(level));
      }
      return top.child;
    }

    /// Writes the elements of a leaf or branch to new pages, and removes them from the list.
    ///
    /// @return the element with which the parent refers to the new node
    private Element writeNode(int type, List<Element> elements) throws IOException {
      long number = pages;
      var node = page(number, type, elements.size(), sizeOf(elements));
      int data = HEADER + elements.size() * ELEMENT;
      for (var element : elements) {
        var key = element.key;
        var value = element.value;
        int offset = data - node.position();
        if (type == LEAF) {
          node.putInt(flags).putInt(offset).putInt(key.length()).putInt(value.length());
        } else {
          node.putInt(offset).putInt(key.length()).putLong(element.child);
        }
        node.put(data, key.array(), key.offset(), key.length());
        node.put(data + key.length(), value.array(), value.offset(), value.length());
        data += key.length() + value.length();
      }
      write(number, node);
      pages += node.capacity() / PAGE;
      var firstKey = elements.isEmpty() ? Bytes.EMPTY : elements.getFirst().key;
      elements.clear();
      return new Element(firstKey, Bytes.EMPTY, number);
    }
  }

  private static int sizeOf(List<Element> elements) {
    return HEADER + elements.stream().mapToInt(Element::size).sum();
  }

  /// Returns a buffer of whole pages with room for `size` bytes. The page header is filled in, and
  /// the buffer is positioned after it.
  private static ByteBuffer page(long number, int type, int elements, int size) {
    int count = Math.ceilDiv(size, PAGE);
    return buffer(count * PAGE)
        .putLong(number)
        .putShort((short) type)
        .putShort((short) elements)
        .putInt(count - 1);
  }

  private static ByteBuffer buffer(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static Bytes copy(ByteBuffer buffer, int from, int size) {
    var bytes = new byte[size];
    buffer.get(from, bytes);
    return Bytes.of(bytes);
  }

  private void write(long number, ByteBuffer content) throws IOException {
    write(file, number * PAGE, content.clear());
  }

  static void write(SeekableByteChannel file, long position, ByteBuffer bytes) throws IOException {
    file.position(position);
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }
}
