package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;

/// The stored record of a login. It has only a hash of the token, so the data of a cluster do not
/// reveal the token itself.
///
/// @param hash the token's SHA-256
/// @param expiresMillis by the wall clock of the node that issued or last extended it
public record Token(Bytes hash, String user, long expiresMillis) {
  public static final Codec<Token> CODEC =
      Codec.of(
          (token, out) -> {
            out.bytes(token.hash);
            out.string(token.user);
            out.varint(token.expiresMillis);
          },
          in -> new Token(in.bytes().compact(), in.string(), in.varint()));

  /// The request of [UserCommands#LOG_OUT].
  ///
  /// @param nowMillis earlier logouts are forgotten if their tokens have expired by this time
  public record Logout(Token token, long nowMillis) {
    public static final Codec<Logout> CODEC =
        Codec.of(
            (logout, out) -> {
              Token.CODEC.write(logout.token, out);
              out.varint(logout.nowMillis);
            },
            in -> new Logout(Token.CODEC.read(in), in.varint()));
  }

  /// The request of [UserCommands#ISSUE_TOKEN].
  ///
  /// @param passwordVersion the version of the password which the node has checked
  /// @param nowMillis tokens that have expired by this time are deleted
  public record Issue(Token token, long passwordVersion, long nowMillis) {
    public static final Codec<Issue> CODEC =
        Codec.of(
            (issue, out) -> {
              Token.CODEC.write(issue.token, out);
              out.varint(issue.passwordVersion);
              out.varint(issue.nowMillis);
            },
            in -> new Issue(Token.CODEC.read(in), in.count(), in.varint()));
  }
}
