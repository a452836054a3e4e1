package io.quorate.server.restore.zookeeper;

import io.quorate.store.zookeeper.Access;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Tells the operator what the imported znodes need, and what does not work in a tree.
final class ImportNotes {
  private static final Pattern SHA_1_DIGEST = Pattern.compile("[^:]*:[A-Za-z0-9+/]{27}=");
  private static final String REMEDY = " Change them with --zookeeper-super-digest.";

  private final MemoryTree tree;
  private final List<String> notes = new ArrayList<>();

  private ImportNotes(MemoryTree tree) {
    this.tree = tree;
  }

  static List<String> of(MemoryTree tree) {
    return new ImportNotes(tree).collect();
  }

  private List<String> collect() {
    note(
        named -> named.scheme().equals(Identity.SASL),
        "name the scheme sasl. Their clients need nodes with --zookeeper-jaas-file, and with the"
            + " same rules for names as ZooKeeper had.");
    note(
        named -> named.scheme().equals(Identity.X509),
        "name the scheme x509. Their clients need a tls:// URL that asks for client certificates.");
    note(ImportNotes::isUnusable, "name an identity that no client can have here." + REMEDY);
    note(
        named ->
            named.scheme().equals(Identity.DIGEST)
                && !SHA_1_DIGEST.matcher(named.id().toUtf8()).matches(),
        "have a digest that is not made with SHA-1, so no password matches it here." + REMEDY);
    note(
        MemoryTree.NOBODY::equals,
        "are missing in ZooKeeper's files, so they admit nobody." + REMEDY);
    noteAcls(
        acl -> Acl.CODEC.encode(acl).length() > Access.MAX_ACL_BYTES,
        "are larger than %s KiB. They stay in force, but no client can set such an ACL again."
            .formatted(Access.MAX_ACL_BYTES >> 10));
    if (tree.hasQuotas()) {
      notes.add(
          "The quotas under /zookeeper/quota have no effect here. Give the group a quota instead.");
    }
    return notes;
  }

  private static boolean isUnusable(Identity named) {
    return !List.of(Identity.SASL, Identity.X509).contains(named.scheme())
        && !named.equals(MemoryTree.NOBODY)
        && !Access.isValid(named);
  }

  private void note(Predicate<Identity> test, String text) {
    noteAcls(acl -> acl.entries().stream().anyMatch(each -> test.test(each.identity())), text);
  }

  private void noteAcls(Predicate<Acl> test, String text) {
    var paths = tree.paths(znode -> test.test(znode.acl()));
    if (!paths.isEmpty()) {
      notes.add(
          "The ACLs of %s znodes, such as %s, %s"
              .formatted(paths.size(), paths.getFirst().toUtf8(), text));
    }
  }
}
