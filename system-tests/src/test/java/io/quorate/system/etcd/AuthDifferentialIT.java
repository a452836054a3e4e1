package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.errors.Failure;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Homes;
import io.quorate.system.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Like [DifferentialIT], while users, roles and permissions change. Each request comes from one of
/// the users, from nobody, or with a false token. Users keep their tokens until these are refused.
///
/// The version of the policy is not compared, because Quorate's also rises with `auth enable`.
/// `docs/guides/clients.md` lists the other differences, which are not requested.
@Tag(Suite.SAFETY)
class AuthDifferentialIT {
  private static final int REQUESTS = Integer.getInteger("differential.requests", 3_000);
  private static final String QUICK_HASHES = "--bcrypt-cost=4";

  private final long seed = Long.getLong("differential.seed", 1);
  private final Random random = new Random(seed);
  private final DrawnCalls calls = new DrawnCalls(random, true);
  private final DrawnAuthCalls authCalls = new DrawnAuthCalls(random);

  /// The answers to the users other than root, while they had a token.
  private final List<String> answersToUsers = new ArrayList<>();

  private boolean isTenant;

  @Test
  void rightsMatchEtcds() throws Exception {
    EtcdTools.requireCurrent(); // earlier versions have other rules
    try (var etcd = new Etcd("differential-auth-etcd", QUICK_HASHES);
        var cluster =
            Cluster.of(1, "differential-auth", QUICK_HASHES, Suite.CLIENT_LOOPS).startAll();
        var theirs = new Contestant(etcd.endpoint());
        var ours = new Contestant(cluster.endpoint(1))) {
      compare(theirs, ours);
    }
  }

  /// The tenant has no owner any more, so that both sides have the same users.
  @Test
  void rightsInATenantMatchEtcds() throws Exception {
    EtcdTools.requireCurrent();
    isTenant = true;
    try (var etcd = new Etcd("differential-tenant-etcd", QUICK_HASHES);
        var cluster =
            Cluster.of(1, "differential-tenant", QUICK_HASHES, Suite.CLIENT_LOOPS).startAll();
        var theirs = new Contestant(etcd.endpoint());
        var ours = new Contestant(cluster.endpoint(1))) {
      // The cluster has users with the same names as the tenant.
      Homes.create(cluster, "ann", "bob", "owner");
      ours.actAs("owner", Homes.PASSWORD);
      var root = DrawnAuthCalls.ROOT;
      for (var side : List.of(theirs, ours)) {
        for (var request :
            List.of(
                AuthUserAddRequest.newBuilder().setName(root).setPassword("one").build(),
                AuthUserGrantRoleRequest.newBuilder().setUser(root).setRole(root).build(),
                AuthEnableRequest.getDefaultInstance())) {
          side.ask(request, Contestant.NOBODY, false);
        }
      }
      try (var ofCluster = Homes.connect(cluster, root)) {
        ofCluster.auth().deleteUser("owner");
      }
      ours.enter("home-owner");

      compare(theirs, ours);
    }
  }

  private void compare(Contestant theirs, Contestant ours) throws Exception {
    for (int number = 1; number <= REQUESTS; number++) {
      ask(number, theirs, ours);
    }
    assertThat(answersToUsers)
        .anyMatch(answer -> answer.contains("kvs {"))
        .anyMatch(answer -> answer.startsWith("PERMISSION_DENIED"))
        .anyMatch(answer -> answer.startsWith("UNAUTHENTICATED"));
  }

  private String caller(boolean changesRights) {
    if (random.nextInt(20) == 0) {
      return random.nextBoolean() ? Contestant.NOBODY : Contestant.FORGER;
    }
    return changesRights && random.nextInt(5) > 0
        ? DrawnAuthCalls.ROOT
        : DrawnAuthCalls.USERS.get(random.nextInt(DrawnAuthCalls.USERS.size()));
  }

