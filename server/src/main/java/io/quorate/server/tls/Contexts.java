package io.quorate.server.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.api.tls.Authorities;
import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.Revocations;
import io.quorate.api.tls.TlsFile;
import io.quorate.api.tls.TlsFileException;
import io.quorate.api.tls.Verifier;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The TLS contexts for new connections, built from one version of the files for clients or for
/// peers.
///
/// @param serving the context for accepted connections; null if the side has no certificate
/// @param dialing the context for outgoing connections; null for the side of clients
/// @param check verifies the other end's certificate; null if the other end is not verified
/// @param own the certificate of the listeners
record Contexts(
    @Nullable SslContext serving,
    @Nullable SslContext dialing,
    @Nullable Verifier check,
    Optional<X509Certificate> own,
    SslProvider provider,
    List<Expiry> expiries) {

  /// The protocols that ALPN negotiates. gRPC clients offer only `h2`. All other clients get
  /// HTTP/1.1, which the HTTP handler speaks.
  private static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_1_1,
          ApplicationProtocolNames.HTTP_2);

  /// The content of the TLS files for clients or for peers, as read at one time.
  record Contents(Map<TlsConfig.File, TlsFile> files) {
    /// Reads all TLS files of one side (clients or peers).
    ///
    /// @throws UsageException if a file cannot be read
    static Contents read(TlsConfig.Side side) {
      var files = new LinkedHashMap<TlsConfig.File, TlsFile>();
      for (var file : side.files()) {
        files.put(file, naming(file, () -> TlsFile.read(file.path())));
      }
      return new Contents(files).withRevocationsOf(side);
    }

    /// Returns a copy of these contents in which the revocation list, if its file exists, has been
    /// read again.
    Contents withRevocationsOf(TlsConfig.Side side) {
      var all = new LinkedHashMap<>(files);
      side.revocationList()
          .filter(list -> Files.exists(list.path()))
          .ifPresent(list -> all.put(list, naming(list, () -> TlsFile.read(list.path()))));
      return new Contents(all);
    }

    private <T> List<T> all(Optional<TlsConfig.File> file, Function<TlsFile, List<T>> decoder) {
      return file.map(each -> naming(each, () -> decoder.apply(at(each)))).orElse(List.of());
    }

    private KeyAndChain keyAndChain(TlsConfig.KeyFiles pair) {
      naming(pair.certificate(), at(pair.certificate())::certificates);
      return naming(pair.key(), () -> KeyAndChain.of(at(pair.certificate()), at(pair.key())));
    }

    private TlsFile at(TlsConfig.File file) {
      return Objects.requireNonNull(files.get(file));
    }

    private static <T> T naming(TlsConfig.File file, Supplier<T> step) {
      try {
        return step.get();
      } catch (TlsFileException e) {
        throw new UsageException("--%s: %s".formatted(file.flag(), e.getMessage()));
      }
    }
  }

  /// Builds the TLS contexts of one side (clients or peers) from the content of its files.
  ///
  /// @param known receives the revocations in the files
  /// @throws UsageException if the files or the settings are not usable
  static Contexts of(TlsConfig config, TlsConfig.Side side, Contents contents, Revocations known) {
    try {
      return build(config, side, contents, known);
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new UsageException(
          "cannot use the certificates of --%scert-file and its related flags: %s"
              .formatted(side.prefix(), HandshakeFailure.rootMessage(e)));
    }
  }

  private static Contexts build(
      TlsConfig config, TlsConfig.Side side, Contents contents, Revocations known)
      throws GeneralSecurityException, IOException {
    var serving = side.serving().map(contents::keyAndChain);
    var separate = side.dialing().map(contents::keyAndChain);
    var trusted = contents.all(side.trusted(), TlsFile::certificates);
    List<X509CRL> revoked =
        contents.all(
            side.revocationList().filter(contents.files()::containsKey), TlsFile::revocationLists);
    var expiries = new ArrayList<Expiry>();
    side.serving()
        .ifPresent(files ->
            expiries.add(Expiry.ofChain(files.certificate(), serving.orElseThrow().chain())));
    side.dialing()
        .ifPresent(files ->
            expiries.add(Expiry.ofChain(files.certificate(), separate.orElseThrow().chain())));
    side.trusted().ifPresent(file -> expiries.add(Expiry.ofBundle(file, trusted)));

    var own = Stream.concat(serving.stream(), separate.stream()).map(KeyAndChain::certificate);
    var provider = provider(config.engine(), side, own.toList(), trusted);
    var suites = CipherSuites.of(config.cipherSuites(), provider);
    // Without a configured CA, a connecting node trusts the CAs of the JDK, unless the nodes use
    // self-signed certificates.
    boolean verifies = !trusted.isEmpty() || (side.isForPeers() && !side.selfSigned());
    var check = verifies ? verifier(side, trusted, revoked, known) : null;

    SslContext server = null;
    if (serving.isPresent()) {
      var builder = SslContextBuilder.forServer(serving.get().key(), serving.get().chain());
      if (check != null && !trusted.isEmpty()) {
        builder.trustManager(check).clientAuth(ClientAuth.REQUIRE);
      }
      if (!side.isForPeers()) {
        builder.applicationProtocolConfig(ALPN);
      }
      server = builder.sslProvider(provider).protocols(config.protocols()).ciphers(suites).build();
    }
    SslContext client = null;
    if (side.isForPeers()) {
      var builder = dialer(separate.or(() -> serving), check);
      client = builder.sslProvider(provider).protocols(config.protocols()).ciphers(suites).build();
    }
    return new Contexts(
        server, client, check, serving.map(KeyAndChain::certificate), provider, expiries);
  }

  private static Verifier verifier(
      TlsConfig.Side side, List<X509Certificate> trusted, List<X509CRL> revoked, Revocations known)
      throws GeneralSecurityException {
    var advice =
        "check --%strusted-ca-file, and that the certificate comes with its chain"
            .formatted(side.prefix());
    var authorities = new Authorities(trusted, advice);
    known.add(revoked, authorities);
    return new Verifier(authorities, revoked, known, side.allowedNames(), side.allowedHosts());
  }

  private static SslContextBuilder dialer(Optional<KeyAndChain> own, @Nullable Verifier check) {
    // The engine's host check is off, because the verifier compares the host itself, by the same
    // rules as for incoming links.
    var builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm(null);
    own.ifPresent(pair -> builder.keyManager(pair.key(), pair.chain()));
    return check == null
        ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
        : builder.trustManager(check);
  }

  /// Chooses the TLS engine. The automatic choice is the JDK if BoringSSL would probably refuse the
  /// certificates of clients or peers. There are two signs of that. If a trusted CA has a key type
  /// that BoringSSL lacks, the certificates that it signed probably have such keys too. If this
  /// node's peer certificate lacks `digitalSignature`, those of the other nodes probably lack it
  /// too.
  private static SslProvider provider(
      TlsConfig.Engine engine,
      TlsConfig.Side side,
      List<X509Certificate> own,
      List<X509Certificate> trusted) {
    boolean needsJdk = own.stream().anyMatch(KeyAndChain::needsJdk);
    boolean suggestsJdk =
        trusted.stream().anyMatch(KeyAndChain::needsJdk)
            || (side.isForPeers() && own.stream().anyMatch(Certificates::lacksDigitalSignature));
    return switch (engine) {
      case JDK -> SslProvider.JDK;
      case AUTO ->
          needsJdk || suggestsJdk || !OpenSsl.isAvailable() ? SslProvider.JDK : SslProvider.OPENSSL;
      case BORINGSSL -> {
        if (needsJdk || !OpenSsl.isAvailable()) {
          throw new UsageException(
              "--tls-engine: BoringSSL %s: use jdk or auto"
                  .formatted(
                      needsJdk
                          ? "cannot use Ed25519 and P-521 keys"
                          : "is missing on this machine"));
        }
        yield SslProvider.OPENSSL;
      }
    };
  }
}
