package io.quorate.client.core;

import java.util.List;

/// All endpoints of a client, and the one that calls try first.
final class Endpoints {
  private final List<Endpoint> all;
  private int preferred;

  Endpoints(Loop loop, Transport transport, List<String> addresses) {
    all = addresses.stream().map(each -> new Endpoint(loop, transport, each)).toList();
  }

  Endpoint get(int index) {
    return all.get(index);
  }

  /// The number of endpoints that a view may call.
  int count(View view) {
    return view.endpoint() == View.ANY_ENDPOINT ? all.size() : 1;
  }

  int first(View view) {
    return view.endpoint() == View.ANY_ENDPOINT ? preferred : view.endpoint();
  }

  int following(int index, int steps) {
    return (index + steps) % all.size();
  }

  void prefer(int index) {
    preferred = index;
  }

  /// Lets the next calls begin with another endpoint, because this one may be cut off.
  void avoid(int index) {
    if (preferred == index) {
      preferred = following(index, 1);
    }
  }

  boolean areUnused() {
    return all.stream().noneMatch(Endpoint::wasDialled);
  }

  void close() {
    all.forEach(Endpoint::close);
  }
}
