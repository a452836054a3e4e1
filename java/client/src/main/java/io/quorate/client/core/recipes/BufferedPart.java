package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ReservedRange;
import io.quorate.api.quorate.SeenRange;
import io.quorate.client.core.Done;
import io.quorate.client.core.GroupState;
import io.quorate.client.core.History;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a transaction has read and will write in one group.
final class BufferedPart {
  /// The keys that the store has returned for a range, and the part of that range which they cover.
  record Page(Keys covered, List<KeyValue> stored) {}

  final BufferedWrites writes = new BufferedWrites();

  /// The stored keys of each range that was read.
  final Map<Keys, List<KeyValue>> reads = new LinkedHashMap<>();

  /// The state that all reads see; null until the first read has chosen it.
  private @Nullable GroupVersion version;

  /// The group's `History` at the first read.
  private @Nullable History history;

  /// Ends when the first read has ended.
  private Promise<Done> firstRead = Promise.done();

  /// Creates an empty part.
  ///
  /// @param version the state to read; null to let the first read choose it
  BufferedPart(@Nullable GroupVersion version) {
    this.version = version;
  }

  boolean isUsed() {
    return !reads.isEmpty() || !writes.isEmpty();
  }

  /// The number of the group from which the reads came; 0 for `default`, and without reads.
  int number() {
    return version == null || reads.isEmpty() ? 0 : version.number();
  }

  /// Whether the group's data have been replaced since the first read.
  boolean isOutdated(GroupState group) {
    return history != null && !history.equals(group.history());
  }

  /// Reads the stored keys of a range, until enough are left after the transaction's own deletes.
  ///
  /// @param task its level applies if this is the first read in the group
  /// @param limit 0 for all keys
  Promise<Page> read(Task task, Keys keys, long limit, boolean isDescending) {
    if (keys.isSingle() && writes.overwrites(keys.key())) {
      return Promise.of(new Page(keys, List.of()));
    } else if (limit <= 0 || keys.isSingle()) {
      var known = reads.get(keys);
      return known == null
          ? fetch(task, keys.range().build()).map(found -> note(keys, found.getKvsList()))
          : Promise.of(new Page(keys, known));
    }
    return readPages(task, keys, limit, isDescending, new ArrayList<>());
  }

  /// Reads the next page of a range with a limit. Each page is at least as long as all earlier ones
  /// together, so that few pages are needed to pass many deleted keys.
  private Promise<Page> readPages(
      Task task, Keys keys, long limit, boolean isDescending, List<KeyValue> stored) {
    var rest = stored.isEmpty() ? keys : keys.beyond(lastKey(stored), isDescending);
    var request = rest.range().setLimit(Math.max(limit, stored.size()));
    if (isDescending) {
      request.setSortOrder(RangeRequest.SortOrder.DESCEND);
    }
    return fetch(task, request.build())
        .then(found -> {
          stored.addAll(found.getKvsList());
          if (stored.stream().filter(each -> !writes.removes(each.getKey())).count() >= limit) {
            return Promise.of(note(keys.through(lastKey(stored), isDescending), stored));
          }
          return found.getMore()
              ? readPages(task, keys, limit, isDescending, stored)
              : Promise.of(note(keys, stored));
        });
  }

  private static ByteString lastKey(List<KeyValue> stored) {
    return stored.get(stored.size() - 1).getKey();
  }

  private Page note(Keys covered, List<KeyValue> stored) {
    reads.put(covered, stored);
    return new Page(covered, stored);
  }

  private Promise<RangeResponse> fetch(Task task, RangeRequest request) {
    if (!firstRead.hasEnded()) {
      return firstRead.then(done -> fetch(task, request));
    }
    var result =
        (version == null ? KeyValueCalls.range(task, request) : version.read(task, request))
            .map(found -> {
              if (history == null) {
                history = task.group().history();
                version = version == null ? GroupVersion.of(found.getHeader()) : version;
              }
              return found;
            });
    if (version == null) {
      firstRead = result.ended();
    }
    return result;
  }

  GroupPart.Builder encodeReads(String group) {
    var part = GroupPart.newBuilder().setGroup(group).setNumber(number());
    reads.forEach((keys, stored) ->
        part.addReads(
            SeenRange.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setCount(stored.size())
                .setRevision(Objects.requireNonNull(version).revision())));
    return part;
  }

  /// Builds the request that reserves all keys that the transaction has read or would have written
  /// in this group, so that no other client changes them during its next attempt.
  ReservedPart reservation(String group) {
    var all = new LinkedHashSet<>(reads.keySet());
    all.addAll(writes.keys());
    var part = ReservedPart.newBuilder().setGroup(group);
    all.forEach(keys ->
        part.addRanges(ReservedRange.newBuilder().setKey(keys.key()).setRangeEnd(keys.end())));
    return part.build();
  }
}
