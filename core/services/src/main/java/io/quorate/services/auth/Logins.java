package io.quorate.services.auth;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Credentials;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Token;
import io.quorate.store.cluster.users.Tokens;
import io.quorate.store.cluster.users.User;
import io.quorate.store.cluster.users.UserCommands;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Issues tokens, and finds the user of a token.
final class Logins {
  private static final int TOKEN_BYTES = 16;

  /// A valid token together with its user.
  ///
  /// @param isOld whether the token is a signed one from before the last change of the policy. It
  ///   is always false for a tenant's user, so that one tenant's changes cannot invalidate the
  ///   tokens of another
  /// @param claims null for a random token
  record Login(User user, Token token, boolean isOld, AuthPorts.@Nullable Claims claims) {}

  private final Node<Outcome> node;
  private final ServedGroup served;
  private final AuthPorts ports;
  private final MessageDigest sha256 = SnapshotFormat.digest();

  /// The hashes of the tokens whose lifetime this node is currently extending.
  private final Set<Bytes> extending = new TreeSet<>();

  private Tokens seenLogouts;
  private long seenAdditions;

  /// Creates the token registry on top of `served`, which is the group `default`.
  Logins(ServedGroup served, AuthPorts ports) {
    this.node = served.node();
    this.served = served;
    this.ports = ports;
    this.seenLogouts = served.store().policy().loggedOut();
  }

  private Policy policy() {
    return served.store().policy();
  }

  private Bytes hashOf(String token) {
    return Bytes.of(sha256.digest(token.getBytes(StandardCharsets.UTF_8)));
  }

  /// Stores a new random token for a user whose password was checked.
  ///
  /// @param call gets the failure if the token could not be stored
  void issue(User user, Callback<Outcome> call, Consumer<String> then) {
    var random = new byte[TOKEN_BYTES];
    node.random().nextBytes(random);
    var text = HexFormat.of().formatHex(random);
    long now = node.wallMillis();
    var token = new Token(hashOf(text), user.name(), now + ports.tokenTtlMillis());
    var request = Token.Issue.CODEC.encode(new Token.Issue(token, user.passwordVersion(), now));
    served.propose(
        Caller.NODE,
        Command.of(UserCommands.ISSUE_TOKEN, request),
        Callback.of(
            outcome -> {
              if (outcome instanceof Outcome.Done) {
                then.accept(text);
              } else {
                call.onResult(outcome);
              }
            },
            call::onFailure));
  }

  /// The user whom credentials name; null if this node knows none.
  @Nullable User userOf(Credentials credentials) {
    if (credentials.token() != null) {
      var login = find(credentials.token());
      return login == null ? null : login.user();
    }
    var name = credentials.certifiedName(policy());
    return name == null ? null : policy().user(name);
  }

  /// Returns the login of a token; null if this node knows none. Random tokens also work at a node
  /// that signs its own tokens, so that a cluster can switch to signed tokens node by node.
  @Nullable Login find(String token) {
    var signed = ports.signedTokens();
    return signed != null && token.indexOf('.') >= 0
        ? ofClaims(signed.verify(token, node.wallMillis()))
        : stored(token);
  }

  private @Nullable Login ofClaims(AuthPorts.@Nullable Claims claims) {
    var user = claims == null ? null : policy().user(claims.user());
    // A token from before the user's last change of password is refused. The comparison is `<=`
    // because the revision in a token is the policy's version plus one.
    if (claims == null || user == null || claims.revision() <= user.passwordVersion()) {
      return null;
    }
    if (claims.revision() == Long.MAX_VALUE
        && policy().former().predates(claims.issuedMillis(), user.name())) {
      return null;
    }
    var token = new Token(claims.hash(), user.name(), claims.expiresMillis());
    boolean isOld = !user.hasHome() && claims.revision() < policy().revision();
    return isLoggedOut(token) ? null : new Login(user, token, isOld, claims);
  }

  /// Whether the streams of a signed token must end, because its key was withdrawn, or because it
  /// is from another service and has expired. Expiry ends no stream of the cluster's own tokens,
  /// because etcd's clients would not resume it.
  boolean hasLapsed(Login login) {
    var claims = login.claims;
    return claims != null
        && ((claims.isExternal() && node.wallMillis() >= claims.expiresMillis())
            || !requireNonNull(ports.signedTokens()).hasKey(claims.key()));
  }

  /// Passes the value for [io.quorate.store.cluster.users.PolicyChange.AddUser#startMillis] to
  /// `then`. Tokens state their time in whole seconds. So the successor of a deleted user waits for
  /// the next second, which separates its tokens from those of its predecessor.
  static void whenUserMayStart(ServedGroup served, String name, LongConsumer then) {
    long now = served.node().wallMillis();
    long second = now - now % 1_000;
    if (!FeatureLevel.REVOCATIONS.isReachedAt(served.store().featureLevel())) {
      then.accept(0);
    } else if (served.store().policy().former().mayBeJustDeleted(name)) {
      served.node().after((second + 1_000 - now) * 1_000_000, () -> then.accept(second + 1_000));
    } else {
      then.accept(second);
    }
  }

  boolean isLoggedOut(Token token) {
    return policy().loggedOut().find(token.hash()) != null;
  }

  /// Sets the action that runs after this node has learned of a logout.
  void onLogout(Runnable action) {
    served
        .group()
        .onProgress(() -> {
          var present = policy().loggedOut();

          // The lists are compared as well as their counts of added logouts, because installing a
          // snapshot replaces the whole list, and the count alone could miss that.
          if (!present.equals(seenLogouts) || present.additions() != seenAdditions) {
            seenLogouts = present;
            seenAdditions = present.additions();
            node.after(0, action);
          }
        });
  }

  private @Nullable Login stored(String text) {
    var token = policy().tokens().find(hashOf(text));
    long left = token == null ? 0 : token.expiresMillis() - node.wallMillis();
    if (token == null || left <= 0) {
      return null;
    }
    if (left < ports.tokenTtlMillis() / 2) {
      extend(token);
    }
    return new Login(requireNonNull(policy().user(token.user())), token, false, null);
  }

  /// Extends the lifetime of a token in the background. The client's call does not wait for that.
  /// After a failure, the next use of the token tries again.
  private void extend(Token token) {
    if (extending.add(token.hash())) {
      var later = new Token(token.hash(), token.user(), node.wallMillis() + ports.tokenTtlMillis());
      served.propose(
          Caller.NODE,
          Command.of(UserCommands.EXTEND_TOKEN, Token.CODEC.encode(later)),
          Callback.of(_ -> extending.remove(token.hash()), _ -> extending.remove(token.hash())));
    }
  }
}
