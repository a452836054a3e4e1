package io.quorate.move;

import io.quorate.move.ports.Link;
import io.quorate.move.ports.Url;
import java.util.Map;

/// A member of etcd, or a node of Quorate.
interface FakeServer {
  /// @return a message, or the responses of a stream
  Object answer(Url url, String method, Object request, Map<String, String> headers);

  Link.Page get(String path);

  boolean demandsCertificate();
}
