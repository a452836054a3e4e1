package io.quorate.consensus.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests when a leader treats a message to an acceptor as lost.
class AcceptorProgressTest {
  private static final long PATIENCE = 200;

  private final AcceptorProgress peer =
      new AcceptorProgress(new ReplicaId(2, 1), Links.INSTANT, 1, 0);

  private void accepts(long now, long first, long last) {
    peer.lastHeard = now;
    peer.onAccepted(now, List.of(new Slots(first, last)), 0);
  }

  @Test
  void whatIsAcceptedInTimeIsNotLost() {
    peer.onSent(0, new Slots(1, 3), 30);
    accepts(100, 1, 3);
    assertThat(peer.isStuck(500, PATIENCE)).isFalse();
    assertThat(peer.hasRoom(1)).isTrue();
  }

  @Test
  void whatIsNotAcceptedForAWhileIsLostUnlessNothingIsHeard() {
    peer.onSent(0, new Slots(1, 1), 10);
    assertThat(peer.isStuck(200, PATIENCE)).isFalse();
    peer.lastHeard = 150;
    assertThat(peer.isStuck(199, PATIENCE)).isFalse();
    assertThat(peer.isStuck(200, PATIENCE)).isTrue();
  }

  /// An unanswered message counts as lost after a timeout, however many later messages are accepted
  /// meanwhile.
  @Test
  void whatIsOvertakenIsLostAfterAWhile() {
    peer.onSent(0, new Slots(1, 1), 10);
    for (int slot = 2; slot <= 30; slot++) {
      peer.onSent(slot * 10L, new Slots(slot, slot), 10);
      accepts(slot * 10L + 5, slot, slot);
      assertThat(peer.isStuck(slot * 10L + 5, PATIENCE)).isEqualTo(slot * 10L + 5 >= PATIENCE);
    }
  }

  /// An acceptor that lacks room for the first slot of a message may accept the others.
  @Test
  void aMessageIsAcceptedOnceAllItsSlotsAre() {
    peer.onSent(0, new Slots(1, 3), 30);
    accepts(100, 2, 3);
    assertThat(peer.hasRoom(30)).isFalse();
    peer.lastHeard = 250;
    assertThat(peer.isStuck(250, PATIENCE)).isTrue();
    peer.restart(250, 1);
    assertThat(peer.lacks(1)).isTrue();
    assertThat(peer.lacks(2)).isFalse();
  }
}
