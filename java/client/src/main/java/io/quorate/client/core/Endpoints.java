package io.quorate.client.core;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/// The endpoints of a client, and the preferred one among them, which calls try first if their
/// [Route] offers no endpoint.
///
/// An endpoint never changes its index. A dropped endpoint is called only by a view that names it.
/// At least one endpoint is always in use.
final class Endpoints {
  static final int NONE = -1;

  private final Loop loop;
  private final Transport transport;
  private final List<Endpoint> all = new ArrayList<>();
  private final BitSet inUse = new BitSet();
  private int preferred;
  private int moves;
  private Runnable onFailure = () -> {};

  Endpoints(Loop loop, Transport transport, List<String> addresses) {
    this.loop = loop;
    this.transport = transport;
    addresses.forEach(each -> all.add(new Endpoint(loop, transport, each)));
    inUse.set(0, all.size());
  }

  Endpoint get(int index) {
    return all.get(index);
  }

  int[] inUse() {
    return inUse.stream().toArray();
  }

  /// The addresses of the endpoints that are in use, which excludes those that were dropped.
  List<String> addresses() {
    return inUse.stream().mapToObj(index -> all.get(index).address()).toList();
  }

  /// The number of endpoints that calls with this [View] may use: 1 if the view names an endpoint,
  /// and otherwise all that are in use.
  int count(View view) {
    return view.endpoint() == View.ANY_ENDPOINT ? inUse.cardinality() : 1;
  }

  boolean mayCall(View view, int index) {
    return view.endpoint() == View.ANY_ENDPOINT ? inUse.get(index) : view.endpoint() == index;
  }

  int first(View view) {
    return view.endpoint() == View.ANY_ENDPOINT ? preferred : view.endpoint();
  }

  /// Returns the index of the first endpoint that calls with this [View] may use and that
  /// `isWanted` accepts, or [#NONE] if there is none. The search goes in circular order from
  /// `start`.
  int find(View view, int start, IntPredicate isWanted) {
    for (int step = 0; step < all.size(); step++) {
      int index = (start + step) % all.size();
      if (mayCall(view, index) && isWanted.test(index)) {
        return index;
      }
    }
    return NONE;
  }

  /// Returns the index of the endpoint with this URL, or [#NONE] if no endpoint in use has it.
  int indexOfUrl(String url) {
    return find(View.DEFAULT, 0, index -> all.get(index).url().equals(url));
  }

  void prefer(int index) {
    preferred = find(View.DEFAULT, index, any -> true);
  }

  /// Makes an endpoint the preferred one because it is nearer or faster. Each [Route] then chooses
  /// its endpoint anew, starting from that one.
  void moveTo(int index) {
    prefer(index);
    moves++;
  }

  /// The number of times that [#moveTo] has moved the client to a nearer or faster endpoint.
  int moves() {
    return moves;
  }

  /// Lets the next calls begin with another endpoint, because the given one may be cut off.
  void avoid(int index) {
    all.get(index).doubt();
    if (preferred == index) {
      prefer(index + 1);
    }
    onFailure.run();
  }

  /// Sets the listener for failures of endpoints.
  ///
  /// @param listener runs whenever an endpoint is avoided; it must not begin a call itself
  void onFailure(Runnable listener) {
    onFailure = listener;
  }

  /// Uses exactly these addresses from now on. Calls that were sent to other addresses continue.
  void use(Collection<String> addresses) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    for (var address : addresses) {
      if (all.stream().noneMatch(each -> each.address().equals(address))) {
        all.add(new Endpoint(loop, transport, address));
      }
    }
    var dropped = new ArrayList<Endpoint>();
    for (int index = 0; index < all.size(); index++) {
      boolean isKept = addresses.contains(all.get(index).address());
      if (inUse.get(index) && !isKept) {
        dropped.add(all.get(index));
      }
      inUse.set(index, isKept);
    }
    prefer(preferred);
    dropped.forEach(Endpoint::drop);
  }

  boolean areUnused() {
    return all.stream().noneMatch(Endpoint::wasDialled);
  }

  void close() {
    all.forEach(Endpoint::close);
  }
}
