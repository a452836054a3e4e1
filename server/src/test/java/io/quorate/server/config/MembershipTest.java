package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.node.peers.Members;
import io.quorate.server.disk.FileDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembershipTest {
  private static final String N1 = "http://10.0.0.1:2380";
  private static final String N2 = "http://10.0.0.2:2380";
  private static final String MOVED = "http://10.0.0.9:2380";

  @TempDir Path directory = Path.of("");

  private ServerConfig config(String... flags) {
    var all = new ArrayList<>(List.of(flags));
    all.add("--data-dir=" + directory);
    return ServerConfig.parse(all, Map.of());
  }

  private ServerConfig cluster(String name, String url, String cluster) {
    return config(
        "--name=" + name, "--initial-advertise-peer-urls=" + url, "--initial-cluster=" + cluster);
  }

  private FileDisk disk() {
    return new FileDisk(
        directory,
        Runnable::run,
        e -> {
          throw new AssertionError(e);
        });
  }

  private Membership of(ServerConfig config) {
    try (var disk = disk()) {
      return Membership.of(config, disk);
    }
  }

  /// Creates the files of a first start.
  private Membership begin(ServerConfig config) {
    try (var disk = disk()) {
      var begun = Membership.of(config, disk);
      Identity.create(
          disk,
          begun.self(),
          begun.members().cluster(),
          new Random(1),
          new Journal.Options(1 << 20));
      Membership.keep(disk, begun.members());
      return begun;
    }
  }

  private static List<String> urls(Membership membership) {
    return membership.members().nodes().values().stream()
        .sorted(java.util.Comparator.comparing(Members.Member::name))
        .flatMap(member -> member.peerUrls().stream())
        .toList();
  }

  @Test
  void nodeRestartsWithoutItsInitialFlags() {
    var begun = begin(cluster("n1", N1, "n1=%s,n2=%s".formatted(N1, N2)));
    assertThat(of(config("--name=n1"))).isEqualTo(begun);
    var other = of(config("--initial-cluster-token=other", "--name=renamed"));
    assertThat(other.self()).isEqualTo(begun.self());
    assertThat(other.members().cluster()).isEqualTo(begun.members().cluster());
    assertThat(other.members().nodes().keySet()).isEqualTo(begun.members().nodes().keySet());
  }

  @Test
  void movedMembersKeepTheirIds() {
    var begun = begin(cluster("n1", N1, "n1=%s,n2=%s".formatted(N1, N2)));
    for (var cluster :
        List.of("n1=%s,n2=%s".formatted(MOVED, N2), "n2=" + N2, "n1=%s,n2=%s".formatted(N1, N2))) {
      var moved = of(cluster("n1", MOVED, cluster));
      assertThat(moved.self()).isEqualTo(begun.self());
      assertThat(moved.members().nodes().keySet()).isEqualTo(begun.members().nodes().keySet());
      assertThat(urls(moved)).containsExactly(MOVED, N2);
    }
    assertThat(urls(of(cluster("n1", N1, "n1=%s,n2=%s".formatted(N1, MOVED)))))
        .containsExactly(N1, MOVED);
  }

  /// The flags give another member id, which the node detects by comparing it with the id in its
  /// data directory.
  @Test
  void dataOfAnotherMemberIsRefused() {
    var begun = begin(cluster("n1", N1, "n1=%s,n2=%s".formatted(N1, N2)));
    assertThat(of(config("--name=n2")).self()).isNotEqualTo(begun.self());
  }

  /// An older version treated the quotes as a part of the token.
  @Test
  void tokenMayHaveHadQuotes() throws Exception {
    var peers = Map.of("n1", List.of(N1), "n2", List.of(N2));
    var quoted = Members.of("\"orders\"", peers);
    try (var disk = disk()) {
      Identity.create(
          disk,
          quoted.named("n1").id(),
          quoted.cluster(),
          new Random(1),
          new Journal.Options(1 << 20));
    }
    var config =
        config(
            "--name=n1",
            "--initial-advertise-peer-urls=" + N1,
            "--initial-cluster=n1=%s,n2=%s".formatted(N1, N2),
            "--initial-cluster-token=\"orders\"");
    assertThat(of(config)).isEqualTo(new Membership(quoted, quoted.named("n1").id()));
  }

  /// An older version wrote no file with the members.
  @Test
  void singleNodeMayMoveWithoutItsMemberFile() throws Exception {
    var begun = begin(cluster("n1", N1, "n1=" + N1));
    Files.delete(directory.resolve(Membership.FILE));
    var moved = of(cluster("n1", MOVED, "n1=" + MOVED));
    assertThat(moved.self()).isEqualTo(begun.self());
    assertThat(moved.members().cluster()).isEqualTo(begun.members().cluster());
    assertThat(urls(moved)).containsExactly(MOVED);
  }
}
