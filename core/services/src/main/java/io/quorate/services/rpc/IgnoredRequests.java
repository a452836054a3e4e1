package io.quorate.services.rpc;

import io.quorate.base.Bytes;

/// Ignores the requests of a stream that was refused.
public enum IgnoredRequests implements StreamRpc.Requests {
  INSTANCE;

  @Override
  public void onRequest(Bytes request) {}

  @Override
  public void onEnd() {}

  @Override
  public void onCancel() {}

  @Override
  public void onReady() {}
}
