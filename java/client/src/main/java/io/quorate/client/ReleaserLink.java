package io.quorate.client;

import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.shell.ListenerQueue;
import io.quorate.client.shell.TlsSettings;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Starts a [Releaser] process when a program that is shutting down still uses a lease, and sends
/// each such lease to that process. If that fails, the leases are left to expire.
final class ReleaserLink {
  /// The environment variables with JVM options. The releaser does not inherit them, because they
  /// may name agents, ports and a large heap.
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final ClientCore core;
  private final TlsSettings tls;
  private final ListenerQueue steps;
  private final Set<Releaser.Lease> added = new HashSet<>();
  private String user = "";
  private String password = "";

  // The fields below are used only by the tasks of the queue `steps`.
  private @Nullable Process process;
  private @Nullable ObjectOutputStream pipe;
  private @Nullable File copy;

  /// Creates the link. The releaser process is not started until it is needed.
  ///
  /// @param tls the client's TLS settings; null if no endpoint can use TLS
  ReleaserLink(ClientCore core, @Nullable TlsSettings tls, Executor threads) {
    this.core = core;
    this.tls = tls == null ? new TlsSettings(null, null, null, false) : tls;
    this.steps = new ListenerQueue(threads);
  }

  /// Sets the credentials with which the releaser will log in. Runs on the client's event loop.
  void useCredentials(String name, String secret) {
    user = name;
    password = secret;
  }

  /// Sends a lease to the releaser, unless it was sent before. Runs on the client's event loop.
  void add(TrustedLease used) {
    var lease = new Releaser.Lease(used.group(), used.id());
    if (added.add(lease)) {
      var settings = settings();
      steps.call(() -> send(settings, lease));
    }
  }

  private Releaser.Settings settings() {
    return new Releaser.Settings(
        List.copyOf(core.addresses()),
        Objects.toString(tls.authorities(), null),
        Objects.toString(tls.certificate(), null),
        Objects.toString(tls.key(), null),
        tls.skipsVerification(),
        user,
        password,
        System.getProperties().stringPropertyNames().stream()
            .filter(name -> name.matches("(javax?|jdk)\\.(net|tls)\\..*|https\\.proxy.*"))
            .collect(Collectors.toMap(name -> name, System::getProperty)));
  }

  private void send(Releaser.Settings settings, Releaser.Lease lease) {
    try {
      if (pipe == null) {
        pipe = new ObjectOutputStream(start().getOutputStream());
        pipe.writeObject(settings);
      }
      pipe.writeObject(lease);
      pipe.flush();
    } catch (IOException | RuntimeException e) {
      steps.close();
      // The warning goes to standard error, because the JDK's loggers are closed during a shutdown.
      System.err.println("quorate: the locks of this program stay until their leases expire: " + e);
      stop();
    }
  }

  /// Starts the releaser, and returns once it is ready to survive SIGTERM.
  private Process start() throws IOException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx64m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            Releaser.class.getName());
    var code = ownCode();
    if (copy != null) {
      builder.command().add(copy.getPath());
    }
    var environment = builder.environment();
    environment.keySet().removeAll(OPTION_VARIABLES);
    environment.put("CLASSPATH", code + File.pathSeparator + System.getProperty("java.class.path"));
    process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    if (process.getInputStream().read() < 0) {
      throw new IOException("%s has ended at its start".formatted(builder.command()));
    }
    return process;
  }

  /// Returns the jar or folder that holds the client's classes. A jar inside another jar, as in
  /// Spring Boot, is first copied to a temporary file.
  private Path ownCode() throws IOException {
    var location = Releaser.class.getProtectionDomain().getCodeSource().getLocation().toString();
    var source = URI.create(location.replaceFirst("^jar:(.*)!/$", "$1"));
    if (source.getScheme().equals("file") && !source.toString().contains("!/")) {
      return Path.of(source);
    }
    var jar = Files.createTempFile("quorate-client", ".jar");
    copy = jar.toFile();
    var url = source.getScheme().equals("file") ? URI.create("jar:" + source) : source;
    try (var in = url.toURL().openStream();
        var out = Files.newOutputStream(jar)) {
      in.transferTo(out);
    }
    return jar;
  }

  /// Waits for a limited time until all added leases have been sent to the releaser process.
  void awaitSent() {
    var sent = new CompletableFuture<Done>();
    steps.afterCalls(() -> sent.complete(Done.DONE));
    sent.completeOnTimeout(Done.DONE, ClientCore.FAREWELL, TimeUnit.NANOSECONDS).join();
  }

  /// Ends the releaser process, because the client has revoked its leases by itself.
  void dismiss() {
    steps.close();
    steps.afterCalls(this::stop);
  }

  private void stop() {
    if (process != null) {
      process.destroyForcibly();
    }
    if (copy != null) {
      copy.delete();
    }
  }
}
