package io.quorate.server.config;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.Identity;
import io.quorate.node.peers.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members of the cluster, stored in the data directory. Each start renews them from the
/// directory of nodes.
///
/// As in etcd, the `--initial-…` flags define the members only when the cluster is created, and a
/// restart does not need them. If the flags have other URLs for a member, the new URLs are used,
/// because addresses may change.
///
/// @param self this node's id
public record Membership(Members members, long self) {
  /// The name of the file in the data directory that stores the members.
  public static final String FILE = "members";

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final String UNFINISHED = "members.new";
  private static final int MAGIC = 0x514d_454d;
  private static final int VERSION = 1;
  private static final int MOST_BYTES = 1 << 20;

  /// The stored members, or the members that the flags name if the directory has none.
  public static Membership of(ServerConfig config, Disk disk) {
    var configured = config.cluster().members();
    var identity = identityOrNull(disk);
    if (identity != null && identity.cluster() != configured.cluster()) {
      var kept = read(disk);
      if (kept != null && kept.cluster() == identity.cluster()) {
        return merge(config, kept, identity.node());
      }
      var found = ofEarlierVersion(config, identity);
      if (found != null) {
        return found;
      }
    }
    return new Membership(configured, configured.named(config.name()).id());
  }

  /// Derives the members for a directory of an earlier version, which has no file of members. It
  /// tries possible lists of members until their ids match the stored identity. The ids depend on
  /// the token, which may have included quotes, and on the URLs, which are known if there is only
  /// one node.
  private static @Nullable Membership ofEarlierVersion(ServerConfig config, Identity identity) {
    for (var quote : List.of("", "\"", "'")) {
      var token = quote + config.cluster().token() + quote;
      var configured = Members.of(token, config.cluster().nodes());
      for (var members :
          List.of(configured, Members.alone(token, identity.node(), config.name(), configured))) {
        if (members.cluster() == identity.cluster() && members.contains(identity.node())) {
          return new Membership(members, members.named(config.name()).id());
        }
      }
    }
    return null;
  }

  /// The stored identity, or null if it is missing or damaged. The start of the node reports the
  /// damage later.
  private static @Nullable Identity identityOrNull(Disk disk) {
    try {
      return Identity.read(disk);
    } catch (DamageException e) {
      return null;
    }
  }

  private static Membership merge(ServerConfig config, Members kept, long own) {
    long self = own;
    var nodes = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    for (var member : kept.nodes().values()) {
      boolean isSelf = member.id() == own;
      var name = isSelf ? config.name() : member.name();
      var urls = config.cluster().saysMembers() ? config.cluster().nodes().get(name) : null;
      nodes.put(
          member.id(),
          new Members.Member(member.id(), name, urls == null ? member.peerUrls() : urls));
      if (!isSelf
          && member.name().equals(config.name())
          && !kept.label(own).equals(config.name())) {
        // The configured name belongs to a different member than the one whose data are stored
        // here, so the start of the node will refuse the data.
        self = member.id();
      }
    }
    if (config.cluster().saysMembers()) {
      for (var name : config.cluster().nodes().keySet()) {
        if (nodes.values().stream().noneMatch(member -> member.name().equals(name))) {
          LOG.warn("ignored {} in --initial-cluster: it is not a member of this cluster", name);
        }
      }
    }
    return new Membership(new Members(kept.cluster(), nodes), self);
  }

  /// Stores the members durably next to the identity.
  public static void keep(Disk disk, Members members) {
    var bytes = encode(members);
    if (isStored(disk) && bytes.equals(content(disk))) {
      return;
    }
    disk.delete(UNFINISHED);
    try (var file = disk.open(UNFINISHED)) {
      file.write(0, bytes.array(), bytes.offset(), bytes.length());
      file.force();
    }
    disk.rename(UNFINISHED, FILE);
    disk.forceDirectory("");
  }

  private static boolean isStored(Disk disk) {
    return disk.list("").contains(FILE);
  }

  private static Bytes content(Disk disk) {
    try (var file = disk.open(FILE)) {
      var bytes = new byte[(int) Math.min(file.length(), MOST_BYTES)];
      file.read(0, bytes, 0, bytes.length);
      return Bytes.of(bytes);
    }
  }

  /// The stored members, or null if the file is missing or unreadable. The flags must then name the
  /// members.
  private static @Nullable Members read(Disk disk) {
    try {
      return isStored(disk) ? decode(content(disk)) : null;
    } catch (MalformedException e) {
      LOG.warn("cannot read the file {} in the data directory: {}", FILE, e.getMessage());
      return null;
    }
  }

  /// The other members as this node last knew them, for use before the node starts. Empty for a new
  /// node, and if the file is unreadable, which the start reports.
  public static List<Members.Member> storedOthers(ServerConfig config) {
    try (var in = Files.newInputStream(config.dataDir().resolve(FILE))) {
      return decode(Bytes.of(in.readNBytes(MOST_BYTES))).nodes().values().stream()
          .filter(member -> !member.name().equals(config.name()))
          .toList();
    } catch (IOException | MalformedException e) {
      return List.of();
    }
  }

  private static Bytes encode(Members members) {
    var out = new WireWriter();
    out.u32(MAGIC);
    out.u32(VERSION);
    out.u64(members.cluster());
    out.varint(members.nodes().size());
    for (var member : members.nodes().values()) {
      out.u64(member.id());
      out.string(member.name());
      out.varint(member.peerUrls().size());
      member.peerUrls().forEach(out::string);
    }
    out.u32(checksum(out.toBytes()));
    return out.toBytes();
  }

  private static Members decode(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    if (in.u32() != MAGIC || in.u32() != VERSION) {
      throw new MalformedException("it has an unknown format");
    }
    long cluster = in.u64();
    Map<Long, Members.Member> nodes = new TreeMap<>(Long::compareUnsigned);
    for (int left = in.size(10); left > 0; left--) {
      long id = in.u64();
      var name = in.string();
      List<String> urls = new ArrayList<>();
      for (int more = in.size(1); more > 0; more--) {
        urls.add(in.string());
      }
      nodes.put(id, new Members.Member(id, name, List.copyOf(urls)));
    }
    int covered = bytes.length() - in.remaining();
    if (in.u32() != checksum(bytes.slice(0, covered))) {
      throw new MalformedException("its checksum is wrong");
    }
    in.expectEnd();
    return new Members(cluster, nodes);
  }

  private static int checksum(Bytes bytes) {
    var crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }
}
