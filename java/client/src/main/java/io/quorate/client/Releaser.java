package io.quorate.client;

import io.quorate.client.core.Loop;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.View;
import io.quorate.client.shell.TlsSettings;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A process that revokes the leases of a program after that program has ended. It reads its
/// [Settings] and each [Lease] from a pipe, which only the end of the program closes.
///
/// Neither the program nor a node can revoke the leases safely. The JVM runs its shutdown hooks in
/// no fixed order, so the program's hook cannot know that the other hooks have finished. And a node
/// cannot rely on a closed connection, because a connection also closes when a proxy stops.
final class Releaser {
  private static final View PATIENT = View.DEFAULT.retryingFor(5 * Loop.SECOND);

  /// What the releaser process needs to connect to the cluster as the program did.
  ///
  /// @param properties the program's system properties for the network, such as its trust store
  record Settings(
      List<String> addresses,
      @Nullable String authorities,
      @Nullable String certificate,
      @Nullable String key,
      boolean skipsVerification,
      String user,
      String password,
      Map<String, String> properties)
      implements Serializable {

    Shell connect() {
      properties.forEach(System::setProperty);
      var tls = new TlsSettings(path(authorities), path(certificate), path(key), skipsVerification);
      var shell = new Shell(addresses, tls.load(addresses), false, address -> Optional.empty());
      if (!user.isEmpty() || !password.isEmpty()) {
        shell.useCredentials(user, password);
      }
      return shell;
    }

    private static @Nullable Path path(@Nullable String name) {
      return name == null ? null : Path.of(name);
    }
  }

  record Lease(String group, long id) implements Serializable {}

  private Releaser() {}

  /// Reads leases from standard input until the program has ended, and then revokes them.
  ///
  /// @param arguments temporary files, which this process deletes at its end
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    List.of(arguments).forEach(name -> new File(name).deleteOnExit());
    // A shutdown hook keeps this process alive until it has revoked the leases, because a service
    // manager such as systemd sends SIGTERM to the processes that a program leaves behind.
    var finished = new CompletableFuture<Boolean>();
    Runtime.getRuntime().addShutdownHook(new Thread(finished::join));
    System.out.println("ready");
    try (var in = new ObjectInputStream(System.in)) {
      var shell = ((Settings) in.readObject()).connect();
      readUntilEnd(in).stream()
          .map(lease ->
              shell.start(
                  PATIENT.inGroup(lease.group), task -> TrustedLease.revoke(task, lease.id)))
          .toList()
          .forEach(Shell.Job::awaitEnd);
    } finally {
      finished.complete(true);
    }
  }

  private static List<Lease> readUntilEnd(ObjectInputStream in)
      throws IOException, ClassNotFoundException {
    var leases = new ArrayList<Lease>();
    try {
      while (true) {
        leases.add((Lease) in.readObject());
      }
    } catch (EOFException e) {
      return leases;
    }
  }
}
