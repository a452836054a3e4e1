package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.Access;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.Operation;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.List;

/// The identities that a ZooKeeper connection has proved. Each of the connection's commands carries
/// this list.
final class Identities {
  private static final int MAX_BYTES = 4 << 10;

  private final Bytes superDigest;
  private Access access;

  /// Creates the identities of a new connection, which has only its IP address so far.
  ///
  /// @param address the client's IP address; empty if it is unknown
  Identities(String address, String superDigest) {
    this.superDigest = Bytes.utf8(superDigest);
    var withoutZone = Bytes.utf8(address.replaceFirst("%.*", ""));
    this.access =
        new Access(address.isEmpty() ? List.of() : List.of(new Identity(Identity.IP, withoutZone)));
  }

  Access access() {
    return access;
  }

  /// The identities as logs show them: with their schemes, and without the address.
  List<String> names() {
    return access.identities().stream()
        .filter(each -> !each.scheme().equals(Identity.IP) && !each.equals(Identity.SUPER))
        .map(each -> each.scheme().toUtf8() + ":" + each.user().toUtf8())
        .toList();
  }

  /// Adds the identity that an `addauth` request proves. Any secret proves some digest identity,
  /// even if no ACL names that identity.
  ///
  /// @return false if the scheme is not supported, or if the connection has too many identities
  boolean add(Operation.Authenticate request) {
    var scheme = request.scheme();
    if (!scheme.equals(Identity.DIGEST)) {
      // Nothing is added for the schemes `ip` and `x509`, because the connection has those
      // identities from its start.
      return scheme.equals(Identity.IP)
          || (scheme.equals(Identity.X509)
              && access.identities().stream().anyMatch(own -> own.scheme().equals(scheme)));
    }
    var proved = Identity.ofSecret(request.secret());
    boolean isSuper = MessageDigest.isEqual(proved.id().toArray(), superDigest.toArray());
    return add(isSuper ? List.of(proved, Identity.SUPER) : List.of(proved));
  }

  /// Adds identities that the connection has proved.
  ///
  /// @return false if the connection has too many identities
  boolean add(List<Identity> proved) {
    var all = new LinkedHashSet<>(access.identities());
    all.addAll(proved);
    access = new Access(List.copyOf(all));
    return all.stream().mapToLong(Identity::length).sum() <= MAX_BYTES;
  }

  /// Writes the reply to `whoAmI`.
  void write(WireWriter out) {
    Jute.write(
        access.identities(),
        (each, to) -> Identity.CODEC.write(new Identity(each.scheme(), each.user()), to),
        out);
  }
}
