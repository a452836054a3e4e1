package io.quorate.junit;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupStatus;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Each test leaves something behind, and is repeated so that another one follows it.
@ExtendWith(QuorateExtension.class)
class QuorateExtensionTest {
  private final QuorateClient ofTheClass;

  QuorateExtensionTest(QuorateClient ofTheClass) {
    this.ofTheClass = ofTheClass.within(PATIENCE);
  }

  @BeforeEach
  void clusterIsClean(QuorateClient client, EmbeddedCluster cluster) {
    assertThat(cluster.nodes()).containsExactly(1);
    assertThat(client.get("key")).isEmpty();
    assertThat(client.groups().list()).extracting(GroupStatus::name).containsExactly("default");
    assertThat(client.groups().list().get(0).protocol()).isEqualTo("raft");
    assertThat(client.leases().list()).isEmpty();
    assertThat(client.locks()).isEmpty();
    assertThat(client.auth().users()).isEmpty();
    assertThat(client.auth().roles()).isEmpty();
  }

  @RepeatedTest(2)
  void keysAndLeases(QuorateClient client) {
    client.put("key", "value");
    client.leases().grant(Duration.ofHours(1));
  }

  @RepeatedTest(2)
  void groups(QuorateClient client) {
    client.groups().create("orders");
    assertThat(client.inGroup("orders").get("key")).isEmpty();
    client.atomically(transaction -> {
      transaction.put("key", "value");
      transaction.in("orders").put("key", "value");
      return true;
    });
    client.groups().switchProtocol("default", "zab");
  }

  @RepeatedTest(2)
  void heldLock(QuorateClient client) throws InterruptedException {
    assertThat(client.lock("orders").tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(client.locks()).hasSize(1);
  }

  @RepeatedTest(2)
  void usersAndRoles(QuorateClient client) {
    client.auth().addRole("shop");
    client.auth().addUserWithoutPassword("ann");
    client.auth().grantRole("ann", "shop");
  }

  @RepeatedTest(2)
  void enabledAuthentication(QuorateClient client) {
    ofTheClass.put("key", "value");
    client.auth().addUser("root", "a long password");
    client.auth().grantRole("root", "root");
    client.auth().enable();
  }

  @RepeatedTest(2)
  void stoppedNode(EmbeddedCluster cluster) {
    cluster.stop(1);
  }

  @RepeatedTest(2)
  void addedNode(EmbeddedCluster cluster) {
    assertThat(cluster.add()).isEqualTo(2);
  }

  @RepeatedTest(2)
  void closedClientAndCluster(QuorateClient client, EmbeddedCluster cluster) {
    client.close();
    cluster.close();
  }

  /// The client is shared by all tests of the class, although its lease and its group disappear
  /// between the repetitions.
  @RepeatedTest(3)
  @Tag("slow")
  void clientOfTheClassKeepsWorking() throws InterruptedException {
    ofTheClass.groups().create("orders");
    for (var client : new QuorateClient[] {ofTheClass, ofTheClass.inGroup("orders")}) {
      client.writingOnce().put("key", "value");
      var lock = client.lock("orders");
      assertThat(lock.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
      lock.unlock();
    }
  }

  @Test
  void clusterHasAddresses(EmbeddedCluster cluster) {
    try (var client = QuorateClient.connect(cluster.addresses())) {
      assertThat(client.get("key")).isEmpty();
    }
  }
}
