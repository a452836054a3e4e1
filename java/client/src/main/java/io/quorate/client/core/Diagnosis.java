package io.quorate.client.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Explains a failed call from what its attempts have found at the endpoints. One attempt's error
/// says little: a refused connection may be one node of three, or the last one.
///
/// It claims "no quorum" only if a node's own answer supports that, because a client that reaches
/// too few nodes may be cut off itself.
final class Diagnosis {

  /// What a call knows about one endpoint.
  enum Finding {
    /// The call has found no fact about the endpoint that would explain a failure.
    NOTHING,
    /// No connection to the endpoint could be established.
    UNREACHABLE,
    /// The node has not answered the request.
    SILENT,
    /// The node has given up on the request. It may lack a quorum, or be overloaded.
    TIMED_OUT,
    /// The node knows no leader at this moment. An election may be under way.
    LEADERLESS,
    /// The node has waited for a leader until its own time limit.
    WITHOUT_QUORUM;

    /// Returns what the error of a request that was sent shows about its endpoint.
    static Finding in(CallError why) {
      var reason = why.reason();
      return reason == null
          ? NOTHING
          : switch (reason) {
            case TIMED_OUT -> TIMED_OUT;
            case NO_LEADER -> LEADERLESS;
            case NO_LEADER_IN_TIME, TIMED_OUT_DISCONNECTED -> WITHOUT_QUORUM;
            default -> NOTHING;
          };
    }
  }

  private record Entry(String address, Finding finding) {}

  private final int endpoints;
  private final List<Entry> entries = new ArrayList<>();

  /// Creates a diagnosis without findings.
  ///
  /// @param endpoints the number of endpoints that the call may use, tried or not
  Diagnosis(int endpoints) {
    this.endpoints = endpoints;
  }

  void add(String address, Finding finding) {
    entries.add(new Entry(address, finding));
  }

  /// Returns the cause of the failure in words, or an empty string if the findings add nothing to
  /// the error.
  String text() {
    long unreachable = count(Finding.UNREACHABLE);
    long silent = count(Finding.SILENT);
    if (endpoints > 1 && unreachable + silent == endpoints) {
      var none = "none of %s nodes answers".formatted(endpoints);
      return silent == 0 || unreachable == 0
          ? none
          : "%s, and %s of them cannot be reached".formatted(none, unreachable);
    }
    if (endpoints > 1 && unreachable > endpoints / 2) {
      var fact = "%s of %s nodes cannot be reached".formatted(unreachable, endpoints);
      long witnesses =
          count(Finding.WITHOUT_QUORUM) + count(Finding.LEADERLESS) + count(Finding.TIMED_OUT);
      return witnesses > 0 ? "no quorum: " + fact : fact + ", and a quorum needs a majority";
    }
    var isolated = firstWith(Finding.WITHOUT_QUORUM);
    if (isolated.isPresent()) {
      return "no quorum: %s is cut off from the majority, or the majority is down"
          .formatted(isolated.get());
    }
    return firstWith(Finding.TIMED_OUT)
        .map(node ->
            "check the load of %s, and that it reaches a majority of the nodes".formatted(node))
        .orElse("");
  }

  private long count(Finding finding) {
    return entries.stream().filter(each -> each.finding == finding).count();
  }

  /// The address of the first endpoint with the given finding.
  private Optional<String> firstWith(Finding finding) {
    return entries.stream().filter(each -> each.finding == finding).findFirst().map(Entry::address);
  }
}
