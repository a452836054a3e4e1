package io.quorate.store.zookeeper.wire;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.List;

/// The access control list of a znode.
///
/// Of an id with the scheme `x509`, only the first attribute is validated, so a malformed id such
/// as `CN=a,b` is accepted and never matches. ZooKeeper answers `InvalidACL`.
public record Acl(List<Entry> entries) {
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int CREATE = 4;
  public static final int DELETE = 8;
  public static final int ADMIN = 16;
  public static final int ALL = READ | WRITE | CREATE | DELETE | ADMIN;

  public static final Acl OPEN = new Acl(List.of(new Entry(ALL, Identity.ANYONE)));

  public record Entry(int permissions, Identity identity) {
    private static Entry read(WireReader in) throws MalformedException {
      return new Entry(in.u32(), Identity.CODEC.read(in));
    }

    private void write(WireWriter out) {
      out.u32(permissions);
      Identity.CODEC.write(identity, out);
    }

    /// The size of this ACL entry's encoding, in bytes.
    public int length() {
      return Integer.BYTES + identity.length();
    }
  }

  public static final Codec<Acl> CODEC =
      Codec.of(
          (acl, out) -> Jute.write(acl.entries, Entry::write, out),
          in -> new Acl(Jute.list(in, Entry::read)));
}
