package io.quorate.server.gateway;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.quorate.server.http.Exchange;
import io.quorate.server.http.HttpApi;
import io.quorate.server.rpc.RpcServices;
import io.quorate.services.etcd.EtcdServices;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Finds the method of an HTTP request and starts its call. Used on all loops of connections.
public final class Gateway implements HttpApi, AutoCloseable {
  private static final Status NO_PATH = Status.NOT_FOUND.withDescription("Not Found");
  private static final Status NO_POST = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

  private static final String ETCD_STATUS = "/maintenance/status";

  private final RpcServices services;
  private final ParserThread parser;
  private final Map<String, Route> routes = new HashMap<>();
  private BooleanSupplier turnsAway = () -> false;

  public Gateway(RpcServices services, int maxRequestBytes) {
    this.services = services;
    this.parser = new ParserThread(maxRequestBytes + EtcdServices.MESSAGE_OVERHEAD);
  }

  /// Closes the connections of etcd's clients at their next request while a condition holds. Such
  /// clients try another node if a connection fails, but not after an error response.
  ///
  /// @param condition evaluated on the connection's loop
  public void turnAwayWhile(BooleanSupplier condition) {
    turnsAway = condition;
  }

  /// Whether a request comes from one of etcd's clients, which can try another node. A web page can
  /// use only this node, so it gets an error response instead of a closed connection.
  private static boolean isOfEtcdClient(Exchange exchange) {
    return !exchange.path().startsWith(Routes.OWN_PREFIX)
        && !exchange.path().endsWith(ETCD_STATUS)
        && !exchange.request().headers().contains(HttpHeaderNames.ORIGIN);
  }

  /// The routes by path. The first request fills the map, so that the start of a node does not pay
  /// for it.
  private synchronized Map<String, Route> routes() {
    if (routes.isEmpty()) {
      var served = services.methods();
      for (var service : EtcdServices.SERVICES) {
        for (var method : service.getMethods()) {
          var definition = served.get(method.getFullMethodName());
          if (definition != null) {
            var route = new Route(method, definition);
            Routes.of(method.getFullMethodName()).forEach(path -> routes.put(path, route));
          }
        }
      }
    }
    return routes;
  }

  @Override
  public boolean serves(String path) {
    return Routes.PREFIXES.stream().anyMatch(path::startsWith);
  }

  @Override
  public int maxFrameBytes() {
    return parser.maxJsonBytes();
  }

  @Override
  public Exchange.Listener start(Exchange exchange) {
    var route = routes().get(exchange.path());
    if (route == null) {
      JsonErrors.respond(exchange, NO_PATH);
    } else if (turnsAway.getAsBoolean() && isOfEtcdClient(exchange)) {
      exchange.abort();
    } else if (exchange.isWebSocket() || exchange.request().method().equals(HttpMethod.POST)) {
      return new JsonCall(exchange, route, parser, services.certificatesNameUsers()).start();
    } else {
      JsonErrors.respond(exchange, NO_POST);
    }
    return Exchange.Listener.DISCARDING;
  }

  /// Ends the parser's thread. Called on any thread.
  @Override
  public void close() {
    parser.close();
  }
}
