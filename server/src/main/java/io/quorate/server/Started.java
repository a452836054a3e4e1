package io.quorate.server;

import io.quorate.services.ServiceWiring;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.RpcMethods;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the start of a node has produced.
///
/// @param rpcs the methods for clients
/// @param groups empty if the node is out of service
/// @param outOfService the reason why the node is permanently out of service, or null
record Started(RpcMethods rpcs, Optional<ServiceWiring> groups, @Nullable String outOfService) {
  static Started serving(ServiceWiring groups) {
    return new Started(groups.rpcs(), Optional.of(groups), null);
  }

  /// The result of a start with damaged data. The process keeps running, so that it does not
  /// restart in vain, but refuses all requests.
  static Started damaged(Exception damage) {
    var why = damage.getMessage() + "; put the files back if you have moved or replaced any";
    return new Started(EtcdServices.outOfService(why), Optional.empty(), why);
  }

  boolean isInService() {
    return outOfService == null;
  }
}
