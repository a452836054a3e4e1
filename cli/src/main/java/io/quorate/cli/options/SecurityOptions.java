package io.quorate.cli.options;

import io.quorate.cli.output.Terminal;
import io.quorate.client.ClientBuilder;
import io.quorate.client.shell.TlsSettings;
import io.quorate.client.shell.Tokens;
import io.quorate.server.config.FilePath;
import io.quorate.server.config.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for TLS and users, as etcdctl has them. An option takes precedence over its
/// environment variable.
public final class SecurityOptions {
  public static final String INSECURE = "--insecure-skip-tls-verify";
  static final String TOKEN_FILE = "QUORATE_TOKEN_FILE";

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description =
          "The CAs that sign the nodes' certificates (default: ETCDCTL_CACERT, else the JDK's).")
  @Nullable String authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "The client certificate (default: ETCDCTL_CERT).")
  @Nullable String certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its key (default: ETCDCTL_KEY).")
  @Nullable String key;

  @Option(
      names = INSECURE,
      description = "Accept any certificate of a node (default: ETCDCTL_INSECURE_SKIP_TLS_VERIFY).")
  @Nullable Boolean skipsVerification;

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "The user to log in as (default: ETCDCTL_USER).")
  @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description = "The user's password (default: ETCDCTL_PASSWORD, else a prompt).")
  @Nullable String password;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "A file with a token to send in place of a login. It is read again when the token expires"
              + " (default: "
              + TOKEN_FILE
              + ").")
  @Nullable String tokenFile;

  /// The password from the prompt. It is kept, because a command may connect twice but should ask
  /// only once.
  private @Nullable String typedPassword;

  private @Nullable Supplier<String> tokens;

  record User(String name, String password) {}

  /// Sets the TLS options and the user on a client's builder.
  ///
  /// @throws UsageException if the options are incomplete
  void applyTo(ClientBuilder client, Map<String, String> environment) {
    applyTlsTo(client, environment);
    var login = user(environment);
    if (login != null) {
      client.user(login.name, login.password);
    }
    var tokens = tokens(environment);
    if (tokens != null) {
      client.tokenSupplier(tokens);
    }
  }

  /// Returns the reader of the token file; null if the command has none, or `--user` overrides it.
  @Nullable Supplier<String> tokens(Map<String, String> environment) {
    var file = tokenFile(environment);
    if (file != null && tokens == null) {
      try {
        var first = Tokens.read(file);
        // A pipe, as in --token-file <(…), can be read only once.
        tokens = Files.isRegularFile(file) ? () -> Tokens.read(file) : () -> first;
      } catch (IllegalArgumentException e) {
        throw new UsageException("--token-file: " + e.getMessage());
      }
    }
    return tokens;
  }

  private @Nullable Path tokenFile(Map<String, String> environment) {
    if (tokenFile != null && user != null) {
      throw new UsageException("--token-file takes the place of --user: use only one of them");
    }
    return user != null
        ? null
        : file(tokenFile != null ? tokenFile : environment.getOrDefault(TOKEN_FILE, ""));
  }

  void applyTlsTo(ClientBuilder client, Map<String, String> environment) {
    var tls = tls(environment);
    if (tls.authorities() != null) {
      client.caCertificate(tls.authorities());
    }
    if (tls.certificate() != null && tls.key() != null) {
      client.clientCertificate(tls.certificate(), tls.key());
    }
    if (tls.skipsVerification()) {
      client.insecureSkipTlsVerify();
    }
  }

  TlsSettings tls(Map<String, String> environment) {
    var certificateFile = given(certificate, "CERT", environment);
    var keyFile = given(key, "KEY", environment);
    if (certificateFile.isEmpty() != keyFile.isEmpty()) {
      throw new UsageException("--cert and --key need each other: use both or none");
    }
    return new TlsSettings(
        file(given(authorities, "CACERT", environment)),
        file(certificateFile),
        file(keyFile),
        skipsVerification(environment));
  }

  private static @Nullable Path file(String name) {
    return name.isEmpty() ? null : FilePath.parse(name);
  }

  private static String given(
      @Nullable String option, String variable, Map<String, String> environment) {
    return option != null ? option : environment.getOrDefault("ETCDCTL_" + variable, "");
  }

  private boolean skipsVerification(Map<String, String> environment) {
    var option = skipsVerification == null ? null : skipsVerification.toString();
    var text = given(option, "INSECURE_SKIP_TLS_VERIFY", environment);
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0", "" -> false;
      default ->
          throw new UsageException(
              "ETCDCTL_INSECURE_SKIP_TLS_VERIFY must be true or false, not \"%s\"".formatted(text));
    };
  }

  /// Returns the user's name and password. If the password is given separately, a colon is part of
  /// the name. But the environment variable for the password does not override `--user
  /// NAME:PASSWORD`.
  ///
  /// @return null if no user is named
  @Nullable User user(Map<String, String> environment) {
    var name = tokenFile(environment) == null ? given(user, "USER", environment) : "";
    var secret = given(password, "PASSWORD", environment);
    if (name.isEmpty()) {
      if (password != null && !password.isEmpty()) {
        throw new UsageException("--password needs --user");
      }
      return null;
    }
    int colon = name.indexOf(':');
    if (colon >= 0 && (secret.isEmpty() || (user != null && password == null))) {
      return new User(name.substring(0, colon), name.substring(colon + 1));
    }
    return new User(name, secret.isEmpty() && password == null ? askForPassword(name) : secret);
  }

  private String askForPassword(String name) {
    if (typedPassword == null) {
      typedPassword =
          Terminal.password("Password of " + name)
              .orElseThrow(() ->
                  new UsageException(
                      "the password of %s is missing: set ETCDCTL_PASSWORD, or use --password"
                          .formatted(name)));
    }
    return typedPassword;
  }
}
