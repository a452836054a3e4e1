package io.quorate.server.config;

import io.quorate.services.etcd.EtcdServices;

/// The versions of Quorate and of the etcd API.
public final class Version {
  public static final String QUORATE = "0.10.0";

  /// The reported version of etcd. Some clients depend on it.
  public static final String ETCD_API = EtcdServices.API_VERSION;

  private Version() {}
}
