package io.quorate.client;

import io.quorate.client.core.Namespace;
import io.quorate.client.core.View;
import io.quorate.client.shell.Addresses;
import io.quorate.client.shell.TlsSettings;
import io.quorate.client.shell.Tokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The settings of a [QuorateClient]. Only the endpoints are required.
public final class ClientBuilder {
  private static final Duration FOLLOW_INTERVAL = Duration.ofSeconds(5);

  private List<String> endpoints = List.of();
  private Duration timeout = Duration.ofNanos(View.DEFAULT.timeout());
  private Duration retries = Duration.ZERO;
  private ByteSequence namespace = ByteSequence.of("");
  private @Nullable String group;
  private @Nullable Consistency consistency;
  private boolean isWritingOnce = true;
  private boolean sharesStreams = true;
  private @Nullable Duration followInterval;
  private @Nullable Path authorities;
  private @Nullable Path certificate;
  private @Nullable Path key;
  private boolean skipsVerification;
  private String user = "";

  /// The user's password. If there is no user, this holds a token instead.
  private String password = "";

  private @Nullable Supplier<String> tokens;

  private Function<String, Optional<InProcessPort>> ports = address -> Optional.empty();

  ClientBuilder() {}

  /// The addresses of nodes, such as `127.0.0.1:2379`. If one fails, the client continues with the
  /// next one. An address may also be a list with commas.
  ///
  /// An address with `https://` uses TLS, and one with `http://` does not. One without a scheme
  /// uses TLS if a CA, a client certificate or [#insecureSkipTlsVerify()] is set.
  public ClientBuilder endpoints(String... addresses) {
    return endpoints(List.of(addresses));
  }

  /// Sets the addresses of nodes from a list.
  public ClientBuilder endpoints(List<String> addresses) {
    endpoints = List.copyOf(addresses);
    return this;
  }

  /// The CAs that sign the certificates of the nodes, in PEM. By default, the client trusts the CAs
  /// of the JDK. It reads the file again for each new connection.
  ///
  /// The client refuses the nodes in the revocation list beside this file, such as `ca.crl` beside
  /// `ca.crt`, if that exists. It also leaves a node within seconds after that node was added.
  public ClientBuilder caCertificate(Path file) {
    authorities = file;
    return this;
  }

  /// The certificate that the client shows to nodes, and its key, in PEM. The key may be in PKCS#1,
  /// SEC1 or PKCS#8, and both may be in one file. The client reads them again for each new
  /// connection.
  ///
  /// Without a [#user], a node takes the certificate's common name as the user.
  public ClientBuilder clientCertificate(Path certificateFile, Path keyFile) {
    certificate = Objects.requireNonNull(certificateFile);
    key = Objects.requireNonNull(keyFile);
    return this;
  }

  /// Makes the client accept any certificate from a node. Anybody on the network can then pose as a
  /// node, and read the password.
  public ClientBuilder insecureSkipTlsVerify() {
    skipsVerification = true;
    return this;
  }

