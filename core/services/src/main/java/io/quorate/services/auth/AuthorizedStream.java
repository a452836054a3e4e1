package io.quorate.services.auth;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Prices;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.Traffic;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.store.cluster.users.User;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Relays one stream between its client and its service. It checks each request, and holds
/// responses back until it is known that the stream is still authorized.
///
/// While responses are held back, the service sees a client that does not read. So a watcher gets
/// no events then, and none of its events have to be dropped.
final class AuthorizedStream implements StreamRpc.Requests, Authorizer.Lasting {
  private final Authorizer authorizer;
  private final ApiMethod<?> method;
  private final StreamRpc rpc;
  private final Rpc.Metadata metadata;
  private final StreamRpc.Responses client;
  private final CheckedCaller caller;
  private final LargeRequests.Intake intake;
  private final boolean isMetered;

  /// The service's receiver of requests; null until the stream has been authorized.
  private StreamRpc.@Nullable Requests service;

  /// The request that determines which rights the stream needs. It is null before that request
  /// arrives, and for watch streams.
  private @Nullable Bytes first;

  /// The version of the policy under which the whole stream was last found to be allowed.
  private long allowedIn;

  /// The input that the client has sent while its rights were being checked, waiting to be handled.
  private final ArrayDeque<Runnable> arrived = new ArrayDeque<>();

  /// Responses that wait until the stream is known to be still authorized.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();

  private boolean isChecking;
  private boolean isCatchingUp;

  private boolean isOver;

  AuthorizedStream(
      Authorizer authorizer,
      ApiMethod<?> method,
      StreamRpc rpc,
      Rpc.Metadata metadata,
      StreamRpc.Responses client,
      boolean isMetered) {
    this.isMetered = isMetered;
    this.authorizer = authorizer;
    this.method = method;
    this.rpc = rpc;
    this.metadata = metadata;
    this.client = client;
    this.caller = authorizer.caller(method, metadata, client, this::standing);
    this.intake = authorizer.intake(method, caller, metadata);
  }

  private Demand standing() {
    return first == null
        ? method.demandToOpen(metadata)
        : authorizer.demand(method, metadata, first);
  }

  StreamRpc.Requests begin() {
    authorizer.identify(caller, metadata);
    authorizer.gate().bill(caller.charge());

    if (caller.charge().isAdmitted(0)) {
      check(this::standing, this::openAtHome, this::deny);
    } else {
      abort(RpcError.of(Failure.TOO_MANY_REQUESTS));
    }
    return this;
  }

  private void openAtHome() {
    if (caller.mayHaveUnknownHome(metadata)) {
      isChecking = true;
      caller.checkNewest(
          this::standing,
          () -> onChecked(this::open),
          denial -> onChecked(() -> deny(denial)),
          this::abort);
    } else {
      open();
    }
  }

  private void check(Supplier<Demand> demand, Runnable allowed, Consumer<Failure> denied) {
    isChecking = true;
    caller.check(
        demand,
        () -> onChecked(allowed),
        denial -> onChecked(() -> denied.accept(denial)),
        this::abort);
  }

  private void onChecked(Runnable then) {
    isChecking = false;
    if (!isOver) {
      then.run();
    }
    takeArrived();
  }

  private void takeArrived() {
    while (!isChecking && !isOver && !arrived.isEmpty()) {
      arrived.removeFirst().run();
    }
  }

  private void open() {
    caller.onRouted();
    // The caller is identified again, because the newest policy may know its user.
    authorizer.identify(caller, metadata);
    allowedIn = caller.permit().version();
    authorizer.add(this);
    service = rpc.open(metadata.by(caller), new Responses());
  }

  // The methods below handle what the client sends.

  @Override
  public void onRequest(Bytes request) {
    // A message of a ZooKeeper connection does not count as a call, because the tree itself counts
    // the requests in that message.
    count(isOfTree() ? 0 : 1, request.length(), 0, null);
    arrived.addLast(() -> take(request));
    takeArrived();
  }

