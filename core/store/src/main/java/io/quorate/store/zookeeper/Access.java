package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;

/// Decides what the authenticated identities of a ZooKeeper connection are allowed to do under an
/// ACL.
public record Access(List<Identity> identities) {
  /// The size limit of an ACL. It is small, because each write of a znode or of its children stores
  /// the ACL again.
  public static final int MAX_ACL_BYTES = 2 << 10;

  private static final Bytes HIDDEN_HASH = Bytes.utf8(":x");

  /// The SASL superuser, who matches each ACL entry with the scheme `sasl`.
  private static final Identity SASL_SUPER = new Identity(Identity.SASL, Bytes.utf8("super"));

  private static final List<Bytes> PROVED = List.of(Identity.DIGEST, Identity.SASL, Identity.X509);
  private static final Pattern PRINCIPAL = Pattern.compile("[^@]*|[^/@]*(/[^/@]*)?@[^/@]*");

  /// Matches an X.509 subject, but checks only its first attribute. The JDK's parser is not used,
  /// because it may differ between the nodes' versions.
  private static final Pattern SUBJECT =
      Pattern.compile(
          "(?is)|\\s*(CN|C|L|S|ST|O|OU|T|IP|STREET|DC|DNQ|DNQUALIFIER|SURNAME|GIVENNAME|INITIALS"
              + "|GENERATION|EMAIL|EMAILADDRESS|UID|SERIALNUMBER|(OID\\.)?[0-9][0-9.]*)\\s*=.*");

  /// Whether an ACL grants this connection at least one of the permissions in the bit mask
  /// `permissions`.
  public boolean allows(Acl acl, int permissions) {
    for (var entry : acl.entries()) {
      if ((entry.permissions() & permissions) != 0 && isMeant(entry.identity())) {
        return true;
      }
    }
    return acl.entries().isEmpty() || identities.contains(Identity.SUPER);
  }

  void require(Znode znode, int permissions) throws TreeException {
    TreeException.check(allows(znode.acl(), permissions), ErrorCode.NO_AUTH);
  }

  private boolean isMeant(Identity named) {
    if (!named.scheme().equals(Identity.IP)) {
      return named.equals(Identity.ANYONE)
          || identities.contains(named)
          || (named.scheme().equals(Identity.SASL) && identities.contains(SASL_SUPER));
    }
    var range = IpRange.parse(named.id());
    for (var own : identities) {
      var address = own.scheme().equals(Identity.IP) ? IpRange.parse(own.id()) : null;
      if (range != null && address != null && range.contains(address.address())) {
        return true;
      }
    }
    return false;
  }

  /// Checks an ACL that a client sets, and returns the ACL to store. Repeated entries are dropped,
  /// and the scheme `auth` is replaced with the identities that the connection has proved.
  ///
  /// @param knowsSasl whether the schemes `sasl` and `x509` are valid
  Acl complete(Acl asked, boolean knowsSasl) throws TreeException {
    if (asked.equals(Acl.OPEN)) {
      return Acl.OPEN;
    }
    TreeException.check(!asked.entries().isEmpty(), ErrorCode.INVALID_ACL);
    var seen = new LinkedHashSet<Acl.Entry>();
    var entries = new ArrayList<Acl.Entry>();
    int bytes = Integer.BYTES;
    for (var entry : asked.entries()) {
      var meant = seen.add(entry) ? meantBy(entry.identity(), knowsSasl) : List.<Identity>of();
      for (var identity : meant) {
        entries.add(new Acl.Entry(entry.permissions(), identity));
        bytes += entries.getLast().length();
        TreeException.check(bytes <= MAX_ACL_BYTES, ErrorCode.BAD_ARGUMENTS);
      }
    }
    return new Acl(entries);
  }

  private List<Identity> meantBy(Identity named, boolean knowsSasl) throws TreeException {
    if (!named.scheme().equals(Identity.AUTH)) {
      TreeException.check(
          isValid(named) || (knowsSasl && isPrincipalOrSubject(named)), ErrorCode.INVALID_ACL);
      return List.of(named);
    }
    var proved = identities.stream().filter(own -> PROVED.contains(own.scheme())).toList();
    TreeException.check(!proved.isEmpty(), ErrorCode.INVALID_ACL);
    return proved;
  }

  private static boolean isPrincipalOrSubject(Identity named) {
    var id = named.id().toUtf8();
    return (named.scheme().equals(Identity.SASL) && PRINCIPAL.matcher(id).matches())
        || (named.scheme().equals(Identity.X509) && SUBJECT.matcher(id).matches());
  }

  /// Whether this is a valid identity with the scheme `world`, `digest` or `ip`.
  public static boolean isValid(Identity named) {
    if (named.scheme().equals(Identity.DIGEST)) {
      // As in ZooKeeper, colons at the end of a digest id do not count.
      return named.id().toUtf8().split(":", 0).length == 2;
    }
    return named.scheme().equals(Identity.IP)
        ? IpRange.parse(named.id()) != null
        : named.equals(Identity.ANYONE);
  }

  /// Returns an ACL in the form in which this connection may read it. Only a connection with the
  /// `ADMIN` permission sees the hashes of digests.
  Acl visible(Acl acl) {
    return allows(acl, Acl.ADMIN)
        ? acl
        : new Acl(acl.entries().stream().map(Access::withoutHash).toList());
  }

  private static Acl.Entry withoutHash(Acl.Entry entry) {
    var named = entry.identity();
    return named.scheme().equals(Identity.DIGEST)
        ? new Acl.Entry(
            entry.permissions(), new Identity(Identity.DIGEST, named.user().concat(HIDDEN_HASH)))
        : entry;
  }
}
