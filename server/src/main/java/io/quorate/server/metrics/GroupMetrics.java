package io.quorate.server.metrics;

import io.quorate.base.accounts.AccountTree;
import io.quorate.node.DurationHistogram;
import io.quorate.node.Fitness;
import io.quorate.services.ServiceWiring;
import io.quorate.services.groups.GroupLoad;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.command.GroupKind;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// The metrics with a series for each group. They name groups and users, so only the listeners of
/// `--listen-metrics-urls` serve them. The owner of a group does not need access to those
/// listeners.
public final class GroupMetrics {
  /// The number of groups that get series of their own. The oldest groups are chosen, so that a
  /// group keeps its series while it exists.
  static final int MAX_GROUPS = 250;

  /// The label of the series that sums up all groups beyond [#MAX_GROUPS]. No group has this name.
  static final String OTHERS = "(others)";

  private static final List<String> LABELS = List.of("group", "owner");

  private final NodeMetrics metrics = new NodeMetrics();
  private final Optional<ServiceWiring> groups;

  /// Registers the metrics of the groups.
  ///
  /// @param groups the services of the node's groups; empty if the node is out of service
  public GroupMetrics(Optional<ServiceWiring> groups) {
    this.groups = groups;
    metrics
        .gauges(
            "quorate_group_size_bytes",
            "Size of a group on this node's disk, in bytes.",
            LABELS,
            values -> add(values, group -> (double) group.store().disk().bytesOnDisk()))
        .gauges(
            "quorate_group_size_in_use_bytes",
            "Size of a group to which its quota applies, in bytes.",
            LABELS,
            values ->
                addEach(values, _ -> true, group -> (double) group.store().disk().bytesInUse()))
        .gauges(
            "quorate_group_quota_bytes",
            "Size in use at which a group rejects writes, in bytes; +Inf if there is no "
                + "quota.",
            LABELS,
            values -> addEach(values, _ -> true, group -> quota(group.quota().limitBytes())))
        .gauges(
            "quorate_group_replica_unfit",
            "1 while this node's replica rejects calls; otherwise absent.",
            LABELS,
            values -> addEach(values, group -> group.group().fitness() != Fitness.FIT, _ -> 1))
        .counters(
            "quorate_group_calls_total",
            "Number of calls and streams that this node has passed to a group, without the "
                + "refused ones.",
            LABELS,
            values -> add(values, group -> (double) group.load().calls()))
        .gauges(
            "quorate_group_revision",
            "Newest revision of a group; it rises with each write at any node.",
            LABELS,
            values -> add(values, group -> (double) group.store().revision()));
    addTraffic(
        "request_bytes",
        "Bytes that the clients of a group have sent to this node.",
        Traffic.Totals::requestBytes);
    addTraffic(
        "response_bytes",
        "Bytes that this node has sent to the clients of a group.",
        Traffic.Totals::responseBytes);
    addTraffic(
        "refused_calls",
        "Number of calls that a rate limit or an overload has turned away. Callers who "
            + "are not logged in count as the group (strangers).",
        Traffic.Totals::refusals);
    addTraffic(
        "conflicts",
        "Number of commits at this node that were aborted by a conflict in a group.",
        Traffic.Totals::conflicts);
    metrics.histograms(
        "quorate_group_call_duration_seconds",
        "Time until this node has answered a call of a group's client, in seconds. "
            + "Streams and waits for locks do not count.",
        LABELS,
        values -> forTraffic(Traffic.Totals::latency, DurationHistogram::plus, values::add));
    addReadCounter("local", "that began at once", ServedGroup::localReads);
    addReadCounter("waiting", "that had to wait", ServedGroup::waitingReads);
    addTreeGauge(
        "sessions",
        "Number of ZooKeeper sessions in a tree.",
        tree -> tree.store().leases().ttls().size());
    addTreeGauge("znodes", "Number of znodes in a tree.", tree -> tree.treeCounts().znodes());
    addTreeGauge(
        "connections",
        "Number of connections that this replica of a tree serves.",
        tree -> tree.treeCounts().connections());
    addTreeGauge(
        "watches",
        "Number of watches at this replica of a tree.",
        tree -> tree.treeCounts().watches());
  }

