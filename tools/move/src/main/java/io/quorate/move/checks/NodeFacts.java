package io.quorate.move.checks;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberListRequest;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.TakeoversRequest;
import io.quorate.api.quorate.TakeoversResponse;
import io.quorate.base.Risk;
import io.quorate.move.calls.MemberClient;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// What a node of Quorate has said about itself.
///
/// @param urls the URLs that it advertises, those with TLS first
/// @param quota the storage quota of the move's group, in bytes
/// @param hasGateway whether it serves the API as JSON
record NodeFacts(
    String name, List<Url> urls, TakeoversResponse report, long quota, boolean hasGateway) {
  /// Asks all nodes of Quorate about themselves. Nodes that do not answer are left out of the
  /// result.
  static List<NodeFacts> askAll(Target target, Findings findings) {
    var nodes = new ArrayList<NodeFacts>();
    var members =
        target
            .members()
            .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    for (var member : members.getMembersList()) {
      try {
        nodes.add(ask(member, target));
      } catch (MoveException e) {
        findings.risk(
            Risk.UNCHECKED,
            "the node %s of Quorate cannot be checked: %s",
            member.getName(),
            e.getMessage());
      }
    }
    return nodes;
  }

  /// Asks one node, at the first of its URLs that answers. URLs with TLS are tried first, because
  /// they show the node's certificate. A node may also advertise URLs that it has not taken over
  /// yet.
  private static NodeFacts ask(Member member, Target target) {
    var urls =
        Url.parseAll(member.getClientURLsList()).stream()
            .sorted(Comparator.comparing(url -> !url.isTls()))
            .toList();
    var failure = new MoveException("it advertises no URL");
    for (var url : urls) {
      try (var node = target.members().side().connect(url)) {
        var report =
            node.call(EtcdMoveGrpc.getTakeoversMethod(), TakeoversRequest.getDefaultInstance());
        var own =
            Stream.concat(Stream.of(url), urls.stream().filter(each -> !isTakenOver(each, report)));
        return new NodeFacts(
            member.getName(),
            own.distinct().toList(),
            report,
            node.status().getDbSizeQuota(),
            hasGateway(node));
      } catch (MoveException e) {
        failure = url.equals(urls.getFirst()) ? e : failure;
      }
    }
    throw failure;
  }

  private static boolean isTakenOver(Url url, TakeoversResponse report) {
    return Url.parseAll(report.getUrlsList()).stream().anyMatch(each -> each.port() == url.port());
  }

  /// Whether a server has the JSON gateway. The gateway refuses this request because of its HTTP
  /// method, whereas a server without the gateway answers 404.
  static boolean hasGateway(MemberClient server) {
    return server.get("/v3/maintenance/status").status() != 404;
  }

  /// The URL at which the node has answered.
  Url url() {
    return urls.getFirst();
  }

  /// The URLs in the node's `--take-over-client-urls`.
  List<Url> takeovers() {
    return Url.parseAll(report.getUrlsList());
  }
}
