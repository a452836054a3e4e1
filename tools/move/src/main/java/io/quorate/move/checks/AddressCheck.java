package io.quorate.move.checks;

import io.quorate.move.calls.Side;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Url;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Checks that the clients of etcd will reach the group at their old URLs, and that their old TLS
/// settings will trust the nodes.
record AddressCheck(Side etcd, Target target, List<NodeFacts> nodes, Findings findings) {

  void run(Collection<Url> oldUrls) {
    for (var node : nodes) {
      node.report().getAddressesList().stream()
          .filter(each -> !each.getError().isEmpty() && isOfGroup(each.getUrl()))
          .forEach(each ->
              findings.problem(
                  "the node %s cannot bind %s: %s. Start it on the host and in the network of that"
                      + " member. If the stop command moves the address to the node, take over"
                      + " 0.0.0.0",
                  node.name(), each.getUrl(), each.getError()));
    }
    oldUrls.forEach(this::checkSuccessor);
  }

  private String path() {
    return target.isDefault() ? "" : "/" + target.group();
  }

  private boolean isOfGroup(String url) {
    return Url.parse(url).filter(each -> each.path().equals(path())).isPresent();
  }

  /// Checks that some node takes over an old URL of etcd. All nodes are looked at, because several
  /// may take over the same loopback address, each on its own host.
  private void checkSuccessor(Url old) {
    boolean isTaken = false;
    for (var node : nodes) {
      var taken =
          node.takeovers().stream()
              .filter(each ->
                  each.port() == old.port() && etcd.network().resolvesTo(old.host(), each.host()))
              .toList();
      if (!taken.isEmpty()) {
        isTaken = true;
        checkTakeover(old, node, taken);
      }
    }
    if (isTaken) {
      return;
    }
    findings.warn(
        "no node has %s in --take-over-client-urls: the stop command must route that address to %s",
        old, target.isDefault() ? "Quorate" : "a URL of the group " + target.group());
    if (old.isTls() && nodes.stream().allMatch(node -> certificateError(node, old).isPresent())) {
      findings.problem(
          "no node of Quorate has a certificate that fits %s, or accepts that of the client", old);
    }
  }

  private void checkTakeover(Url old, NodeFacts node, List<Url> taken) {
    var fitting =
        taken.stream()
            .filter(each -> each.isTls() == old.isTls() && each.path().equals(path()))
            .findFirst();
    if (fitting.isEmpty()) {
      findings.problem(
          "the node %s would serve %s as %s: give it a URL like %s%s in --take-over-client-urls",
          node.name(), old, taken.getFirst(), old, path());
      return;
    }
    var error = old.isTls() ? certificateError(node, old) : Optional.<String>empty();
    var state =
        node.report().getAddressesList().stream()
            .filter(each -> Url.parse(each.getUrl()).equals(fitting))
            .findFirst()
            .orElseThrow();
    if (error.isPresent()) {
      findings.problem(
          "the clients of %s could not use the node %s: %s", old, node.name(), error.get());
    } else if (state.getIsInUse()) {
      findings.ok(
          "the node %s takes over %s%s",
          node.name(), old, old.isTls() ? ", and the certificates fit" : "");
    } else if (state.getError().isEmpty()) {
      findings.warn(
          "nothing listens at %s on the host of the node %s, so the clients of etcd may not reach"
              + " the node there",
          old, node.name());
    }
  }

  /// Connects to a node as a client of the old URL would, and returns the error if that fails. It
  /// is enough to try one URL, because all client URLs of a node have the same certificate.
  private Optional<String> certificateError(NodeFacts node, Url old) {
    return node.url().isTls()
        ? etcd.refusal(node.url(), old.host(), true)
        : Optional.of("it advertises no https URL, at which its certificate could be checked");
  }
}
