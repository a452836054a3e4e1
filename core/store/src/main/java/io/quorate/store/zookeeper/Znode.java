package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.Acl;
import org.jspecify.annotations.Nullable;

/// The metadata of a znode, which is everything except its data.
public record Znode(
    Lifetime lifetime,
    long czxid,
    long ctime,
    Content content,
    Children children,
    Acl acl,
    int aversion) {
  /// The kinds of znodes. Their numbers are stored, so they must never change.
  public enum Kind {
    PERSISTENT(0),
    EPHEMERAL(1),
    /// A container znode, which is deleted once it has had a child and has none left.
    CONTAINER(2),
    /// A znode with a TTL, which is deleted once it has no children and its data have not been set
    /// for the length of the TTL.
    WITH_TTL(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    private static Kind of(int number) throws MalformedException {
      for (var kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new MalformedException("unknown kind of znode: " + number);
    }
  }

  /// How long a znode lives: its kind, with the owner or the TTL that the kind needs.
  ///
  /// @param value the session of an ephemeral znode, or the TTL in milliseconds; otherwise 0
  public record Lifetime(Kind kind, long value) {
    public static final Lifetime PERSISTENT = new Lifetime(Kind.PERSISTENT, 0);
    public static final Lifetime CONTAINER = new Lifetime(Kind.CONTAINER, 0);
    public static final long MAX_TTL_MILLIS = (1L << 40) - 1;
  }

  /// The fields of a znode that change when its data are set.
  ///
  /// @param length the length of the data; -1 if the data are null
  public record Content(long mzxid, long mtime, int version, int length) {
    public static Content of(long zxid, long time, int version, @Nullable Bytes data) {
      return new Content(zxid, time, version, data == null ? -1 : data.length());
    }
  }

  /// The fields of a znode that change when one of its children is created or deleted.
  ///
  /// @param made the number of children that were ever created. It numbers sequential znodes
  public record Children(long pzxid, int made, int count) {}

  public static final Codec<Znode> CODEC = Codec.of(Znode::write, Znode::read);

  public static Znode created(
      Lifetime lifetime, long zxid, long time, @Nullable Bytes data, Acl acl) {
    return new Znode(
        lifetime, zxid, time, Content.of(zxid, time, 0, data), new Children(zxid, 0, 0), acl, 0);
  }

  public Znode with(Content next) {
    return new Znode(lifetime, czxid, ctime, next, children, acl, aversion);
  }

  public Znode with(Children next) {
    return new Znode(lifetime, czxid, ctime, content, next, acl, aversion);
  }

  public Znode with(Acl next, int itsVersion) {
    return new Znode(lifetime, czxid, ctime, content, children, next, itsVersion);
  }

  /// Returns the id of the session that owns this znode if it is ephemeral; otherwise 0.
  public long owner() {
    return lifetime.kind == Kind.EPHEMERAL ? lifetime.value : 0;
  }

  /// Whether this znode has a sweep key, which marks it for automatic deletion. Containers and
  /// znodes with a TTL have one.
  public boolean isSwept() {
    return lifetime.kind == Kind.CONTAINER || lifetime.kind == Kind.WITH_TTL;
  }

  /// Whether this znode is an empty container or an expired TTL znode that is due to be deleted at
  /// the given time.
  boolean isDue(long nowMillis) {
    return children.count == 0
        && switch (lifetime.kind) {
          case CONTAINER -> children.made != 0;
          case WITH_TTL -> nowMillis - content.mtime > lifetime.value;
          case PERSISTENT, EPHEMERAL -> false;
        };
  }

  /// Writes the `Stat` that clients see. Its `cversion` counts creates and deletes of children.
  void writeStat(WireWriter out) {
    out.u64(czxid);
    out.u64(content.mzxid);
    out.u64(ctime);
    out.u64(content.mtime);
    out.u32(content.version);
    out.u32(2 * children.made - children.count);
    out.u32(aversion);
    out.u64(owner());
    out.u32(Math.max(0, content.length));
    out.u32(children.count);
    out.u64(children.pzxid);
  }

  private void write(WireWriter out) {
    out.u8(lifetime.kind.number);
    out.varint(lifetime.value);
    out.varint(czxid);
    out.varint(ctime);
    out.varint(content.mzxid);
    out.varint(content.mtime);
    out.varint(content.version);
    out.varint(content.length + 1L);
    out.varint(children.pzxid);
    out.varint(children.made);
    out.varint(children.count);
    out.varint(aversion);
    boolean isOpen = acl.equals(Acl.OPEN);
    out.bool(isOpen);
    if (!isOpen) {
      Acl.CODEC.write(acl, out);
    }
  }

  private static Znode read(WireReader in) throws MalformedException {
    var lifetime = new Lifetime(Kind.of(in.u8()), in.varint());
    long czxid = in.varint();
    long ctime = in.varint();
    var content = new Content(in.varint(), in.varint(), (int) in.varint(), (int) in.varint() - 1);
    var children = new Children(in.varint(), (int) in.varint(), (int) in.varint());
    int aversion = (int) in.varint();
    return new Znode(
        lifetime,
        czxid,
        ctime,
        content,
        children,
        in.bool() ? Acl.OPEN : Acl.CODEC.read(in),
        aversion);
  }
}