  private void addTraffic(String name, String help, Function<Traffic.Totals, Long> value) {
    metrics.counters(
        "quorate_group_%s_total".formatted(name),
        help,
        LABELS,
        values -> forTraffic(value, Long::sum, (sum, labels) -> values.add((double) sum, labels)));
  }

  /// Reports a traffic value for each group in the directory, because a node also has clients of
  /// groups of which it has no replica.
  private <T> void forTraffic(
      Function<Traffic.Totals, T> value, BinaryOperator<T> plus, BiConsumer<T, String[]> series) {
    groups.ifPresent(served -> {
      var store = served.ofDefault().store();
      var owners = store.policy().owners();
      Function<String, T> valueOf = name -> value.apply(served.traffic().totalsOf(name));
      List.of(GroupEntry.DEFAULT, AccountTree.STRANGERS)
          .forEach(name -> series.accept(valueOf.apply(name), new String[] {name, ""}));
      var others = store.groups().groups();
      others.stream()
          .limit(MAX_GROUPS - 1)
          .forEach(each ->
              series.accept(
                  valueOf.apply(each.name()),
                  new String[] {each.name(), owners.getOrDefault(each.number(), "")}));
      others.stream()
          .skip(MAX_GROUPS - 1)
          .map(each -> valueOf.apply(each.name()))
          .reduce(plus)
          .ifPresent(sum -> series.accept(sum, new String[] {OTHERS, ""}));
    });
  }

  private void addReadCounter(String kind, String which, Function<ServedGroup, GroupLoad> reads) {
    metrics.counters(
        "quorate_group_%s_reads_total".formatted(kind),
        "Number of linearizable reads %s, in a group with local reads.".formatted(which),
        LABELS,
        values ->
            add(
                values,
                group -> group.waitingReads().calls() + group.localReads().calls() > 0,
                group -> (double) reads.apply(group).calls()));
  }

  private void addTreeGauge(String name, String help, ToLongFunction<ServedGroup> value) {
    metrics.gauges(
        "quorate_tree_" + name,
        help,
        LABELS,
        values ->
            add(
                values,
                group -> group.store().kind() == GroupKind.TREE,
                tree -> (double) value.applyAsLong(tree)));
  }

  /// Converts a quota to the value of a metric. An unlimited quota is shown as infinity, because
  /// dashboards divide by the quota.
  static double quota(long bytes) {
    return bytes < 0 ? Double.POSITIVE_INFINITY : (double) bytes;
  }

  private void add(NodeMetrics.Values values, ToDoubleFunction<ServedGroup> value) {
    add(values, _ -> true, value);
  }

  private void add(
      NodeMetrics.Values values,
      Predicate<ServedGroup> isMeant,
      ToDoubleFunction<ServedGroup> value) {
    add(values, isMeant, value, MAX_GROUPS);
  }

  /// Adds a series for each group, also beyond [#MAX_GROUPS]. Alerts need that, because one group's
  /// trouble disappears in a sum.
  private void addEach(
      NodeMetrics.Values values,
      Predicate<ServedGroup> isMeant,
      ToDoubleFunction<ServedGroup> value) {
    add(values, isMeant, value, Integer.MAX_VALUE);
  }

  private void add(
      NodeMetrics.Values values,
      Predicate<ServedGroup> isMeant,
      ToDoubleFunction<ServedGroup> value,
      int maxSeries) {
    groups.ifPresent(served -> {
      var owners = served.ofDefault().store().policy().owners();
      var all = served.registry().all().stream().filter(isMeant).toList();
      all.stream()
          .limit(maxSeries)
          .forEach(each ->
              values.add(
                  value.applyAsDouble(each), each.name(), owners.getOrDefault(each.number(), "")));
      if (all.size() > maxSeries) {
        values.add(all.stream().skip(maxSeries).mapToDouble(value).sum(), OTHERS, "");
      }
    });
  }

  public List<NodeMetrics.Declaration> declarations() {
    return metrics.declarations();
  }

  /// The metrics in the Prometheus format. Called on the node's loop.
  public String text() {
    return metrics.text();
  }
}