  /// Sets the user as whom the client logs in. The client logs in again when its token is no longer
  /// valid; locks, leases and watches continue. While authentication is off, the client works
  /// without a login.
  public ClientBuilder user(String name, String secret) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of the user is empty");
    }
    tokens = null;
    user = name;
    password = Objects.requireNonNull(secret);
    return this;
  }

  /// The token that the client sends in place of a login, such as one that another service has
  /// signed. The client cannot renew it, so its calls fail when the token is no longer valid.
  public ClientBuilder token(String token) {
    password = Tokens.checked(token);
    user = "";
    tokens = null;
    return this;
  }

  /// Sets the source of the client's tokens, such as a service for single sign-on. Locks, leases
  /// and watches continue from one token to the next, as long as all tokens name the same user.
  ///
  /// The client asks before its first call, when a node has refused the token, and when half of a
  /// JWT's remaining time has passed. It asks at most twice a second, on a thread of its own, and
  /// never while the last request still runs. So the supplier may block, but needs a time limit. If
  /// it throws, the calls that need a new token fail as if no node were available.
  public ClientBuilder tokenSupplier(Supplier<String> supplier) {
    tokens = Objects.requireNonNull(supplier);
    return this;
  }

  /// Takes the client's tokens from a file that another program renews, as with [#tokenSupplier].
  public ClientBuilder tokenFile(Path file) {
    Objects.requireNonNull(file);
    return tokenSupplier(() -> Tokens.read(file));
  }

  /// The longest time that a call waits for a node's answer. The default is ten seconds.
  public ClientBuilder timeout(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("the timeout must be positive: " + limit);
    }
    timeout = limit;
    return this;
  }

  /// How long calls are repeated, with growing pauses, while no node is available. By default, each
  /// endpoint is tried once for a read, and a write is repeated until its timeout.
  public ClientBuilder retryFor(Duration limit) {
    if (limit.isNegative()) {
      throw new IllegalArgumentException("the time for retries must not be negative: " + limit);
    }
    retries = limit;
    return this;
  }

  /// Sets a prefix that the client adds to all keys, and that the program does not see. The prefix
  /// also applies to locks, elections and other named objects, so those of different namespaces are
  /// separate.
  public ClientBuilder namespace(String prefix) {
    namespace = ByteSequence.of(prefix);
    return this;
  }

  /// Sets the group whose data the client uses; by default the group `default`.
  /// [QuorateClient#groups] creates other groups. An etcd server has no groups, and ignores this
  /// setting.
  public ClientBuilder group(String name) {
    group = name;
    return this;
  }

  /// The consistency level of reads. [QuorateClient#reading] describes it.
  public ClientBuilder consistency(Consistency level) {
    consistency = level;
    return this;
  }

  /// Makes each write take effect once, as [QuorateClient#writingOnce] does. This is the default.
  public ClientBuilder writingOnce() {
    isWritingOnce = true;
    return this;
  }

  /// Writes without a session, as [QuorateClient#writingPlainly] does.
  public ClientBuilder writingPlainly() {
    isWritingOnce = false;
    return this;
  }

  /// Lets the client follow changes of members. It lists them every five seconds, and soon after an
  /// endpoint has failed. It adds the client URLs of voters to its endpoints, and drops the URLs of
  /// members that have left. Watches, leases and locks continue at other nodes.
  ///
  /// This is off by default, because the advertised URLs may be out of the client's reach. An
  /// endpoint that no member has advertised, such as a load balancer, is never dropped.
  ///
  /// A client with only TLS endpoints never follows a member to an `http://` URL. If all known
  /// nodes leave between two lists, the client loses the cluster.
  public ClientBuilder followingMembers() {
    return followingMembers(FOLLOW_INTERVAL);
  }

  /// Lets the client follow changes of members, and lists them at the given interval.
  public ClientBuilder followingMembers(Duration interval) {
    if (interval.isNegative() || interval.isZero()) {
      throw new IllegalArgumentException("the interval must be positive: " + interval);
    }
    followInterval = interval;
    return this;
  }

  /// Gives each call a gRPC stream of its own.
  ///
  /// By default, frequent small puts and gets share one stream, which takes less CPU time. Behind a
  /// proxy that reads HTTP/2, calls never share a stream, so this setting is not needed there.
  ///
  /// Calls also get streams of their own if the server's `--max-concurrent-streams` is 1,024 or
  /// less.
  public ClientBuilder withoutSharedStream() {
    sharesStreams = false;
    return this;
  }

  /// Lets the client call nodes that run in this process directly, without gRPC. Embedded nodes set
  /// this for their clients.
  ///
  /// @param finder returns the node at an endpoint, if it runs in this process. It must not block
  public ClientBuilder inProcess(Function<String, Optional<InProcessPort>> finder) {
    ports = Objects.requireNonNull(finder);
    return this;
  }

  /// Creates the client. It connects on first use, or at once if it follows the members.
  ///
  /// @throws IllegalArgumentException if an endpoint or a file for TLS is not usable
  public QuorateClient build() {
    var view =
        View.DEFAULT
            .inGroup(group == null ? View.DEFAULT_GROUP : group)
            .inside(
                namespace.length() == 0
                    ? null
                    : new Namespace(Wire.bytes(namespace), Wire.bytes(namespace.prefixEnd())))
            .within(Shell.nanos(timeout))
            .retryingFor(Shell.nanos(retries))
            .reading(consistency == null ? null : consistency.level());
    var tls = new TlsSettings(authorities, certificate, key, skipsVerification);
    var addresses = Addresses.parse(endpoints, tls.areGiven());
    var shell = new Shell(addresses, tls.load(addresses), sharesStreams, ports);
    if (tokens != null) {
      shell.useTokens(tokens);
    } else if (!user.isEmpty() || !password.isEmpty()) {
      shell.useCredentials(user, password);
    }
    if (followInterval != null) {
      shell.followMembers(followInterval, tls.areGiven());
    }
    return new QuorateClient(new Calls(shell, view.writingOnce(isWritingOnce)), false);
  }
}
