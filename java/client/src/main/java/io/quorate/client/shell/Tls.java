package io.quorate.client.shell;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.api.tls.Authorities;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.Revocations;
import io.quorate.api.tls.TlsFile;
import io.quorate.api.tls.TlsFileException;
import io.quorate.api.tls.Verifier;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The TLS context of a client. It reads its files for each new connection, so that a program gets
/// renewed certificates without a restart.
///
/// It uses BoringSSL if that is on the class path, as it is for the `quorate` command. The client's
/// jar does not include BoringSSL, and so uses the JDK's TLS engine.
public final class Tls {
  private record Files(
      @Nullable TlsFile authorities,
      @Nullable TlsFile revoked,
      @Nullable TlsFile certificate,
      @Nullable TlsFile key) {}

  /// A Netty TLS context, with the engine and the certificate that it uses.
  ///
  /// @param own the client's certificate; null if it has none
  /// @param check null if any certificate of a node is accepted
  record Context(
      SslContext ssl, boolean isNative, @Nullable X509Certificate own, @Nullable Verifier check) {}

  private final TlsSettings settings;
  private final Revocations revocations = new Revocations();
  private Files files;
  private Context context;
  private boolean needsJdk;

  Tls(TlsSettings settings) {
    this.settings = settings;
    this.files = read(settings);
    this.context = build(files);
  }

  public TlsSettings settings() {
    return settings;
  }

  private static Files read(TlsSettings settings) {
    return new Files(
        Optional.ofNullable(settings.authorities()).map(TlsFile::read).orElse(null),
        readRevoked(settings),
        Optional.ofNullable(settings.certificate()).map(TlsFile::read).orElse(null),
        Optional.ofNullable(settings.key()).map(TlsFile::read).orElse(null));
  }

  private static @Nullable TlsFile readRevoked(TlsSettings settings) {
    return Optional.ofNullable(settings.skipsVerification() ? null : settings.authorities())
        .map(Revocations::fileBeside)
        .filter(file -> file.toFile().exists())
        .map(TlsFile::read)
        .orElse(null);
  }

  /// Reads the TLS files again, and returns the context for a new connection. Must not be called on
  /// the client's loop.
  synchronized Context current() {
    try {
      // The revocation list comes first, because it must not wait until the other files are valid.
      use(new Files(files.authorities, readRevoked(settings), files.certificate, files.key));
      use(read(settings));
    } catch (TlsFileException e) {
      // The TLS files may be in the middle of being renewed, so the last valid certificates and key
      // stay in use.
      context = needsJdk && context.isNative ? build(files) : context;
    }
    return context;
  }

  private void use(Files now) {
    if (!now.equals(files) || (needsJdk && context.isNative)) {
      context = build(now);
      files = now;
    }
  }

  /// Returns a TLS context for connections that are made outside the client. It uses the JDK's
  /// engine, which accepts all kinds of certificates.
  public SslContext ofJdk() {
    switchToJdk();
    return current().ssl();
  }

  /// Uses the JDK's engine for further connections. BoringSSL refuses some certificates, such as
  /// those with Ed25519 or without `digitalSignature`. The client cannot know that in advance,
  /// because a node shows its certificate only in a handshake.
  synchronized void switchToJdk() {
    needsJdk = true;
  }

  private Context build(Files from) {
    var own =
        from.certificate == null || from.key == null
            ? null
            : KeyAndChain.of(from.certificate, from.key);
    List<X509Certificate> authorities =
        from.authorities == null ? List.of() : from.authorities.certificates();
    needsJdk |= own != null && KeyAndChain.needsJdk(own.certificate());
    boolean isNative = !needsJdk && OpenSsl.isAvailable();
    var builder =
        GrpcSslContexts.configure(
            SslContextBuilder.forClient(), isNative ? SslProvider.OPENSSL : SslProvider.JDK);
    try {
      Verifier check = null;
      if (settings.skipsVerification()) {
        builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
      } else {
        var advice =
            from.authorities == null
                ? "name the file of that CA"
                : "check %s, and that the certificate comes with its chain"
                    .formatted(from.authorities);
        var trusted = new Authorities(authorities, advice);
        List<X509CRL> lists = from.revoked == null ? List.of() : from.revoked.revocationLists();
        revocations.add(lists, trusted);
        check = new Verifier(trusted, lists, revocations, List.of(), List.of());
        builder.trustManager(check);
      }
      if (own != null) {
        builder.keyManager(own.key(), own.chain());
      }
      return new Context(builder.build(), isNative, own == null ? null : own.certificate(), check);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsFileException("cannot set up TLS: " + e.getMessage());
    }
  }
}
