package io.quorate.store.cluster.users;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineView;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A set of tokens of all users. It holds either the valid random tokens, or the tokens that were
/// logged out.
public final class Tokens {
  /// The maximum number of tokens of a user who belongs to no tenant, and of all users of one
  /// [Tenant] together.
  static final int MAX_PER_USER = 10_000;

  /// The maximum number of expired tokens that one login or logout deletes.
  private static final int MAX_PURGED = 100;

  private static final Comparator<Token> BY_EXPIRY =
      Comparator.comparingLong(Token::expiresMillis).thenComparing(Token::hash);

  private final AuthRecords.Writer records;
  private final int kind;
  private final Map<Bytes, Token> byHash = new TreeMap<>();
  private final TreeSet<Token> byExpiry = new TreeSet<>(BY_EXPIRY);
  private final Map<String, TreeSet<Token>> byUser = new TreeMap<>();
  private long additions;

  /// Loads a set of tokens from the engine.
  ///
  /// @param kind the kind of [AuthRecords] in which these tokens are stored
  Tokens(EngineView stored, AuthRecords.Writer records, int kind) {
    this.kind = kind;
    this.records = records;
    AuthRecords.read(stored, kind, (_, value) -> index(Token.CODEC.read(value)));
  }

  /// The token with a hash, even if it has expired; null if there is none.
  public @Nullable Token find(Bytes hash) {
    return byHash.get(hash);
  }

  /// Returns a counter that rises with each token that is added.
  public long additions() {
    return additions;
  }

  /// Adds a token. If the users who share a limit have reached it, the one with the most tokens
  /// loses the token that expires first.
  ///
  /// @param sharing the users who share the limit
  void issue(Token token, long nowMillis, Collection<String> sharing) {
    if (!addIfRoom(token, nowMillis, sharing)) {
      remove(Collections.max(tokensOf(sharing), Comparator.comparingInt(Set::size)).first());
      put(token);
    }
  }

  /// Adds a token if the limit allows it. Deletes some expired tokens first.
  ///
  /// @return false if the users have reached their limit
  boolean addIfRoom(Token token, long nowMillis, Collection<String> sharing) {
    for (int i = 0;
        i < MAX_PURGED && !byExpiry.isEmpty() && byExpiry.first().expiresMillis() <= nowMillis;
        i++) {
      remove(byExpiry.first());
    }
    boolean hasRoom = tokensOf(sharing).stream().mapToInt(Set::size).sum() < MAX_PER_USER;
    if (hasRoom) {
      put(token);
    }
    return hasRoom;
  }

  private List<? extends NavigableSet<Token>> tokensOf(Collection<String> users) {
    return users.stream().filter(byUser::containsKey).map(byUser::get).toList();
  }

  /// Extends the expiry of a token. Does nothing if the token has ended meanwhile.
  public void extend(Token later) {
    var present = byHash.get(later.hash());
    if (present != null && present.expiresMillis() < later.expiresMillis()) {
      put(new Token(present.hash(), present.user(), later.expiresMillis()));
    }
  }

  void endAllOf(String user) {
    var own = byUser.get(user);
    if (own != null) {
      List.copyOf(own).forEach(this::remove);
    }
  }

  void endAll() {
    List.copyOf(byExpiry).forEach(this::remove);
  }

  private void put(Token token) {
    var before = byHash.get(token.hash());
    if (before != null) {
      remove(before);
    }
    index(token);
    additions++;
    records.put(AuthRecords.key(kind, token.hash()), Token.CODEC.encode(token));
  }

  private void index(Token token) {
    byHash.put(token.hash(), token);
    byExpiry.add(token);
    byUser.computeIfAbsent(token.user(), _ -> new TreeSet<>(BY_EXPIRY)).add(token);
  }

  void remove(Token token) {
    byHash.remove(token.hash());
    byExpiry.remove(token);
    var own = requireNonNull(byUser.get(token.user()));
    own.remove(token);
    if (own.isEmpty()) {
      byUser.remove(token.user());
    }
    records.put(AuthRecords.key(kind, token.hash()), null);
  }

  void write(WireWriter out) {
    byExpiry.forEach(token -> Token.CODEC.write(token, out));
  }
}
