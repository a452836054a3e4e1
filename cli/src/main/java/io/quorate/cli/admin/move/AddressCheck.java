package io.quorate.cli.admin.move;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberListRequest;
import io.quorate.api.StatusRequest;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.TakeoversRequest;
import io.quorate.server.config.Endpoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks that the clients of etcd will reach the group at their old URLs, with their old trust.
final class AddressCheck {
  /// A node of Quorate that has answered.
  ///
  /// @param takeovers its `--take-over-client-urls`, with their groups
  private record Node(String name, String url, List<String> takeovers) {}

  private final Etcd etcd;
  private final Target target;
  private final Findings findings;
  private final List<Node> nodes = new ArrayList<>();

  AddressCheck(Etcd etcd, Target target, Findings findings) {
    this.etcd = etcd;
    this.target = target;
    this.findings = findings;
  }

  /// The URLs that the members of etcd advertise, and those that the commands use.
  static List<String> oldUrls(Etcd etcd) {
    var advertised =
        etcd.memberList().stream()
            .flatMap(member -> member.getClientURLsList().stream())
            .filter(url -> url.startsWith("http"));
    return Stream.concat(advertised, etcd.members().urls().stream()).distinct().toList();
  }

  void run(List<OldAddress> addresses) {
    target
        .members()
        .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList()
        .forEach(this::ask);
    for (var address : addresses) {
      checkHolder(address);
      checkSuccessor(address.url());
    }
  }

  /// Prefers a URL with TLS, where the certificate of the node can be seen.
  private void ask(Member member) {
    var url =
        member.getClientURLsList().stream()
            .filter(each -> each.startsWith("http"))
            .max(Comparator.comparing(each -> each.startsWith("https")));
    try (var node =
        new Connection(
            url.orElseThrow(() -> new MoveException("it advertises no URL")),
            target.access(),
            Map.of())) {
      nodes.add(
          new Node(
              member.getName(),
              node.url(),
              node.call(EtcdMoveGrpc.getTakeoversMethod(), TakeoversRequest.getDefaultInstance())
                  .getUrlsList()));
    } catch (MoveException e) {
      findings
          .warnings()
          .add(
              "the node %s of Quorate cannot be checked: %s"
                  .formatted(member.getName(), e.getMessage()));
    }
  }

  private void checkHolder(OldAddress address) {
    switch (address.probe()) {
      case ETCD -> {}
      case NOBODY ->
          findings
              .warnings()
              .add(
                  "no etcd listens at %s now: the stop command must keep that member from starting"
                      .formatted(address.url()));
      case QUORATE, ANOTHER_CLUSTER ->
          findings
              .problems()
              .add(
                  "another cluster answers at %s, so the end of etcd cannot be seen there: run this command where the URL leads to etcd, or add --ignore-url"
                      .formatted(address.url()));
      case UNKNOWN ->
          findings
              .problems()
              .add(
                  "the end of etcd cannot be seen at %s. If that member can never serve again, add --ignore-url"
                      .formatted(address.trouble()));
    }
  }

  private void checkSuccessor(String url) {
    var old = Connection.endpointOf(url);
    for (var node : nodes) {
      var taken = node.takeovers.stream().filter(each -> isAddressOf(each, old)).toList();
      if (!taken.isEmpty()) {
        checkTakeover(old, node, taken);
        return;
      }
    }
    findings
        .warnings()
        .add(
            "no node has %s in --take-over-client-urls: the stop command must lead that address to %s"
                .formatted(
                    url, target.isDefault() ? "Quorate" : "a URL of the group " + target.group()));
    if (old.isTls()
        && nodes.stream().map(node -> certificateTrouble(node, old)).noneMatch(Optional::isEmpty)) {
      findings
          .problems()
          .add(
              "no node of Quorate has a certificate that fits %s, or accepts that of the client"
                  .formatted(url));
    }
  }

  private static String withoutGroup(String takeover) {
    return takeover.replaceFirst("(//[^/]+)/.*", "$1");
  }

  private static boolean isAddressOf(String takeover, Endpoint old) {
    var bound = Connection.endpointOf(withoutGroup(takeover));
    try {
      return bound.port() == old.port()
          && List.of(InetAddress.getAllByName(old.host()))
              .contains(InetAddress.getByName(bound.host()));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private void checkTakeover(Endpoint old, Node node, List<String> taken) {
    var path = target.isDefault() ? "" : "/" + target.group();
    var scheme = old.scheme(old.isTls());
    if (taken.stream()
        .noneMatch(each -> each.startsWith(scheme) && each.equals(withoutGroup(each) + path))) {
      findings
          .problems()
          .add(
              "the node %s would serve %s as %s: give it a URL like %s%s in --take-over-client-urls"
                  .formatted(node.name, old, taken.getFirst(), old, path));
    } else if (!old.isTls()) {
      findings.passed().add("the node %s takes over %s".formatted(node.name, old));
    } else {
      certificateTrouble(node, old)
          .ifPresentOrElse(
              why ->
                  findings
                      .problems()
                      .add(
                          "the clients of %s could not use the node %s: %s"
                              .formatted(old, node.name, why)),
              () ->
                  findings
                      .passed()
                      .add(
                          "the node %s takes over %s, and the certificates fit"
                              .formatted(node.name, old)));
    }
  }

  /// Connects to the node as a client of the old URL would. All client URLs of a node have the same
  /// certificate.
  private Optional<String> certificateTrouble(Node node, Endpoint old) {
    if (!node.url.startsWith("https")) {
      return Optional.of("it advertises no https URL, at which its certificate could be checked");
    }
    try (var connection = new Connection(node.url, etcd.access(), Map.of(), old.host())) {
      var _ =
          connection.callOnce(
              MaintenanceGrpc.getStatusMethod(),
              StatusRequest.getDefaultInstance(),
              etcd.access().timeout());
      return Optional.empty();
    } catch (MoveException e) {
      return e.isAnswer() ? Optional.empty() : Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
