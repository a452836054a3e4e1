package io.quorate.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private final Admission standing = new Admission();

  @Test
  void majorityOfTheOthersAdmits() {
    var others = Set.of(2L, 3L, 4L);
    assertThat(standing.isAdmittedBy(others)).isFalse();
    standing.onWelcome(2, false);
    standing.onWelcome(2, false);
    standing.onWelcome(9, false);
    assertThat(standing.isAdmittedBy(others)).isFalse();
    standing.onWelcome(3, false);
    assertThat(standing.isAdmittedBy(others)).isTrue();
  }

  @Test
  void singleNodeIsAdmitted() {
    assertThat(standing.isAdmittedBy(Set.of())).isTrue();
  }

  @Test
  void welcomeAfterARefusalCounts() {
    standing.onRefusal(2, "another cluster");
    assertThat(standing.refusedBy()).containsEntry(2L, "another cluster");
    assertThat(standing.onWelcome(2, false)).isTrue();
    assertThat(standing.refusedBy()).isEmpty();
    assertThat(standing.isAdmittedBy(Set.of(2L))).isTrue();
  }

  @Test
  void onlyTheFirstWelcomeIsNew() {
    assertThat(standing.onWelcome(2, false)).isTrue();
    assertThat(standing.onWelcome(2, false)).isFalse();
  }

  @Test
  void refusalDoesNotRevokeAWelcome() {
    standing.onWelcome(2, false);
    standing.onRefusal(2, "another cluster");
    assertThat(standing.isAdmittedBy(Set.of(2L))).isTrue();
  }

  @Test
  void replacedDiskNeedsAllOthers() {
    var others = Set.of(2L, 3L, 4L, 5L);
    standing.onWelcome(2, true);
    standing.onWelcome(3, false);
    standing.onWelcome(4, false);
    assertThat(standing.isAdmittedBy(others)).isFalse();
    standing.onWelcome(5, true);
    assertThat(standing.isAdmittedBy(others)).isTrue();
  }

  @Test
  void answeringAndUnreachableNodesCountAsHeard() {
    var others = Set.of(2L, 3L, 4L);
    standing.onWelcome(2, false);
    standing.onRefusal(3, "no");
    assertThat(others.stream().allMatch(standing::hasHeardFrom)).isFalse();
    standing.onUnreachable(4);
    assertThat(others.stream().allMatch(standing::hasHeardFrom)).isTrue();
  }
}
