package io.quorate.server.gateway;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import io.quorate.node.etcd.EtcdServices;
import io.quorate.server.http.Exchange;
import io.quorate.server.http.HttpApi;
import io.quorate.server.rpc.RpcServices;
import java.util.HashMap;
import java.util.Map;

/// Finds the method of an HTTP request and starts its call. Used on the node's loop.
public final class Gateway implements HttpApi, AutoCloseable {
  private static final Status NO_PATH = Status.NOT_FOUND.withDescription("Not Found");
  private static final Status NO_POST = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

  private final RpcServices services;
  private final ParserThread parser;
  private final Map<String, Route> routes = new HashMap<>();

  public Gateway(RpcServices services, int maxRequestBytes) {
    this.services = services;
    this.parser = new ParserThread(maxRequestBytes + EtcdServices.MESSAGE_OVERHEAD);
  }

  /// Filled by the first request, so that the start of a node does not pay for it.
  private Map<String, Route> routes() {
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
    } else if (exchange.isWebSocket() || exchange.request().method().equals(HttpMethod.POST)) {
      return new JsonCall(exchange, route, parser, services.unfinished()).start();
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
