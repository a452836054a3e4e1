package io.quorate.spring;

import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationUnit;

/**
 * The properties {@code quorate.*}. Spring's processor reads these comments for IDEs.
 *
 * @param enabled Whether to create a client and its adapters.
 * @param endpoints Addresses of nodes, such as 127.0.0.1:2379. Required.
 * @param group Group whose data the client uses.
 * @param namespace Prefix of all keys, locks and elections.
 * @param timeout Longest time that a call waits for an answer.
 * @param retryFor How long calls are repeated while no node is available.
 * @param writingOnce Whether to repeat a write whose answer is lost. It takes effect once.
 * @param followingMembers Whether to update the endpoints when the members change.
 * @param user User to log in as.
 * @param password Password of the user.
 * @param tokenFile File with the token to send in place of a login. Another program renews it.
 * @param tls Files for TLS.
 * @param lease Time after which others get the locks and leaderships of a lost instance.
 * @param leaderRoles Roles for which this instance stands for election.
 */
@ConfigurationProperties(prefix = "quorate", ignoreUnknownFields = false)
public record QuorateProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> endpoints,
    @DefaultValue("default") String group,
    @DefaultValue("") String namespace,
    @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS) Duration timeout,
    @DefaultValue("0s") @DurationUnit(ChronoUnit.SECONDS) Duration retryFor,
    @DefaultValue("true") boolean writingOnce,
    boolean followingMembers,
    @DefaultValue("") String user,
    @DefaultValue("") String password,
    @DefaultValue("") String tokenFile,
    @DefaultValue Tls tls,
    @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS) Duration lease,
    @DefaultValue List<String> leaderRoles) {

  /**
   * The properties {@code quorate.tls.*}.
   *
   * @param caCertificate PEM file with the CAs of the nodes. By default, those of the JDK.
   * @param certificate PEM file with the certificate that the client shows.
   * @param key PEM file with the key of that certificate.
   * @param insecureSkipVerify Whether to accept any certificate of a node.
   */
  public record Tls(
      @DefaultValue("") String caCertificate,
      @DefaultValue("") String certificate,
      @DefaultValue("") String key,
      boolean insecureSkipVerify) {

    private void applyTo(ClientBuilder builder) {
      if (!caCertificate.isEmpty()) {
        builder.caCertificate(file("tls.ca-certificate", caCertificate));
      }
      if (!certificate.isEmpty() || !key.isEmpty()) {
        builder.clientCertificate(file("tls.certificate", certificate), file("tls.key", key));
      }
      if (insecureSkipVerify) {
        builder.insecureSkipTlsVerify();
      }
    }

    private static Path file(String property, String path) {
      if (path.isEmpty()) {
        throw invalid(property, null, "Set both quorate.tls.certificate and quorate.tls.key.");
      } else if (path.startsWith("classpath:") || path.startsWith("file:")) {
        throw invalid(property, path, "Give the path of a file, without classpath: or file:.");
      }
      return Path.of(path);
    }
  }

  public QuorateProperties {
    if (lease.toSeconds() < 1 || lease.toNanosPart() != 0) {
      throw invalid("lease", lease, "The lease must be whole seconds, such as 30s.");
    }
    // Surrounding white space or an unresolved placeholder is refused, because an instance with
    // such a typo in its namespace would share no locks with the other instances.
    if (!namespace.equals(namespace.strip()) || namespace.contains("${")) {
      throw invalid(
          "namespace",
          namespace,
          "Remove the spaces around it, and define each placeholder in it.");
    }
    group = group.isBlank() ? "default" : group.strip();
    endpoints = withoutBlanks(endpoints);
    leaderRoles = withoutBlanks(leaderRoles);
  }

  private static List<String> withoutBlanks(List<String> texts) {
    return texts.stream().map(String::strip).filter(text -> !text.isEmpty()).toList();
  }

  /// Returns a client builder that is configured from these properties, for a client that needs
  /// further settings.
  public ClientBuilder clientBuilder() {
    if (endpoints.isEmpty()) {
      throw invalid(
          "endpoints",
          null,
          "Set it to the addresses of the nodes, such as 127.0.0.1:2379. To start without Quorate,"
              + " set quorate.enabled=false.");
    }
    var builder =
        QuorateClient.builder()
            .endpoints(endpoints)
            .group(group)
            .namespace(namespace)
            .timeout(timeout)
            .retryFor(retryFor);
    if (!user.isEmpty()) {
      builder.user(user, password);
    } else if (!password.isEmpty()) {
      throw invalid("user", null, "quorate.password is set, so set the name of its user, too.");
    }
    if (!tokenFile.isEmpty()) {
      if (!user.isEmpty()) {
        throw invalid("token-file", tokenFile, "Set either quorate.user or quorate.token-file.");
      }
      builder.tokenFile(Tls.file("token-file", tokenFile));
    }
    if (!writingOnce) {
      builder.writingPlainly();
    }
    if (followingMembers) {
      builder.followingMembers();
    }
    tls.applyTo(builder);
    return builder;
  }

  /// Creates the exception for an invalid property. Spring Boot reports this type of exception with
  /// the origin of the property, and without a stack trace.
  private static RuntimeException invalid(String property, @Nullable Object value, String reason) {
    return new InvalidConfigurationPropertyValueException("quorate." + property, value, reason);
  }

  /// Describes these properties, without the password.
  @Override
  public String toString() {
    return "QuorateProperties[endpoints=%s, group=%s, user=%s]".formatted(endpoints, group, user);
  }
}