  private boolean isOfTree() {
    return method.descriptor().equals(TreeService.CONNECT);
  }

  private void count(int calls, int requestBytes, int responseBytes, @Nullable RpcError error) {
    if (isMetered) {
      authorizer
          .meterOf(caller, metadata)
          .count(calls, requestBytes, responseBytes, Traffic.isRefusal(error));
    }
  }

  private void take(Bytes request) {
    isChecking = true;
    Runnable inRate = () -> onChecked(() -> checkRight(request));
    Runnable inTurn =
        () -> {
          if (isWithinRate(inRate)) {
            inRate.run();
          }
        };
    intake.take(
        request,
        () -> {
          if (caller.takeTurn(Prices.of(request.length()), inTurn)) {
            inTurn.run();
          }
        },
        why -> onChecked(() -> refuse(why)),
        this::abort);
  }

  /// Whether a request is within the rate limit. On a watch stream, a request over the limit waits
  /// and is never refused, because Go's client would then end all its watches.
  private boolean isWithinRate(Runnable later) {
    var limit = authorizer.rates().of(metadata.groupName(), caller);
    if (limit == null || service instanceof StreamRpc.Forwarded || !RateLimits.applyTo(method)) {
      return true;
    }
    Runnable refused = () -> abort(RpcError.of(Failure.TOO_MANY_REQUESTS));
    return limit.admits(
        caller.charge(), 1, 0, later, service instanceof StreamRpc.Watchers ? null : refused);
  }

  private void checkRight(Bytes request) {
    var requests = requireNonNull(service);
    Runnable allowed =
        () -> {
          if (!isOfTree()) {
            caller.audit(request, Code.OK);
          }
          if (authorizer.traffic().isSampling() && !isOfTree()) {
            var uses = authorizer.demand(method, metadata, request).uses();
            authorizer.traffic().countKeys(caller, uses, request.length(), 0, false);
          }
          requests.onRequest(request);
        };
    if (requests instanceof StreamRpc.Forwarded) {
      intake.release();
      requests.onRequest(request);
    } else if (requests instanceof StreamRpc.Watchers) {
      // The request's memory is released here, because the watch hub accounts for what a watcher
      // keeps.
      Runnable released =
          () -> {
            intake.release();
            allowed.run();
          };
      check(() -> authorizer.demand(method, metadata, request), released, this::refuse);
    } else {
      first = first == null ? request : first;
      check(this::standing, allowed, this::deny);
    }
  }

  private void refuse(Failure denial) {
    boolean endsAll =
        denial == Failure.MALFORMED_REQUEST
            || denial == Failure.HOME_LOST
            || denial == Failure.HOME_CHANGED;
    if (endsAll || !(service instanceof StreamRpc.Watchers watchers)) {
      deny(denial);
    } else {
      intake.release();
      caller.audit(Bytes.EMPTY, denial.code());
      watchers.onRefused(denial);
    }
  }

  @Override
  public void onEnd() {
    arrived.addLast(() -> requireNonNull(service).onEnd());
    takeArrived();
  }

  @Override
  public void onCancel() {
    var requests = service;
    close();
    service = null;
    if (requests != null) {
      requests.onCancel();
    }
  }

  @Override
  public void onReady() {
    if (!isOver && service != null) {
      service.onReady();
    }
  }

  private void deny(Failure denial) {
    abort(method.errorOf(denial));
  }

  private void abort(RpcError error) {
    if (!isOver) {
      caller.audit(Bytes.EMPTY, error.code());
      count(0, 0, 0, error);
      close();
      client.fail(error);
      onCancel();
    }
  }

  private void close() {
    if (isOver) {
      return;
    }
    isOver = true;
    held.clear();
    arrived.clear();
    intake.release();
    caller.charge().release();
    authorizer.remove(this);
  }

  // The methods below keep the stream authorized when the policy of users and roles changes.

