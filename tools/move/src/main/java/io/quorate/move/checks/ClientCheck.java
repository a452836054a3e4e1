package io.quorate.move.checks;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.StatusRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.TakeoversResponse;
import io.quorate.base.Risk;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Side;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that Quorate's nodes will treat clients as etcd's members do. It compares whether a
/// client needs a certificate, the limits of requests, the storage quota, and the APIs that are
/// served.
///
/// etcd reports few of its flags, so the check finds their effects with calls that only read.
///
/// @param voters the addresses of all members that serve clients, because their flags may differ
record ClientCheck(
    Side etcd, Side quorate, List<OldAddress> voters, List<NodeFacts> nodes, Findings findings) {
  /// How much a gRPC message may exceed `--max-request-bytes`, both in etcd and in Quorate.
  private static final int MESSAGE_OVERHEAD = 512 << 10;

  /// The number of the protobuf field that pads a request to a given size. No message of etcd has
  /// this field, so etcd ignores it.
  private static final int PADDING_FIELD = 1_000;

  void run() {
    attempt("who is admitted", Risk.UNCHECKED, this::checkAdmission);
    attempt("the limits of requests", null, this::checkLimits);
    attempt("the quota", null, this::checkQuota);
    attempt("the APIs in use", Risk.UNCHECKED, this::checkApis);
  }

  /// Runs one check, and reports it as not compared if it cannot be completed.
  ///
  /// @param risk the risk of leaving the check out; null if a difference would only make calls
  ///   fail, so that a warning is enough
  private void attempt(String subject, @Nullable Risk risk, Runnable check) {
    try {
      if (voters.isEmpty() || nodes.isEmpty()) {
        throw new MoveException("no member of etcd or no node of Quorate has answered");
      }
      check.run();
    } catch (MoveException e) {
      if (risk == null) {
        findings.warn("not compared: %s. %s", subject, e.getMessage());
      } else {
        findings.risk(risk, "not compared: %s. %s", subject, e.getMessage());
      }
    }
  }

  private void checkAdmission() {
    compareAdmission(etcd, voters.stream().map(OldAddress::url).toList(), quorate, nodes, findings);
  }

  /// Compares whether both sides admit clients without a certificate. etcd counts as demanding a
  /// certificate if any of its URLs does, because its other URLs may be reachable only locally.
  static void compareAdmission(
      Side etcd, List<Url> urls, Side quorate, List<NodeFacts> nodes, Findings findings) {
    boolean etcdAdmits = urls.stream().allMatch(url -> admitsStrangers(etcd, url));
    int before = findings.count();
    for (var node : nodes) {
      if (etcdAdmits && !admitsStrangers(quorate, node.url())) {
        // The node needs no warning if it takes over a URL without TLS, because such a URL asks for
        // no certificate.
        if (node.takeovers().isEmpty() || node.takeovers().stream().allMatch(Url::isTls)) {
          findings.warn(
              "etcd admits clients without a certificate, but the node %s refuses them: compare"
                  + " --trusted-ca-file",
              node.name());
        }
      } else if (!etcdAdmits) {
        node.urls().stream()
            .filter(url -> admitsStrangers(quorate, url))
            .forEach(url ->
                findings.risk(
                    Risk.OPEN_ACCESS,
                    "etcd demands a client certificate, but the node %s admits everybody at %s:"
                        + " give it https URLs, and etcd's --trusted-ca-file and"
                        + " --client-cert-auth",
                    node.name(),
                    url));
      }
    }
    if (findings.count() == before) {
      findings.ok("both sides %s clients without a certificate", etcdAdmits ? "admit" : "refuse");
    }
  }

  /// Whether a server admits clients without a certificate. After a refusal, this tries again with
  /// the certificate, because a server that has just gone down must not count as one that refuses.
  private static boolean admitsStrangers(Side side, Url url) {
    if (side.refusal(url, url.host(), false).isEmpty()) {
      return true;
    }
    side.refusal(url, url.host(), true)
        .ifPresent(error -> {
          throw new MoveException(error);
        });
    return false;
  }

  private void checkLimits() {
    var reports = nodes.stream().map(NodeFacts::report).toList();
    int operations = reports.stream().mapToInt(TakeoversResponse::getMaxTxnOps).min().orElseThrow();
    int bytes =
        reports.stream().mapToInt(TakeoversResponse::getMaxRequestBytes).min().orElseThrow();
    int before = findings.problems().size();
    if (anyAccepts(KVGrpc.getTxnMethod(), transactionOf(operations + 1))) {
      findings.problem(
          "etcd accepts transactions with more than %s operations, but Quorate does not: start all"
              + " nodes with etcd's --max-txn-ops",
          operations);
    }
    if (anyAccepts(MaintenanceGrpc.getStatusMethod(), requestOf(bytes + MESSAGE_OVERHEAD))) {
      findings.problem(
          "etcd accepts requests of more than %s bytes, but Quorate does not: start all nodes with"
              + " etcd's --max-request-bytes",
          bytes);
    }
    if (findings.problems().size() == before) {
      findings.ok("Quorate accepts requests and transactions as large as etcd does");
    }
  }

  /// Builds a transaction that tests the limit on the number of operations. The operations are in
  /// its failure branch, so etcd counts them but never runs them: a transaction without a condition
  /// always succeeds.
  private static TxnRequest transactionOf(int operations) {
    var read =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(Etcd.FIRST_KEY));
    return TxnRequest.newBuilder()
        .addAllFailure(Collections.nCopies(operations, read.build()))
        .build();
  }

  private static StatusRequest requestOf(int bytes) {
    var padding =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[bytes]));
    return StatusRequest.newBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder().addField(PADDING_FIELD, padding.build()).build())
        .build();
  }

  private <Q> boolean anyAccepts(MethodDescriptor<Q, ?> method, Q request) {
    for (var member : voters) {
      try {
        var _ = member.connection().call(method, request);
        return true;
      } catch (MoveException e) {
        if (!e.is(Failure.TOO_MANY_OPS, Failure.REQUEST_TOO_LARGE)) {
          throw e;
        }
      }
    }
    return false;
  }

  /// Warns of nodes whose quota is below etcd's. The smallest quota among etcd's members counts,
  /// because that member raises the alarm for the whole cluster.
  private void checkQuota() {
    long ofEtcd = voters.stream().mapToLong(ClientCheck::quotaOf).min().orElseThrow();
    var smaller = nodes.stream().filter(node -> node.quota() > 0 && node.quota() < ofEtcd).toList();
    smaller.forEach(node ->
        findings.warn(
            "the quota is %s in etcd, but only %s bytes at the node %s: give it etcd's"
                + " --quota-backend-bytes",
            ofEtcd == Long.MAX_VALUE ? "unlimited" : ofEtcd + " bytes", node.quota(), node.name()));
    if (smaller.isEmpty()) {
      findings.ok("the quota of Quorate is at least that of etcd");
    }
  }

  /// The quota of a member in bytes. Before etcd 3.6, the status lacks it, so it is read from the
  /// metrics. A negative quota means no limit.
  private static long quotaOf(OldAddress member) {
    long quota = member.status().getDbSizeQuota();
    if (quota == 0) {
      quota =
          Etcd.metric(member.connection(), "etcd_server_quota_backend_bytes")
              .orElseThrow(() -> new MoveException(member.url() + " shows no metrics"));
    }
    return quota < 0 ? Long.MAX_VALUE : quota;
  }

  /// Looks for keys in etcd's v2 API, which Quorate does not have, and for nodes that lack the JSON
  /// gateway. The gRPC calls need no check, because Quorate has all those that clients need.
  private void checkApis() {
    int before = findings.count();
    for (var member : voters) {
      var keys = member.connection().get("/v2/keys");
      if (keys.status() != 404 && (keys.status() != 200 || keys.text().contains("\"nodes\""))) {
        findings.risk(
            Risk.V2_KEYS,
            "etcd %s keys of the v2 API, which Quorate lacks, so they do not move: see %s/v2/keys,"
                + " and switch their clients to v3 first",
            keys.status() == 200 ? "has" : "may have",
            member.url());
        break;
      }
    }
    if (voters.stream().anyMatch(member -> NodeFacts.hasGateway(member.connection()))) {
      nodes.stream()
          .filter(node -> !node.hasGateway())
          .forEach(node ->
              findings.warn(
                  "etcd serves its API as JSON, but the node %s does not: remove its"
                      + " --enable-grpc-gateway=false",
                  node.name()));
    }
    if (findings.count() == before) {
      findings.ok("etcd serves no keys through an API that Quorate lacks");
    }
  }
}
