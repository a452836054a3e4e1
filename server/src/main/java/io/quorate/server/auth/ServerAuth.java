package io.quorate.server.auth;

import io.quorate.replica.ports.Worker;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.services.auth.AuthPorts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The [AuthPorts] of a server, configured by its flags.
public final class ServerAuth {
  private static final Duration RELOAD_INTERVAL = Duration.ofMillis(500);

  private final ServerConfig.Auth config;
  private final @Nullable JwtTokens signedTokens;
  private final @Nullable AuditLog audit;
  private volatile @Nullable Thread reloader;

  /// Reads the keys for tokens, and creates the audit log. Nothing runs yet.
  ///
  /// @throws UsageException if a flag or one of its files is not valid
  public ServerAuth(ServerConfig.Auth config) {
    this.config = config;
    this.signedTokens = signedTokens(config.token());
    this.audit = config.auditLog().map(AuditLog::new).orElse(null);
  }

  /// Parses `--auth-token`. Returns the JWT implementation, or null for simple tokens.
  ///
  /// @param flag `simple`, or `jwt` with options such as `,ttl=10m`
  private static @Nullable JwtTokens signedTokens(String flag) {
    var parts = List.of(flag.split(",", -1));
    var type = parts.getFirst().strip();
    if (type.equals("simple") || type.isEmpty()) {
      return null;
    } else if (!type.equals("jwt")) {
      throw new UsageException(
          "--auth-token must begin with simple or jwt, not \"%s\"".formatted(type));
    }
    var options = new TreeMap<String, String>();
    for (var part : parts.subList(1, parts.size())) {
      var pair = part.split("=", 2);
      if (!part.isBlank()
          && (pair.length < 2 || options.put(pair[0].strip(), pair[1].strip()) != null)) {
        throw new UsageException(
            "--auth-token: write each option once, as NAME=VALUE: \"%s\"".formatted(part));
      }
    }
    return new JwtTokens(options);
  }

  /// Starts the audit log, and the reloading of the keys for tokens. Call it once.
  ///
  /// @param worker hashes passwords
  public AuthPorts start(Worker worker, AuthPorts.@Nullable Revocations revocations) {
    var tokens = signedTokens;
    if (tokens != null) {
      reloader =
          Thread.ofPlatform().daemon().name("quorate-token-keys").start(() -> reload(tokens));
    }
    if (audit != null) {
      audit.start();
    }
    return new AuthPorts(
        worker,
        new BcryptPasswords(config.bcryptCost()),
        signedTokens,
        config.tokenTtl().toMillis(),
        audit == null ? null : new AuthPorts.Audit(audit, config.auditsReads()),
        revocations);
  }

  private static void reload(JwtTokens tokens) {
    try {
      while (true) {
        Thread.sleep(RELOAD_INTERVAL);
        tokens.keyFiles().reload();
      }
    } catch (InterruptedException e) {
      // The node is stopping.
    }
  }

  /// What is wrong with the present files of the keys for tokens.
  public Optional<String> warning() {
    return Optional.ofNullable(signedTokens).flatMap(tokens -> tokens.keyFiles().warning());
  }

  /// Writes the rest of the audit log.
  public void close() throws InterruptedException {
    if (reloader != null) {
      reloader.interrupt();
    }
    if (audit != null) {
      audit.close();
    }
  }
}