  private boolean maySend() {
    var minVersions = authorizer.minVersions();
    return allowedIn >= minVersions.policy().versionOf(caller.home())
        && !minVersions.isBehind(caller.home())
        && !caller.hasLapsed();
  }

  @Override
  public void onPolicyChange() {
    // A caller that belongs to no tenant is always checked again, because it may be using the group
    // of the tenant whose policy has changed.
    if (isOver
        || service == null
        || (caller.home() != User.NO_HOME && held.isEmpty() && maySend())) {
      return;
    }
    if (caller.denial(this::standing) == null) {
      resume();
    } else {
      catchUp();
    }
  }

  @Override
  public void onLogout() {
    if (caller.isLoggedOut()) {
      deny(Failure.INVALID_TOKEN);
    }
  }

  @Override
  public void endIfLapsed() {
    if (caller.hasLapsed()) {
      deny(Failure.INVALID_TOKEN);
    }
  }

  /// Checks the stream against the newest policy. The check begins in a later turn of the loop,
  /// because a failure would close watchers while their hub iterates over them.
  private void catchUp() {
    if (!isCatchingUp) {
      isCatchingUp = true;
      authorizer.later(
          () -> caller.checkNewest(this::standing, this::onCaughtUp, this::deny, this::abort));
    }
  }

  private void onCaughtUp() {
    isCatchingUp = false;
    resume();
  }

  private void resume() {
    endIfLapsed();
    if (isOver) {
      return;
    }
    if (service instanceof StreamRpc.Watchers watchers) {
      if (caller.hasLoggedIn() && caller.denial(() -> Demand.ANY_USER) == Failure.INVALID_TOKEN) {
        deny(Failure.INVALID_TOKEN);
        return;
      }
      watchers.cancelRefused(
          keys -> caller.denial(() -> new KeyUses(metadata.groupName()).read(keys).demand()));
    }
    allowedIn = authorizer.minVersions().policy().version();
    if (!maySend()) {
      catchUp();
      return;
    }
    while (!held.isEmpty()) {
      held.removeFirst().run();
    }
    onReady();
  }

  // The class below receives what the service sends, and passes it on to the client.

  private final class Responses implements StreamRpc.Responses {
    /// Asks the client for its next request. This also releases the memory of the earlier requests,
    /// because the service is done with them.
    @Override
    public void requestNext() {
      intake.release();
      client.requestNext();
    }

    @Override
    public boolean isReady() {
      return isOpen() && client.isReady() && hasRoom();
    }

    /// Whether the caller's memory account has room for further responses. If not, the stream
    /// resumes as soon as it has.
    private boolean hasRoom() {
      return method.limitsItself()
          || caller.charge().hasRoomOrAwaits(0, AuthorizedStream.this::onReady);
    }

    /// Whether responses may be sent at once. If not, the stream resumes when the policy has
    /// changed, or when this node has caught up with `default`. If its token has lapsed, it ends
    /// instead.
    private boolean isOpen() {
      if (caller.hasLapsed()) {
        // The stream ends in a later turn, because the watch hub may be iterating over its
        // watchers.
        authorizer.later(AuthorizedStream.this::endIfLapsed);
      }
      if (authorizer.minVersions().isBehind(caller.home())) {
        catchUp();
      }
      return held.isEmpty() && maySend();
    }

    @Override
    public void send(Bytes response) {
      count(0, 0, response.length(), null);
      inOrder(() -> client.send(response));
    }

    @Override
    public void metadata(String key, String value) {
      client.metadata(key, value);
    }

    @Override
    public void complete() {
      inOrder(() -> {
        close();
        client.complete();
      });
    }

    @Override
    public void fail(RpcError why) {
      if (!isOver) {
        caller.audit(Bytes.EMPTY, why.code());
        count(0, 0, 0, why);
      }
      close();
      client.fail(why);
    }

    private void inOrder(Runnable step) {
      if (isOver) {
        return;
      } else if (isOpen()) {
        step.run();
      } else {
        held.addLast(step);
      }
    }
  }
}
