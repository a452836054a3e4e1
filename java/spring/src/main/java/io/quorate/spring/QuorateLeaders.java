package io.quorate.spring;

import io.quorate.client.Election;
import io.quorate.client.HeldLock;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;

/// Takes part in a leader election for each role in `quorate.leader-roles`, and for each
/// [Candidate] bean. It publishes Spring Integration's `OnGrantedEvent` and `OnRevokedEvent`.
///
/// - `OnGrantedEvent` comes before `Candidate.onGranted`, because that method need not return.
///   Spring's `LockRegistryLeaderInitiator` uses the opposite order. Prepare the role's endpoints
///   in a listener with `@Order(Ordered.HIGHEST_PRECEDENCE)`.
/// - Candidates wait in a queue, so there is no `OnFailedToAcquireMutexEvent`.
public final class QuorateLeaders implements SmartLifecycle {
  /// The lifecycle phase of this bean, which is that of Spring Integration's own leader initiators.
  /// It comes after the phase of the endpoints that a leader starts.
  private static final int PHASE = Integer.MAX_VALUE - 1000;

  private final List<String> roleNames;
  private final Iterable<Candidate> candidates;
  private final Function<String, Election> elections;
  private final ConfigurableApplicationContext context;
  private volatile Map<String, Role> roles = Map.of();
  private volatile boolean isRunning;

  /// Creates the bean that takes part in the leader elections for the given roles.
  ///
  /// @param candidates the candidate beans. They are read only when this bean starts, so that a
  ///   candidate may depend on this bean
  QuorateLeaders(
      List<String> roleNames,
      Iterable<Candidate> candidates,
      Function<String, Election> elections,
      ConfigurableApplicationContext context) {
    this.roleNames = roleNames;
    this.candidates = candidates;
    this.elections = elections;
    this.context = context;
  }

  /// Whether this instance leads in a role now.
  ///
  /// @throws IllegalArgumentException if this instance is not a candidate for this role
  public boolean isLeader(String role) {
    return leadership(role).isPresent();
  }

  /// Returns the held leadership of a role, for its fencing token and for guarded writes, or
  /// nothing unless this instance leads. The caller must not close it.
  ///
  /// @throws IllegalArgumentException if this instance is not a candidate for this role
  public Optional<HeldLock> leadership(String role) {
    if (!isRunning) {
      return Optional.empty();
    }
    var found = roles.get(role);
    if (found == null) {
      throw new IllegalArgumentException(
          "this instance does not stand for role \"%s\": add it to quorate.leader-roles"
              .formatted(role));
    }
    return found.leadership();
  }

  @Override
  public void start() {
    if (!isRunning) {
      var events = new DefaultLeaderEventPublisher(context);
      var next = new LinkedHashMap<String, Role>();
      candidatesByRole()
          .forEach((name, each) -> next.put(name, new Role(each, elections.apply(name), events)));
      roles = next;
      isRunning = true;
      next.values().forEach(Role::stand);
    }
  }

  private Map<String, Candidate> candidatesByRole() {
    var all = new LinkedHashMap<String, Candidate>();
    for (var each : candidates) {
      if (all.put(each.getRole(), each) != null) {
        throw new IllegalStateException(
            "two Candidate beans have the role \"%s\": keep one".formatted(each.getRole()));
      }
    }
    var id = ManagementFactory.getRuntimeMXBean().getName(); // identifies the process and the host
    roleNames.forEach(name -> all.putIfAbsent(name, new DefaultCandidate(id, name)));
    return all;
  }

  /// Revokes the leaderships, and lets other instances lead.
  @Override
  public void stop() {
    revoke().join();
    release();
  }

  /// Stops leading. If the application context is closing, jobs of a leader may still be running.
  /// In that case, the leaderships are only revoked now, and are released when the last bean is
  /// destroyed. Spring limits how long it waits for the listeners.
  @Override
  public void stop(Runnable callback) {
    if (context.isClosed()) {
      var unused = revoke().thenRun(callback);
    } else {
      SmartLifecycle.super.stop(callback);
    }
  }

  private CompletableFuture<Void> revoke() {
    isRunning = false;
    return CompletableFuture.allOf(
        roles.values().stream().map(Role::revoke).toArray(CompletableFuture<?>[]::new));
  }

  void release() {
    roles.values().forEach(Role::release);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
