package io.quorate.cli.admin.members;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.admin.members.ReplacementProgress.Step;
import io.quorate.cli.output.Output;
import io.quorate.client.Changes;
import io.quorate.client.Changes.Stage;
import io.quorate.client.Member;
import io.quorate.client.Placement;
import io.quorate.client.Replacement;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ReplacementProgressTest {
  private static final long MIB = 1 << 20;
  private static final Changes.Node OTHER = node(0x1, "n1", Stage.MEMBER, 0, 80 * MIB);
  private static final Changes.Node OLD = node(0xa, "n2", Stage.LEAVING, 0, 0);

  private static Changes.Node node(long id, String name, Stage stage, long received, long stored) {
    var member = new Member(id, name, List.of("http://" + name + ":2380"), List.of(), false);
    return new Changes.Node(member, "", stage, stored > 0, 1, 2, received, stored);
  }

  private static ReplacementProgress of(List<Changes.Group> groups, Changes.Node... nodes) {
    return ReplacementProgress.of(
        new Replacement(0xa, 0xb),
        new Placement(new Changes(List.of(nodes), groups, 3), List.of(), List.of()));
  }

  @Test
  void missingNodeGetsItsFlagsOnceAfterAWhile() {
    var err = new StringWriter();
    var command = new CommandLine(new MemberReplaceCommand()).setErr(new PrintWriter(err));
    var display =
        new ReplacementDisplay((Output) requireNonNull(command.getMixins().get("output")), false);
    var waiting = of(List.of(), OTHER, OLD, node(0xb, "n2", Stage.ADDED, 0, 0));
    display.show(waiting, 0);
    display.show(waiting, TimeUnit.SECONDS.toNanos(4));
    assertThat(err.toString().lines())
        .containsExactly("n2 (b) waits for an empty node at http://n2:2380");
    display.show(waiting, TimeUnit.SECONDS.toNanos(5));
    display.show(waiting, TimeUnit.SECONDS.toNanos(20));
    assertThat(err.toString().lines())
        .hasSize(3)
        .endsWith(
            "  --name=n2 --initial-advertise-peer-urls=http://n2:2380"
                + " --initial-cluster=n1=http://n1:2380,n2=http://n2:2380"
                + " --initial-cluster-state=existing");
  }

  @Test
  void catchingUpShowsBytesAndGroups() {
    assertThat(of(List.of(), OTHER, node(0xb, "n2", Stage.CATCHING_UP, 20 * MIB, MIB)).lines())
        .containsExactly(
            "n2 (b) is catching up: received 20.0 MiB of about 80.0 MiB, follows 2 of 3 groups,"
                + " votes in 1");
    assertThat(of(List.of(), OTHER, node(0xb, "n2", Stage.CATCHING_UP, 0, 0)).step())
        .isEqualTo(Step.NODE_DOWN);
  }

  @Test
  void itEndsOnlyWhenTheOldIdIsGone() {
    var added = node(0xb, "n2", Stage.MEMBER, 0, MIB);
    var groups = IntStream.range(0, 12).mapToObj(i -> new Changes.Group("g" + i, 2, "removing n2"));
    assertThat(of(groups.toList(), OTHER, OLD, added).lines())
        .containsExactly(
            "n2 (b) is up to date in all its groups",
            "n2 (a) is leaving",
            "groups g0, g1, g2, g3, g4, g5, g6, g7, g8, g9 and 2 more: removing n2");
    assertThat(of(List.of(), OTHER, OLD, added).step()).isEqualTo(Step.OLD_LEAVING);
    assertThat(of(List.of(), OTHER, added).step()).isEqualTo(Step.DONE);
  }

  @Test
  void nodeThatLagsDoesNotEndIt() {
    assertThat(of(List.of(), OTHER).step()).isEqualTo(Step.UNKNOWN);
  }
}
