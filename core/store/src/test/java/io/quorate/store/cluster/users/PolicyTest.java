package io.quorate.store.cluster.users;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.session.SessionCommands;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyTest {
  private static final Permission ANNS_KEYS =
      new Permission(
          Permission.DEFAULT_GROUP,
          Permission.Type.READWRITE,
          Bytes.utf8("ann/"),
          Bytes.utf8("ann0"));

  private final StoreHarness store = new StoreHarness();

  private @Nullable Failure apply(Command command) {
    return store.entry(List.of(command.encode())).getFirst().failure();
  }

  private @Nullable Failure change(PolicyChange change) {
    return apply(change.command().by(Authority.NODE));
  }

  private Policy policy() {
    return store.store.policy();
  }

  @BeforeEach
  void addUsers() {
    for (var change :
        List.of(
            new PolicyChange.AddUser("root", "hash"),
            new PolicyChange.GrantRole("root", "root"),
            new PolicyChange.AddUser("ann", "hash"),
            new PolicyChange.AddRole("app"),
            new PolicyChange.GrantPermission("app", ANNS_KEYS),
            new PolicyChange.GrantRole("ann", "app"),
            new PolicyChange.Enable())) {
      assertThat(change(change)).isNull();
    }
  }

  private @Nullable Failure by(String name, Command command) {
    var user = requireNonNull(policy().user(name));
    var permit = new Permit(policy().version(), user, policy().rightsOf(user));
    return apply(command.by(permit.authority(Permission.DEFAULT_GROUP, command)));
  }

  private static Command put(String key, long lease) {
    return Command.of(
        KeyCommands.PUT,
        Bytes.of(StoreHarness.putOf(key, "").setLease(lease).build().toByteArray()));
  }

  private void grantLease() {
    assertThat(by("ann", Command.of(LeaseCommands.GRANT, new Request.LeaseGrant(60, 5).encode())))
        .isNull();
  }

  private Command issue(String token, long expires, long now) {
    var issue =
        new Token.Issue(
            new Token(Bytes.utf8(token), "ann", expires),
            requireNonNull(policy().user("ann")).passwordVersion(),
            now);
    return Command.of(UserCommands.ISSUE_TOKEN, Token.Issue.CODEC.encode(issue));
  }

  private boolean has(String token) {
    return policy().tokens().find(Bytes.utf8(token)) != null;
  }

  private long fill() {
    apply(issue("token", 100, 0));
    grantLease();
    assertThat(by("ann", Command.of(SessionCommands.OPEN, AuthRecords.number(5)))).isNull();
    apply(
        Command.of(
            UserCommands.RAISE_MIN_VERSION,
            MinPolicyVersion.CODEC.encode(new MinPolicyVersion(99, true))));
    return store.store.digest();
  }

  @Test
  void imageHasEverything() throws MalformedException {
    long digest = fill();
    var other = new StoreHarness();
    other.install(store.image(10), "2");
    assertThat(other.store.digest()).isEqualTo(digest);
    assertThat(other.store.policy().isEnabled()).isTrue();
    assertThat(other.store.authorizer().minVersion()).isEqualTo(99);
  }

  @Test
  void restartFindsEverything() {
    long digest = fill();
    store.store.makeDurable(() -> {});
    store.settle();
    store.crash("1");
    assertThat(store.store.digest()).isEqualTo(digest);
    assertThat(has("token")).isTrue();
  }

  /// Replicas flush at different moments, so a permission check must not depend on whether the keys
  /// of a lease are flushed.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void keysOfALeaseCountWhereverTheyAre(int flushes) {
    grantLease();
    assertThat(by("root", put("zebra", 5))).isNull();
    if ((flushes & 1) != 0) {
      flush();
    }
    assertThat(by("ann", put("ann/key", 5))).isEqualTo(Failure.PERMISSION_DENIED);
    assertThat(by("root", put("zebra", 0))).isNull();
    if ((flushes & 2) != 0) {
      flush();
    }
    assertThat(by("ann", put("ann/key", 5))).isNull();
  }

  private void flush() {
    store.store.flush();
    store.settle();
  }

  @Test
  void tokensAreBounded() {
    apply(issue("expired", 10, 0));
    store.entry(
        IntStream.rangeClosed(0, Tokens.MAX_PER_USER)
            .mapToObj(i -> issue("t" + i, 100 + i, 50).encode())
            .toList());
    assertThat(Stream.of("expired", "t0", "t1", "t" + Tokens.MAX_PER_USER).filter(this::has))
        .containsExactly("t1", "t" + Tokens.MAX_PER_USER);
  }

  @Test
  void loginWithAReplacedPasswordGetsNoToken() {
    var late = issue("late", 100, 0);
    change(new PolicyChange.ChangePassword("ann", "new"));
    assertThat(apply(late)).isEqualTo(Failure.AUTH_FAILED);
  }

  @Test
  void formerAdministratorChangesNothing() {
    change(new PolicyChange.GrantRole("ann", "root"));
    var earlier =
        new Authority(
            policy().version(), requireNonNull(policy().user("ann")).id(), true, List.of());
    change(new PolicyChange.AddRole("other"));
    assertThat(apply(new PolicyChange.AddRole("first").command().by(earlier))).isNull();
    change(new PolicyChange.RevokeRole("ann", "root"));
    assertThat(apply(new PolicyChange.AddRole("second").command().by(earlier)))
        .isEqualTo(Failure.POLICY_CHANGED);
  }

  @Test
  void onlyTheSuccessorOfADeletedUserRefusesEarlierTokens() throws MalformedException {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.REVOCATIONS.number()));
    change(new PolicyChange.DeleteUser("ann"));
    assertThat(policy().former().mayBeJustDeleted("ann")).isTrue();
    change(new PolicyChange.AddUser("ann", null, 5_000));
    assertThat(policy().former().mayBeJustDeleted("ann")).isFalse();
    change(new PolicyChange.AddUser("bob", null, 5_000));
    assertThat(change(new PolicyChange.AddUser("ann", null, 9_000))).isEqualTo(Failure.USER_EXISTS);
    apply(
        Command.ofNode(
            UserCommands.ADD_REVOCATIONS, RevokedCertificates.CODEC.encode(List.of("line"))));

    var copy = new StoreHarness();
    copy.install(store.image(1 << 16), "copy");
    assertThat(copy.store.policy().former().mayBeJustDeleted("ann")).isTrue();
    for (var each : List.of(policy(), copy.store.policy())) {
      assertThat(each.former().predates(4_000, "ann")).isTrue();
      assertThat(each.former().predates(5_000, "ann")).isFalse();
      assertThat(each.former().predates(Long.MIN_VALUE, "bob")).isFalse();
      assertThat(each.revoked().all()).containsExactly("line");
    }
  }

  @Test
  void deletionBelowItsFeatureLevelLeavesNoRecord() {
    change(new PolicyChange.DeleteUser("ann"));
    assertThat(policy().former().mayBeJustDeleted("ann")).isFalse();
  }

  @Test
  void policyIsBounded() {
    var name = "x".repeat(Policy.MAX_RECORD_BYTES / 2);
    assertThat(change(new PolicyChange.AddRole(name + name))).isEqualTo(Failure.POLICY_TOO_LARGE);
    var failures =
        IntStream.range(0, 33).mapToObj(i -> change(new PolicyChange.AddRole(i + name))).toList();
    assertThat(failures).startsWith((Failure) null).endsWith(Failure.POLICY_TOO_LARGE);
    change(new PolicyChange.DeleteRole(0 + name));
    assertThat(change(new PolicyChange.AddRole(name))).isNull();
  }

  private @Nullable Failure logOut(int number, long expiresMillis, long nowMillis) {
    var token = new Token(Bytes.utf8("hash" + number), "ann", expiresMillis);
    return apply(
        Command.of(
                UserCommands.LOG_OUT, Token.Logout.CODEC.encode(new Token.Logout(token, nowMillis)))
            .by(Authority.NODE));
  }

  @Test
  void onlyItsExpiryForgetsALogout() {
    for (int number = 0; number < Tokens.MAX_PER_USER; number++) {
      assertThat(logOut(number, 1_000, 0)).isNull();
    }
    change(new PolicyChange.ChangePassword("ann", "another"));
    assertThat(logOut(-1, 2_000, 999)).isEqualTo(Failure.TOO_MANY_LOGOUTS);
    assertThat(policy().loggedOut().find(Bytes.utf8("hash0"))).isNotNull();

    assertThat(logOut(-1, 2_000, 1_000)).isNull();
    assertThat(policy().loggedOut().find(Bytes.utf8("hash0"))).isNull();
  }
}
