package io.quorate.services.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.cluster.users.User;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PasswordQueueTest implements Rpc.Reply {
  private final ArrayDeque<Runnable> running = new ArrayDeque<>();
  private final PasswordQueue queue =
      new PasswordQueue((task, then) -> running.addAll(List.of(task, then)));
  private final List<Integer> done = new ArrayList<>();

  /// Checks a password, and then signs a token.
  private void logIn(int number) {
    queue.submit(
        Rpc.Metadata.NONE,
        this,
        () -> number,
        checked -> queue.continueWith(() -> checked, done::add));
  }

  private void run(int jobs) {
    for (int i = 0; i < 2 * jobs; i++) {
      running.removeFirst().run();
    }
  }

  @Test
  void fewLoginsKeepTheirOrder() {
    IntStream.range(0, 5).forEach(this::logIn);
    run(10);
    assertThat(done).containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void ofManyLoginsTheNewestFinishFirst() {
    IntStream.range(0, 200).forEach(this::logIn);
    run(6);
    assertThat(done).containsExactly(0, 199, 198);
    run(394);
    assertThat(done).hasSize(200).doesNotHaveDuplicates();
  }

  private static User user(String name, int home) {
    return new User(name, 1, null, 1, List.of(), home, true);
  }

  @Test
  void tenantGetsOneTurnForAllItsUsersAndAddresses() {
    IntStream.range(0, 100)
        .forEach(number ->
            queue.submit(user("u" + number, 2), "10.0.0." + number, this, () -> number, done::add));
    queue.submit(user("neighbour", 3), "10.0.0.1", this, () -> -1, done::add);
    run(3);
    assertThat(done).contains(-1);
  }

  @Test
  void userDoesNotWaitForAnotherAtItsAddress() {
    IntStream.range(0, 100)
        .forEach(number -> queue.submit(user("flooder", 2), "", this, () -> number, done::add));
    queue.submit(user("neighbour", 2), "", this, () -> -1, done::add);
    IntStream.range(0, 100)
        .forEach(number -> queue.submit(user("flooder", 2), "", this, () -> number, done::add));
    run(3);
    assertThat(done).contains(-1);
  }

  @Override
  public void complete(Bytes response) {
    throw new AssertionError("the queue answers no call");
  }

  @Override
  public void fail(RpcError why) {
    throw new AssertionError(why.text());
  }
}
