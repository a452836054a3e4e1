package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.Acl;
import org.jspecify.annotations.Nullable;

/// All of a znode except its data.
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
    /// Is deleted once it has had a child, and has none any more.
    CONTAINER(2),
    /// Is deleted once it has no child, and its data were not set for its TTL.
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

  /// @param value the session of an ephemeral znode, or the TTL in milliseconds; otherwise 0
  public record Lifetime(Kind kind, long value) {
    public static final Lifetime PERSISTENT = new Lifetime(Kind.PERSISTENT, 0);
    public static final Lifetime CONTAINER = new Lifetime(Kind.CONTAINER, 0);
    public static final long MAX_TTL_MILLIS = (1L << 40) - 1;
  }

  /// The fields that change when the data are set.
  ///
  /// @param length -1 if the data are null
  public record Content(long mzxid, long mtime, int version, int length) {
    public static Content of(long zxid, long time, int version, @Nullable Bytes data) {
      return new Content(zxid, time, version, data == null ? -1 : data.length());
    }
  }

  /// The fields that change when a child is created or deleted.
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

  /// The session of an ephemeral znode; otherwise 0.
  public long owner() {
    return lifetime.kind == Kind.EPHEMERAL ? lifetime.value : 0;
  }

  /// Whether it has a sweep key.
  public boolean isSwept() {
    return lifetime.kind == Kind.CONTAINER || lifetime.kind == Kind.WITH_TTL;
  }

  /// Whether a sweep at this time deletes it.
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
