package io.quorate.client.core.recipes;

import io.grpc.Status;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.quorate.ReadVersionRequest;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// One state of one group: its part of a read version, or the state that a transaction reads.
///
/// @param number the number of the group; 0 for `default`
public record GroupVersion(long cluster, int number, long revision) {
  /// The longest time for which a node is expected to hold a request for a read version. The client
  /// does not ask a second node in that time, because that node would pause the writers again.
  private static final long USUAL_WAIT = 2 * Loop.SECOND;

  /// The state that a read of the newest revision has seen.
  static GroupVersion of(ResponseHeader header) {
    return new GroupVersion(header.getClusterId(), header.getGroup(), header.getRevision());
  }

  /// The states of a read version, by the name of their group.
  public static NavigableMap<String, GroupVersion> allOf(ReadVersionResponse version) {
    var all = new TreeMap<String, GroupVersion>();
    long cluster = version.getHeader().getClusterId();
    for (var each : version.getGroupsList()) {
      all.put(each.getGroup(), new GroupVersion(cluster, each.getNumber(), each.getRevision()));
    }
    return all;
  }

  /// Asks the cluster for a read version of some groups.
  public static Promise<ReadVersionResponse> request(Task task, Collection<String> groups) {
    var names = List.copyOf(new TreeSet<>(groups));
    var request = ReadVersionRequest.newBuilder().addAllGroups(names).build();
    return task.inGroup(names.get(0))
        .readAfterCancellations(names, TransactionsGrpc.getReadVersionMethod(), request)
        .waitingAtNode(Math.min(USUAL_WAIT, task.view().timeout() / 4))
        .start();
  }

  /// Asks for a read version that has the task's group, the `known` groups, and all groups that a
  /// directory lists at that version.
  ///
  /// @param directory keys in the task's group whose values are names of groups
  public static Promise<ReadVersionResponse> requestListed(
      Task task, Collection<String> known, Keys directory) {
    var groups = new TreeSet<>(known);
    groups.add(task.view().group());
    return request(task, groups)
        .then(version ->
            Objects.requireNonNull(allOf(version).get(task.view().group()))
                .read(task, directory.range().build())
                .then(found -> {
                  var listed =
                      found.getKvsList().stream()
                          .map(each -> each.getValue().toStringUtf8())
                          .toList();
                  try {
                    listed.forEach(task.view()::inGroup);
                  } catch (IllegalArgumentException e) {
                    return Promise.failed(
                        CallError.refused(
                            Status.INVALID_ARGUMENT, "in the list of groups, " + e.getMessage()));
                  }
                  return groups.addAll(listed)
                      ? requestListed(task, groups, directory)
                      : Promise.of(version);
                }));
  }

  /// Reads this state of the task's group. The nearest replica answers alone, unless it lags.
  public Promise<RangeResponse> read(Task task, RangeRequest request) {
    var pinned = request.toBuilder().setRevision(revision).build();
    return read(task, pinned, ReadLevel.EVENTUAL)
        .recover(why ->
            why.is(Status.Code.OUT_OF_RANGE)
                ? read(task, pinned, ReadLevel.LINEARIZABLE)
                : Promise.failed(why));
  }

  private Promise<RangeResponse> read(Task task, RangeRequest pinned, ReadLevel level) {
    return KeyValueCalls.range(task.with(task.view().reading(level)), pinned)
        .then(found ->
            isOfSameGroup(of(found.getHeader()))
                ? Promise.of(found)
                : Promise.failed(replaced(task.view().group())));
  }

  boolean isOfSameGroup(GroupVersion other) {
    return cluster == other.cluster && number == other.number;
  }

  static CallError replaced(String group) {
    return CallError.refused(
        Status.OUT_OF_RANGE,
        "the revision belongs to another cluster, or group %s has been replaced since: read the current state"
            .formatted(group));
  }
}
