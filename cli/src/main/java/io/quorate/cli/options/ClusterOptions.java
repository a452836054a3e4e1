package io.quorate.cli.options;

import io.quorate.api.errors.Failure;
import io.quorate.cli.output.Failures;
import io.quorate.cli.process.Logging;
import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.move.calls.Side;
import io.quorate.move.ports.MoveException;
import io.quorate.server.config.Misspellings;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options shared by all commands that connect to a cluster.
public final class ClusterOptions {
  private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";
  private static final String HTTPS = "https://";
  private static final double MIN_TIMEOUT_SECONDS = 0.001;

  private static final List<String> VARIABLES = List.of("QUORATE_ENDPOINTS", "ETCDCTL_ENDPOINTS");

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "ADDRESS",
      description =
          "Nodes of the cluster, comma-separated (default: QUORATE_ENDPOINTS or ETCDCTL_ENDPOINTS,"
              + " else QUORATE_DEFAULT_ENDPOINTS, else "
              + DEFAULT_ENDPOINT
              + ").")
  List<String> endpoints = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Time limit of each call (default: ${DEFAULT-VALUE}).")
  double timeout;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description =
          "The group whose data to use (default: QUORATE_GROUP, else default). See quorate group"
              + " --help. A command that concerns all groups rejects it.")
  public String group = "";

  @Option(
      names = "--write-plainly",
      description =
          "Write without a session, as etcdctl does. A write that has failed may then take effect"
              + " later. Changes of users, groups and members need this while a node runs 0.9.0.")
  boolean writesPlainly;

  @Mixin SecurityOptions security = new SecurityOptions();

  /// Returns the name of the group that the command works on, which is `default` unless the user
  /// names another.
  public String groupName() {
    return coversAll() ? GroupEntry.DEFAULT : namedGroup(group, System.getenv());
  }

  /// Whether the user has named no group. Some commands then show all groups.
  public boolean coversAll() {
    return namedGroup(group, System.getenv()).isEmpty();
  }

  /// Whether a command that shows all groups by default has to show the group `name`.
  public boolean covers(String name) {
    return coversAll() || groupName().equals(name);
  }

  /// Returns the group that `--group` names, or else the variable `QUORATE_GROUP`. The result is
  /// empty if neither names one.
  public static String namedGroup(String option, Map<String, String> environment) {
    return option.isEmpty() ? environment.getOrDefault("QUORATE_GROUP", "").strip() : option;
  }

  public QuorateClient connect() {
    return connect(givenEndpoints(), groupName());
  }

  /// Connects for a command that concerns all groups.
  public QuorateClient connectToAllGroups() {
    requireNoGroup();
    return connectToDefaultGroup();
  }

  /// Connects to the group that holds the directory, whichever group the command names.
  public QuorateClient connectToDefaultGroup() {
    return connect(givenEndpoints(), GroupEntry.DEFAULT);
  }

  /// Connects for a change of members. By default the client can call all members, because the
  /// change may stop the node at the default endpoint.
  public QuorateClient connectToAnyMember() {
    requireNoGroup();
    var addresses = new ArrayList<>(givenEndpoints());
    if (addresses.isEmpty()) {
      addresses.addAll(defaultEndpoints());
      addresses.addAll(memberAddresses());
    }
    return connect(addresses, GroupEntry.DEFAULT);
  }

  /// Connects with a client that follows changes of the cluster's members. This is for a command
  /// that runs so long that all the given endpoints may be replaced meanwhile.
  public QuorateClient connectFollowingMembers() {
    requireNoGroup();
    var client = builder(givenEndpoints()).followingMembers();
    security.applyTo(client, System.getenv());
    return client.build();
  }

  private void requireNoGroup() {
    if (!group.isEmpty()) {
      throw new UsageException("this command concerns all groups: leave out --group");
    }
  }

  /// Connects to each node: to the given endpoints, or by default to all members that have started.
  public QuorateClient connectToEachNode() {
    return givenEndpoints().isEmpty() ? connect(memberAddresses(), groupName()) : connect();
  }

  /// The client addresses of the members. The list is empty until a new cluster has a quorum.
  private List<String> memberAddresses() {
    try (var one = connect(List.of(), GroupEntry.DEFAULT)) {
      boolean isSecure = one.addresses().getFirst().startsWith(HTTPS);
      return one.maintenance().members().stream()
          .flatMap(member -> address(member.clientUrls(), isSecure).stream())
          .toList();
    }
  }

  /// Chooses one of a member's client URLs, and prefers the scheme that the command uses. A command
  /// with TLS never changes to plaintext, where its password could be read.
  static Optional<String> address(List<String> urls, boolean isSecure) {
    return urls.stream()
        .filter(url -> !url.startsWith("unix"))
        .min(Comparator.comparing(url -> url.startsWith(HTTPS) != isSecure))
        .map(url -> isSecure ? url.replaceFirst("^http://", HTTPS) : url);
  }

  /// Checks the names of the environment variables that the commands read.
  ///
  /// @throws UsageException if one of them is misspelled
  static void refuseMisspellings(Map<String, String> environment) {
    Misspellings.refuse(
        environment,
        List.of(
            "QUORATE_ENDPOINTS",
            "QUORATE_DEFAULT_ENDPOINTS",
            "QUORATE_GROUP",
            SecurityOptions.TOKEN_FILE,
            "ETCDCTL_ENDPOINTS",
            "ETCDCTL_CACERT",
            "ETCDCTL_CERT",
            "ETCDCTL_KEY",
            "ETCDCTL_USER",
            "ETCDCTL_PASSWORD"),
        // If ETCDCTL_ENDPOINTS is set, ETCDCTL_ENDPOINT is no misspelling: a shell profile may set
        // both, the latter for etcdctl's API v2.
        environment.containsKey("ETCDCTL_ENDPOINTS") ? List.of("ETCDCTL_ENDPOINT") : List.of());
  }

  private List<String> givenEndpoints() {
    refuseMisspellings(System.getenv());
    return givenEndpoints(endpoints, System.getenv());
  }

  /// Returns the endpoints of `--endpoints`, or else of the first environment variable that has
  /// any. Empty names, as after a trailing comma, are ignored.
  ///
  /// @throws UsageException if the option is empty, as from a script's unset variable, because the
  ///   default endpoint may belong to another cluster
  public static List<String> givenEndpoints(List<String> option, Map<String, String> environment) {
    if (!option.isEmpty() && option.stream().allMatch(String::isBlank)) {
      throw new UsageException(
          "--endpoints is empty: name a node, such as %s, or leave the option out"
              .formatted(DEFAULT_ENDPOINT));
    }
    var lists = new ArrayList<>(List.of(option));
    VARIABLES.forEach(each -> lists.add(List.of(environment.getOrDefault(each, "").split(","))));
    return lists.stream()
        .map(ClusterOptions::withoutBlanks)
        .filter(list -> !list.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static List<String> withoutBlanks(List<String> endpoints) {
    return endpoints.stream().map(String::strip).filter(each -> !each.isEmpty()).toList();
  }

  /// Returns the endpoints that a command calls first if none are given. Unlike given endpoints,
  /// these do not keep `quorate status` from asking all members.
  private static List<String> defaultEndpoints() {
    var text = System.getenv().getOrDefault("QUORATE_DEFAULT_ENDPOINTS", "");
    var listed = withoutBlanks(List.of(text.split(",")));
    return listed.isEmpty() ? List.of(DEFAULT_ENDPOINT) : listed;
  }

  /// Returns the error message of a node, prefixed by the node's endpoint unless the message
  /// already contains that endpoint.
  public static String problem(String endpoint, QuorateException failure) {
    var message = String.valueOf(failure.getMessage());
    var problem = message.contains(endpoint) ? message : endpoint + ": " + message;
    return Failures.is(failure, Failure.USER_EMPTY) ? problem + ": log in with --user" : problem;
  }

  /// Returns the connection options as an [Access], for a command that does not use the Java
  /// client.
  public Access access() {
    var given = givenEndpoints();
    var user = security.user(System.getenv());
    var tokens = security.tokens(System.getenv());
    var logins = new ArrayList<Side.Login>();
    if (user != null) {
      logins.add(new Side.Login(user.name(), user.password()));
    } else if (tokens != null) {
      logins.add(new Side.Login("", "", () -> nextToken(tokens)));
    }
    return new Access(
        given.isEmpty() ? defaultEndpoints() : given,
        security.tls(System.getenv()),
        logins,
        timeout());
  }

  private static String nextToken(Supplier<String> tokens) {
    try {
      return tokens.get();
    } catch (IllegalArgumentException e) {
      // The file may be in the middle of its renewal.
      throw MoveException.passing(String.valueOf(e.getMessage()));
    }
  }

  /// Whether the command logs in with a password.
  public boolean hasPassword() {
    return security.user(System.getenv()) != null;
  }

  /// Connects to the group `default`, without a login.
  public QuorateClient connectWithoutPassword(List<String> addresses) {
    var client = builder(addresses);
    security.applyTlsTo(client, System.getenv());
    return client.build();
  }

  /// Connects with a token, in place of the user of the options.
  public QuorateClient connectWithToken(String token) {
    requireNoGroup();
    var client = builder(givenEndpoints()).token(token);
    security.applyTlsTo(client, System.getenv());
    return client.build();
  }

  /// Whether an endpoint answers a client that shows no certificate. Call it only when the cluster
  /// has just answered, because a node that is down counts as one that refuses.
  public boolean admitsClientsWithoutCertificate() {
    var tls = security.tls(System.getenv());
    if (tls.certificate() == null) {
      return true;
    }
    var stranger = builder(givenEndpoints()).insecureSkipTlsVerify();
    try (var client = stranger.build()) {
      var _ = client.status();
      return true;
    } catch (QuorateException e) {
      return false;
    }
  }

  private QuorateClient connect(List<String> addresses, String name) {
    var client = builder(addresses);
    security.applyTo(client, System.getenv());
    return name.equals(GroupEntry.DEFAULT) ? client.build() : client.group(name).build();
  }

  /// Returns a builder of clients with the command's timeout.
  ///
  /// @param addresses the endpoints to call; if there are none, the default endpoint is called
  private ClientBuilder builder(List<String> addresses) {
    Logging.silenceClient();
    var client =
        QuorateClient.builder()
            .endpoints(addresses.isEmpty() ? defaultEndpoints() : addresses)
            .timeout(timeout());
    return writesPlainly ? client.writingPlainly() : client;
  }

  private Duration timeout() {
    Seconds.check("--timeout", timeout, MIN_TIMEOUT_SECONDS);
    return Duration.ofMillis((long) (timeout * 1000));
  }
}