  private void ask(int number, Contestant theirs, Contestant ours) throws Exception {
    boolean changesRights = random.nextInt(3) == 0;
    var caller = caller(changesRights);
    boolean isUser = DrawnAuthCalls.USERS.contains(caller);
    if (isUser && !theirs.hasToken(caller)) {
      var login = authCalls.login(caller);
      // Quorate delays wrong passwords by up to a second, so it gets only a sample of them.
      if (number % 25 == 0
          || !theirs.ask(login, Contestant.NOBODY, false).contains(Failure.AUTH_FAILED.text())) {
        askSame(number, login, caller, theirs, ours);
      }
    }
    boolean hasToken = theirs.hasToken(caller);
    var request = changesRights ? authCalls.next() : calls.next();
    if ((!changesRights && isKnownToDiffer(request)) || (isTenant && differsInATenant(request))) {
      return;
    }
    var answer = askSame(number, request, caller, theirs, ours);
    calls.onAnswer(request, answer);
    if (isUser && hasToken && !caller.equals(DrawnAuthCalls.ROOT)) {
      answersToUsers.add(answer);
    }
  }

  /// A tenant cannot turn authentication off. It may remove its `root`, because it has an owner.
  private static boolean differsInATenant(Message request) {
    var root = DrawnAuthCalls.ROOT;
    return switch (request) {
      case AuthDisableRequest _ -> true;
      case AuthUserDeleteRequest delete -> delete.getName().equals(root);
      case AuthRoleDeleteRequest delete -> delete.getRole().equals(root);
      case AuthUserRevokeRoleRequest revoke ->
          revoke.getName().equals(root) && revoke.getRole().equals(root);
      default -> false;
    };
  }

  /// Requests that can have no effect, and for which the servers check rights differently.
  private static boolean isKnownToDiffer(Message request) {
    return switch (request) {
      case ProclaimRequest proclaim -> proclaim.getLeader().getKey().isEmpty();
      case ResignRequest resign -> resign.getLeader().getKey().isEmpty();
      case TxnRequest txn when !txn.toString().contains("key:") -> true;
      default -> hasInvertedRange(request);
    };
  }

  private static boolean hasInvertedRange(Object part) {
    if (part instanceof List<?> parts) {
      return parts.stream().anyMatch(AuthDifferentialIT::hasInvertedRange);
    }
    if (!(part instanceof Message message)) {
      return false;
    }
    var type = message.getDescriptorForType();
    var endField = type.findFieldByName("range_end");
    if (endField == null) {
      return hasInvertedRange(List.copyOf(message.getAllFields().values()));
    }
    var key = (ByteString) message.getField(type.findFieldByName("key"));
    var end = (ByteString) message.getField(endField);
    boolean isBounded = !end.isEmpty() && !end.equals(ByteString.copyFrom(new byte[1]));
    return isBounded && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0;
  }

  private String askSame(
      int number, Message request, String caller, Contestant theirs, Contestant ours)
      throws Exception {
    boolean asJson = number % 3 == 0;
    var sender =
        request instanceof AuthenticateRequest || request instanceof AuthStatusRequest
            ? Contestant.NOBODY
            : caller;
    var expected = theirs.ask(request, sender, asJson);
    var actual = ours.ask(request, sender, asJson);
    if (actual.contains(Failure.NO_PASSWORD_TO_CHANGE.text())) {
      assertThat(
              theirs.ask(
                  authCalls.login(((AuthUserChangePasswordRequest) request).getName()),
                  Contestant.NOBODY,
                  false))
          .as("etcd has ignored the new password")
          .containsAnyOf(Failure.USER_WITHOUT_PASSWORD.text(), Failure.AUTH_NOT_ENABLED.text());
      return expected;
    }
    if (isTenant && request.getDescriptorForType().getName().startsWith("Auth")) {
      // The group `default` answers these calls, with its own revision.
      expected = expected.replaceFirst("revision: \\d+", "");
      actual = actual.replaceFirst("revision: \\d+", "");
    }
    assertThat(actual)
        .as(
            "request %s of seed %s, from %s: %s %s",
            number, seed, sender, request.getDescriptorForType().getName(), request)
        .isEqualTo(expected);
    return expected;
  }
}
