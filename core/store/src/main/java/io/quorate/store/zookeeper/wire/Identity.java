package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/// An identity that a connection has, or that an entry of an [Acl] names. ZooKeeper calls it an id.
public record Identity(Bytes scheme, Bytes id) {
  public static final Bytes WORLD = Bytes.utf8("world");
  public static final Bytes DIGEST = Bytes.utf8("digest");
  public static final Bytes IP = Bytes.utf8("ip");
  public static final Bytes SASL = Bytes.utf8("sasl");
  public static final Bytes X509 = Bytes.utf8("x509");

  /// In an ACL that a client sets, this scheme stands for all identities that its connection has
  /// proved.
  public static final Bytes AUTH = Bytes.utf8("auth");

  public static final Identity ANYONE = new Identity(WORLD, Bytes.utf8("anyone"));

  /// The superuser's identity, which passes every ACL check.
  public static final Identity SUPER = new Identity(Bytes.utf8("super"), Bytes.EMPTY);

  public static final Codec<Identity> CODEC =
      Codec.of(
          (identity, out) -> {
            Jute.write(identity.scheme, out);
            Jute.write(identity.id, out);
          },
          in -> new Identity(Jute.string(in), Jute.string(in)));

  /// Returns the `digest` identity that a client proves with the secret `user:password`.
  public static Identity ofSecret(Bytes secret) {
    try {
      var hash = MessageDigest.getInstance("SHA-1").digest(secret.toArray());
      var encoded = Bytes.utf8(":" + Base64.getEncoder().encodeToString(hash));
      return new Identity(DIGEST, beforeColon(secret).concat(encoded));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /// Returns the id of this identity. For the scheme `digest`, it is only the user name, without
  /// the hash.
  public Bytes user() {
    return scheme.equals(DIGEST) ? beforeColon(id) : id;
  }

  private static Bytes beforeColon(Bytes text) {
    int end = 0;
    while (end < text.length() && text.at(end) != ':') {
      end++;
    }
    return text.slice(0, end);
  }

  /// The size of this identity's encoding, in bytes.
  public int length() {
    return 2 * Integer.BYTES + scheme.length() + id.length();
  }
}
