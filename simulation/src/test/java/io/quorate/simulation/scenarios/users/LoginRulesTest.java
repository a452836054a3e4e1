package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.quorate.LogOutRequest;
import io.quorate.api.quorate.PermissionsRequest;
import io.quorate.api.quorate.PermissionsResponse;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Wrong passwords, logouts, and the list of a user's permissions.
class LoginRulesTest extends AuthFixture {
  private static final String LOG_OUT = "quorate.v1.Users/LogOut";
  private static final long MILLI = SECOND / 1_000;

  private PendingCall<Empty> attempt(String address, String password) {
    var request = AuthenticateRequest.newBuilder().setName("root").setPassword(password);
    return new Client(0, Rpc.Metadata.NONE.from(address, null))
        .begin(AUTH + "Authenticate", request, Empty.parser());
  }

  private List<PendingCall<Empty>> guesses(String address, int count) {
    return IntStream.range(0, count).mapToObj(_ -> attempt(address, "guess")).toList();
  }

  /// The simulated time until the answer.
  private long millisOf(String address, String password) {
    long start = world.timeline().now();
    var outcome = outcome(attempt(address, password));
    assertThat(outcome.equals(ALLOWED)).as(outcome).isEqualTo(password.equals("root"));
    return (world.timeline().now() - start) / MILLI;
  }

  @Test
  void delayGrowsWithEachWrongPasswordAndEndsWithTheRightOne() {
    enable();
    var times = new ArrayList<Long>();
    IntStream.range(0, 8).forEach(_ -> times.add(millisOf("192.0.2.1", "guess")));

    assertThat(times.subList(0, 3)).allMatch(time -> time < 100);
    assertThat(times.subList(3, 7)).isSorted().doesNotHaveDuplicates();
    assertThat(times.subList(6, 8)).allMatch(time -> time > 900 && time < 1_100);

    assertThat(millisOf("192.0.2.2", "root")).isLessThan(100);
    assertThat(millisOf("192.0.2.1", "root")).isBetween(500L, 1_100L);
    assertThat(millisOf("192.0.2.1", "root")).isLessThan(100);
  }

  @Test
  void parallelGuessesAreNoFaster() {
    enable();
    var flood = guesses("192.0.2.1", 200);
    world.run(9 * SECOND);

    assertThat(flood.stream().filter(PendingCall::isAnswered)).hasSizeBetween(10, 16);
    assertThat(millisOf("192.0.2.1", "root")).isLessThan(1_100);
  }

  @Test
  void guesserAtTheAddressOfAUserDoesNotLockItOut() {
    enable();
    millisOf("192.0.2.1", "root");
    guesses("192.0.2.1", 20).forEach(this::outcome);

    var login = attempt("192.0.2.1", "root");
    for (int round = 0; round < 15; round++) {
      guesses("192.0.2.1", 2);
      world.run(SECOND / 10);
    }
    assertThat(login.isAnswered()).isTrue();
    assertThat(outcome(login)).isEqualTo(ALLOWED);
  }

  @Test
  void manyCorrectLoginsDoNotWait() {
    enable();
    var logins = IntStream.range(0, 30).mapToObj(_ -> attempt("192.0.2.1", "root")).toList();
    world.run(2 * SECOND);
    assertThat(logins).allMatch(call -> call.isAnswered() && call.error() == null);
  }

  @Test
  void logoutEndsOneTokenAndItsStreamsOnAllNodes() {
    enable();
    var leaving = owner("ann");
    var staying = logIn("ann");
    var ended = leaving.at(2).in(OTHER).watch("ann/", "ann0");
    var kept = staying.at(2).in(OTHER).watch("ann/", "ann0");

    leaving.does(LOG_OUT, LogOutRequest.newBuilder());
    for (int node = 0; node < 3; node++) {
      assertThat(leaving.at(node).in(OTHER).puts("ann/stolen")).isEqualTo(INVALID_TOKEN);
    }
    assertThat(staying.in(OTHER).puts("ann/key")).isEqualTo(ALLOWED);
    world.run(SECOND);

    assertThat(ended.outcome()).isEqualTo(INVALID_TOKEN);
    assertThat(ended.eventKeys()).isEmpty();
    assertThat(kept.eventKeys()).containsExactly("ann/key");
  }

  private static List<String> permissions(Client caller, String user) {
    var request = PermissionsRequest.newBuilder().setName(user);
    return caller
        .get("quorate.v1.Users/Permissions", request, PermissionsResponse.parser())
        .getPermissionsList()
        .stream()
        .map(each ->
            "%s %s %s%s"
                .formatted(
                    each.getRole(),
                    each.getGroup(),
                    each.getMayRead() ? "r" : "",
                    each.getMayWrite() ? "w" : ""))
        .toList();
  }

  @Test
  void tenantSeesOnlyItsOwnPermissions() {
    enable();
    owner("bob");
    var ann = settle("ann", OTHER);
    addUser("app@other");
    ann.does(AUTH + "RoleAdd", AuthRoleAddRequest.newBuilder().setName("writer"));
    grant("writer@other", OTHER, Permission.Type.WRITE, "a", "b");
    for (var role : List.of("writer", "root")) {
      ann.does(
          AUTH + "UserGrantRole",
          AuthUserGrantRoleRequest.newBuilder().setUser("app").setRole(role));
    }

    assertThat(permissions(root, "bob")).containsExactly("bob default rw", "bob other rw");
    assertThat(permissions(root, "app@other"))
        .containsExactly("root@other other rw", "writer@other other w");
    assertThat(permissions(ann, "app")).containsExactly("root other rw", "writer other w");
    assertThat(
            ann.tries(
                "quorate.v1.Users/Permissions", PermissionsRequest.newBuilder().setName("bob")))
        .contains("user name not found");
  }
}
