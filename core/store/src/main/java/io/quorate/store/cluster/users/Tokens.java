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
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tokens of all users.
public final class Tokens {
  /// The limit for a user without a home, and for all users of a home together.
  static final int MAX_PER_USER = 10_000;

  /// Expired tokens that one login deletes.
  private static final int MAX_PURGED = 100;

  private static final Comparator<Token> BY_EXPIRY =
      Comparator.comparingLong(Token::expiresMillis).thenComparing(Token::hash);

  private final AuthRecords.Writer records;
  private final Map<Bytes, Token> byHash = new TreeMap<>();
  private final TreeSet<Token> byExpiry = new TreeSet<>(BY_EXPIRY);
  private final Map<String, TreeSet<Token>> byUser = new TreeMap<>();

  Tokens(EngineView stored, AuthRecords.Writer records) {
    this.records = records;
    AuthRecords.read(stored, AuthRecords.TOKEN, (_, value) -> index(Token.CODEC.read(value)));
  }

  /// The token with a hash, even if it has expired; null if there is none.
  public @Nullable Token find(Bytes hash) {
    return byHash.get(hash);
  }

  /// At the limit, the user with the most tokens loses the one that expires first.
  ///
  /// @param sharing the users who share the limit
  void issue(Token token, long nowMillis, Collection<String> sharing) {
    for (int i = 0;
        i < MAX_PURGED && !byExpiry.isEmpty() && byExpiry.first().expiresMillis() <= nowMillis;
        i++) {
      remove(byExpiry.first());
    }
    var held = sharing.stream().filter(byUser::containsKey).map(byUser::get).toList();
    if (held.stream().mapToInt(TreeSet::size).sum() >= MAX_PER_USER) {
      remove(Collections.max(held, Comparator.comparingInt(TreeSet::size)).first());
    }
    put(token);
  }

  /// Does nothing if the token has ended meanwhile.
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
    records.put(AuthRecords.key(AuthRecords.TOKEN, token.hash()), Token.CODEC.encode(token));
  }

  private void index(Token token) {
    byHash.put(token.hash(), token);
    byExpiry.add(token);
    byUser.computeIfAbsent(token.user(), _ -> new TreeSet<>(BY_EXPIRY)).add(token);
  }

  private void remove(Token token) {
    byHash.remove(token.hash());
    byExpiry.remove(token);
    var own = requireNonNull(byUser.get(token.user()));
    own.remove(token);
    if (own.isEmpty()) {
      byUser.remove(token.user());
    }
    records.put(AuthRecords.key(AuthRecords.TOKEN, token.hash()), null);
  }

  void write(WireWriter out) {
    byExpiry.forEach(token -> Token.CODEC.write(token, out));
  }
}
