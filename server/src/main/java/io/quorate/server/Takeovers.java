package io.quorate.server;

import static java.util.Objects.requireNonNull;

import io.netty.util.NetUtil;
import io.quorate.api.quorate.TakeoverAddress;
import io.quorate.server.config.Endpoint;
import io.quorate.server.rpc.ClientPort;
import io.quorate.services.directory.TakeoverService;
import io.quorate.services.directory.TakeoverService.Due;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds the addresses of an etcd on this host as soon as the cut-over of a migration from that
/// etcd has freed them, so that etcd's clients need no new addresses. If the cut-over is undone,
/// the addresses are released again.
final class Takeovers {
  private static final Logger LOG = LoggerFactory.getLogger(Takeovers.class);

  /// The pause between two polls that ask which phase the migration from etcd has reached.
  private static final long ASK_MILLIS = 100;

  /// The pause between two attempts to bind. It is short, because writes wait meanwhile.
  private static final long BIND_MILLIS = 10;

  /// A failure to bind etcd's address is logged only after this many attempts, because etcd still
  /// holds the address while the command that stops it is running.
  private static final int QUIET_FAILURES = 300;

  private static final long ANSWER_SECONDS = 10;

  /// The URLs to take over, grouped by socket address. Each address has at most two schemes.
  private final Collection<List<Endpoint>> addresses;

  private final Map<List<Endpoint>, ClientPort> bound = new ConcurrentHashMap<>();
  private @Nullable Function<List<Endpoint>, ClientPort> portAt;
  private volatile boolean isStopped;

  Takeovers(List<Endpoint> urls) {
    addresses = urls.stream().collect(Collectors.groupingBy(Endpoint::bindAddress)).values();
  }

  void usePorts(Function<List<Endpoint>, ClientPort> factory) {
    portAt = factory;
  }

  List<ClientPort> ports() {
    return List.copyOf(bound.values());
  }

  /// Starts to follow the migration from etcd, so that each address is bound once the cut-over
  /// frees it.
  ///
  /// @param loop runs the calls of the service
  void start(TakeoverService service, Executor loop) {
    loop.execute(() -> service.report(this::states));
    for (var urls : addresses) {
      LOG.info("will listen at {} if quorate move cut-over has stopped etcd", Addresses.urls(urls));
      var error = stateOf(urls.getFirst()).getError();
      if (!error.isEmpty()) {
        LOG.warn(
            "cannot bind {} at present: {}. Check --take-over-client-urls",
            Addresses.urls(urls),
            error);
      }
      Thread.ofPlatform()
          .daemon()
          .name("quorate-takeover")
          .start(() -> follow(urls, service, loop));
    }
  }

  private List<TakeoverAddress> states() {
    return addresses.stream()
        .flatMap(List::stream)
        .flatMap(url -> {
          var state = stateOf(url);
          return forEachAddress(url).map(each -> state.setUrl(each).build());
        })
        .toList();
  }

  /// Tests whether this node could bind a URL. The test binds without listening, so an etcd that
  /// starts meanwhile can still bind the address.
  private static TakeoverAddress.Builder stateOf(Endpoint url) {
    var address = (InetSocketAddress) url.bindAddress();
    var state = TakeoverAddress.newBuilder();
    try {
      Claim.requireFree(new InetSocketAddress(address.getAddress(), 0));
    } catch (IOException e) {
      return state.setError("this host does not have that address");
    }
    try {
      Claim.requireFree(address);
      return state;
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).contains("Permission denied")
          ? state.setError("this process may not use that port")
          : state.setIsInUse(true);
    }
  }

  private static Stream<String> forEachAddress(Endpoint url) {
    if (!((InetSocketAddress) url.bindAddress()).getAddress().isAnyLocalAddress()) {
      return Stream.of(url.url());
    }
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .map(address ->
              url.scheme(url.isTls())
                  + NetUtil.toSocketAddressString(new InetSocketAddress(address, url.port()))
                  + url.group().map(group -> "/" + group).orElse(""));
    } catch (SocketException e) {
      return Stream.of(url.url());
    }
  }

  private void follow(List<Endpoint> urls, TakeoverService service, Executor loop) {
    var group = urls.getFirst().group().orElse(GroupEntry.DEFAULT);
    try {
      for (int failures = 0; !isStopped; ) {
        var answer = new ArrayBlockingQueue<Optional<Due>>(1);
        loop.execute(() -> service.askIfDue(group, answer::add));
        var due =
            Objects.requireNonNullElse(
                    answer.poll(ANSWER_SECONDS, TimeUnit.SECONDS), Optional.<Due>empty())
                .orElse(bound.containsKey(urls) ? Due.UNTIL_UNDONE : Due.NO);
        boolean isDue = due != Due.NO;
        var error = Optional.<String>empty();
        if (isDue) {
          error = bind(urls);
        } else {
          release(urls);
        }
        failures = error.isPresent() ? Math.min(failures, QUIET_FAILURES) + 1 : 0;
        if (failures == QUIET_FAILURES) {
          LOG.warn("cannot take over {} yet: {}", Addresses.urls(urls), error.orElseThrow());
        }
        if (due == Due.FOR_GOOD && bound.containsKey(urls)) {
          return;
        }
        Thread.sleep(isDue && !bound.containsKey(urls) ? BIND_MILLIS : ASK_MILLIS);
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      // The node has stopped, so this thread ends.
    }
  }

  /// Binds one of etcd's addresses and serves clients there, unless it is bound already.
  ///
  /// @return why the address could not be bound; empty on success
  private Optional<String> bind(List<Endpoint> urls) throws InterruptedException {
    if (bound.containsKey(urls)) {
      return Optional.empty();
    }
    try {
      Claim.requireFree(urls.getFirst().bindAddress());
      var port = requireNonNull(portAt).apply(urls);
      port.start();
      port.serving();
      bound.put(urls, port);
      LOG.info("listening at {} in place of etcd", Addresses.urls(urls));
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    if (isStopped) {
      release(urls);
    }
    return Optional.empty();
  }

  private void release(List<Endpoint> urls) throws InterruptedException {
    var port = bound.remove(urls);
    if (port != null) {
      port.stop();
      LOG.info("released {}", Addresses.urls(urls));
    }
  }

  /// Binds no further address. The caller closes the [#ports].
  void stop() {
    isStopped = true;
  }
}
