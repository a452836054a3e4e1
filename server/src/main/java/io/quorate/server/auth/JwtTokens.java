package io.quorate.server.auth;

import static java.util.Objects.requireNonNull;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.base.Bytes;
import io.quorate.server.config.GoDuration;
import io.quorate.server.config.UsageException;
import io.quorate.services.auth.AuthPorts;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// JSON Web Tokens with etcd's claims: `username`, `revision` and `exp` (etcd-A4).
///
/// If an issuer and an audience are set, each token must have them, and may then lack `revision`.
/// Without them, any token that a shared key has signed for another purpose would be accepted as a
/// login.
final class JwtTokens implements AuthPorts.SignedTokens {
  private static final List<String> METHODS =
      List.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256",
          "HS384", "HS512", "EdDSA");
  private static final List<String> OPTIONS =
      List.of("sign-method", "priv-key", "pub-key", "ttl", "issuer", "audience", "user-claim");
  private static final Duration DEFAULT_TTL = Duration.ofMinutes(5);

  /// The maximum number of tokens whose verification result is cached. The cache exists because a
  /// verification takes up to half a millisecond.
  private static final int MAX_VERIFIED = 4_096;

  /// How far the clock of a token's issuer may be ahead of this node's clock.
  private static final long EARLY_MILLIS = 60_000;

  /// How far the clock of another service may be behind this node's clock. It is less than
  /// [#EARLY_MILLIS], because it prolongs each token.
  private static final long LATE_MILLIS = 10_000;

  private record Verified(AuthPorts.Claims claims, long fromMillis) {}

  private final JWSAlgorithm method;
  private final JwtKeyFiles files;
  private final Duration ttl;
  private final String userClaim;

  // The issuer and the audience are either both set or both null.
  private final @Nullable String issuer;
  private final @Nullable String audience;

  /// The tokens that have been verified, least recently used first. Only the node loop uses this
  /// map.
  private final LinkedHashMap<String, Verified> verified = new LinkedHashMap<>(16, 0.75f, true);

  /// The keys that have verified the tokens in [#verified].
  private @Nullable JwtKeys cachedFor;

  /// Sets up signed tokens from the options of `--auth-token`.
  ///
  /// @param options the options of `--auth-token`, by name
  /// @throws UsageException if the options or their key files are not valid
  JwtTokens(Map<String, String> options) {
    for (var name : options.keySet()) {
      if (!OPTIONS.contains(name)) {
        throw new UsageException(
            "--auth-token has no option \"%s\": use %s"
                .formatted(name, String.join(", ", OPTIONS)));
      }
    }
    var names = List.of(options.getOrDefault("sign-method", "").split("\\+", -1));
    if (!METHODS.containsAll(names)) {
      throw new UsageException(
          "--auth-token needs sign-method=M, where M is one of " + String.join(", ", METHODS));
    } else if (names.size() > 1 && names.stream().anyMatch(name -> name.startsWith("HS"))) {
      throw new UsageException(
          "--auth-token: a method with a secret (HS) cannot be combined with others");
    } else if (!options.containsKey("priv-key") && !options.containsKey("pub-key")) {
      throw new UsageException(
          "--auth-token needs a key: add priv-key=FILE, or pub-key=FILE to verify only");
    }
    issuer = options.get("issuer");
    audience = options.get("audience");
    userClaim = options.getOrDefault("user-claim", "username");

    if ((issuer == null) != (audience == null) || "".equals(issuer) || "".equals(audience)) {
      throw new UsageException("--auth-token needs both issuer=NAME and audience=NAME, or neither");
    }
    var methods = names.stream().map(JWSAlgorithm::parse).toList();
    method = methods.getFirst();
    ttl = ttl(options.get("ttl"));
    files = new JwtKeyFiles(methods, file(options.get("priv-key")), file(options.get("pub-key")));
  }

  JwtKeyFiles keyFiles() {
    return files;
  }

  private static @Nullable Path file(@Nullable String name) {
    return name == null ? null : Path.of(name);
  }

  private static Duration ttl(@Nullable String text) {
    try {
      var ttl = text == null ? DEFAULT_TTL : GoDuration.parse(text);
      if (ttl.toSeconds() > 0) {
        return ttl;
      }
    } catch (IllegalArgumentException e) {
      // The malformed `ttl` is reported by the exception below.
    }
    throw new UsageException(
        "--auth-token: ttl must be a time of at least 1s, such as 10m, not \"%s\"".formatted(text));
  }

  @Override
  public boolean hasKey(Bytes key) {
    return files.keys().accepts(key);
  }

  @Override
  public boolean canSign() {
    return files.keys().signer() != null;
  }

  @Override
  public String sign(String user, long revision, long nowMillis) {
    try {
      return signed(user, revision, nowMillis);
    } catch (JOSEException e) {
      throw new IllegalStateException("the key for tokens has stopped working", e);
    }
  }

  private String signed(String user, long revision, long nowMillis) throws JOSEException {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(issuer)
            .audience(audience)
            .jwtID(
                // The random id makes each token unique, so that a logout ends no other login from
                // the same second.
                UUID.randomUUID().toString())
            .claim(userClaim, user)
            .claim("revision", revision)
            .claim("exp", nowMillis / 1_000 + ttl.toSeconds());
    var token =
        new SignedJWT(
            new JWSHeader.Builder(method).type(JOSEObjectType.JWT).build(), claims.build());
    token.sign(requireNonNull(files.keys().signer()));
    return token.serialize();
  }

  @Override
  public AuthPorts.@Nullable Claims verify(String token, long nowMillis) {
    var keys = files.keys();
    if (!keys.equals(cachedFor)) {
      cachedFor = keys;
      verified.clear();
    }
    var known = verified.computeIfAbsent(token, _ -> check(token, keys));
    if (verified.size() > MAX_VERIFIED) {
      verified.pollFirstEntry();
    }
    return known == null
            || nowMillis < known.fromMillis
            || nowMillis >= known.claims.expiresMillis()
        ? null
        : known.claims;
  }

  /// Checks a token's signature and claims, but does not compare its times with the clock. As in
  /// etcd, a token without `exp` never expires, unless an issuer is set.
  private @Nullable Verified check(String text, JwtKeys keys) {
    try {
      var token = SignedJWT.parse(text);
      var key = keys.signerOf(token);
      if (key == null) {
        return null;
      }
      var claims = token.getJWTClaimsSet();
      var user = claims.getStringClaim(userClaim);
      var revision = claims.getLongClaim("revision");
      var from = claims.getNotBeforeTime();
      var until = claims.getExpirationTime();
      boolean isForCluster =
          issuer == null
              ? revision != null
              : issuer.equals(claims.getIssuer())
                  && claims.getAudience().contains(audience)
                  && until != null;

      if (user == null || !isForCluster) {
        return null;
      }
      var issued = claims.getIssueTime() == null ? from : claims.getIssueTime();
      boolean isExternal = revision == null || !canSign();
      return new Verified(
          new AuthPorts.Claims(
              user,
              revision == null ? Long.MAX_VALUE : revision,
              Bytes.of(SnapshotFormat.digest().digest(token.getSigningInput())),
              key.id(),
              issued == null ? Long.MIN_VALUE : issued.toInstant().toEpochMilli(),
              until == null
                  ? Long.MAX_VALUE
                  : until.toInstant().toEpochMilli() + (isExternal ? LATE_MILLIS : 0),
              isExternal),
          from == null ? Long.MIN_VALUE : from.toInstant().toEpochMilli() - EARLY_MILLIS);
    } catch (ParseException | JOSEException | RuntimeException e) {
      return null; // A client's token must not stop the node, whatever the JWT library throws.
    }
  }
}
