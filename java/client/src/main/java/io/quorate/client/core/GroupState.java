package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.TxnResponse;
import io.quorate.api.WatchResponse;
import io.quorate.api.connection.ClusterIdentity;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.api.quorate.SettleResponse;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The client's state for one group, shared by all its views.
public final class GroupState {
  /// A cheap read request. Only the header of its response matters.
  static final RangeRequest PROBE =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("quorate/probe"))
          .setCountOnly(true)
          .build();

  private final ClientCore core;
  private final View view;
  private final Route route;
  private final SharedResource<SessionPool> sessions =
      new SharedResource<>(SessionPool::open, SessionPool::isUsable);
  private final AdminSessions adminSessions;

  /// The sessions for changes of the cluster. Only those of the group `default` are used.
  private final AdminSessions clusterSessions = new AdminSessions("");

  private final Cancellations cancellations = new Cancellations();
  private final CommitTurns commits = new CommitTurns();

  /// The leases of locks and registrations, by their TTL in seconds.
  private final Map<Long, SharedResource<TrustedLease>> leases = new TreeMap<>();

  private volatile History history;

  /// The group's number; negative until a node has answered.
  private int number = -1;

  /// The latest era of the group that a response header has shown. Eras count the changes of
  /// members, protocol or options, from 0.
  private long era;

  private long applyDelay;

  GroupState(ClientCore core, String name) {
    this.core = core;
    this.view = View.DEFAULT.inGroup(name);
    this.route = new Route(core, view);
    this.adminSessions = new AdminSessions(name);
    this.history = new History(core.begin(view));
  }

  /// Any thread may call this.
  public History history() {
    return history;
  }

  /// The delay of the group's local reads, in nanoseconds. A write takes that much longer than the
  /// reads from which the client has learnt the usual answer time.
  long applyDelay() {
    return applyDelay;
  }

  /// The queue of the commits that this group coordinates.
  public CommitTurns commits() {
    return commits;
  }

  Route route() {
    return route;
  }

  Promise<SessionPool> sessions(Task task) {
    return sessions.get(task);
  }

  AdminSessions adminSessions() {
    return adminSessions;
  }

  AdminSessions clusterSessions() {
    return clusterSessions;
  }

  Cancellations cancellations() {
    return cancellations;
  }

  /// Returns the lease that all keys with this TTL share, so that a lock costs a single write.
  public Promise<TrustedLease> lease(Task task, long seconds) {
    return leases
        .computeIfAbsent(
            seconds,
            ttl ->
                new SharedResource<>(
                    (granting, onRetry) -> TrustedLease.grant(granting, ttl, onRetry),
                    TrustedLease::takesUsers))
        .get(task);
  }

  /// Updates the group's known number, revision, era and local-read delay from the header of a
  /// response.
  ///
  /// @return false if the response comes from an earlier group of the same name
  boolean observe(ResponseHeader header) {
    core.onHeader(header);
    if (header.getGroup() < number) {
      return false;
    } else if (number >= 0 && header.getGroup() > number) {
      endHistory("group \"%s\" was deleted and created again".formatted(view.group()));
    }
    number = header.getGroup();
    history.onSeen(header.getRevision());
    era = Math.max(era, eraIn(header));
    applyDelay = header.getLocalReadsMillis() * Loop.MILLISECOND;
    return true;
  }

  /// Forgets the group's number after a migration from etcd. The history of the etcd continues in a
  /// group of Quorate, which may have any number.
  void forgetNumber() {
    number = -1;
  }

  /// The era that a header shows, which counts the changes of members and protocols. It is stored
  /// in the upper 32 bits of the header's term.
  private static long eraIn(ResponseHeader header) {
    return header.getRaftTerm() >>> Integer.SIZE;
  }

  /// Checks in the background whether the group's data were replaced, as [#verifyHistory(Task)]
  /// describes.
  void verifyHistory() {
    verifyHistory(core.begin(view));
  }

  /// Checks whether the group's revision, era or number is lower than what the client has seen, and
  /// ends the current [History] if so. This detects replaced data in the cases that
  /// [ClusterIdentity] misses.
  void verifyHistory(Task task) {
    verifyHistory(task, ByteString.EMPTY);
  }

  /// Checks whether the group's data were replaced, and ends the current [History] if so.
  ///
  /// @param readable the key to read if the user may not read the key of the probe; empty for none
  void verifyHistory(Task task, ByteString readable) {
    var checked = history;
    long seen = checked.seenRevision();
    long seenEra = era;
    probe(task, PROBE)
        .recover(why ->
            why.is(Status.Code.PERMISSION_DENIED) && !readable.isEmpty()
                ? probe(task, PROBE.toBuilder().setKey(readable).build())
                : Promise.failed(why))
        .handle(
            response -> {
              long revision = response.getHeader().getRevision();
              boolean isBehind = revision < seen || response.getHeader().getGroup() < number;
              if (checked.equals(history) && isBehind) {
                onRevisionFallen(revision, seen);
                observe(response.getHeader());
              } else if (checked.equals(history) && eraIn(response.getHeader()) < seenEra) {
                endHistory(
                    "the data were replaced: they lack a change of members or protocol that this"
                        + " client has seen");
                observe(response.getHeader());
              }
            },
            unanswered -> {});
  }

  private static Promise<RangeResponse> probe(Task task, RangeRequest request) {
    return task.call(Call.Kind.READ, KVGrpc.getRangeMethod(), request).acceptingOutdated().start();
  }

  /// Ends the current [History] of the group, because a linearizable read has shown an older state
  /// than the client had seen.
  void onRevisionFallen(long revision, long seen) {
    endHistory(
        "the data were replaced: the newest revision is %s, but was %s before"
            .formatted(revision, seen));
  }

  void endHistory(String why) {
    var ended = history;
    history = new History(core.begin(view));
    number = -1;
    era = 0;
    ended.end(
        CallError.refused(
            Status.FAILED_PRECONDITION,
            why + ". Earlier revisions no longer apply: read the current state"));
  }

  /// The header of a response that concerns this group's data. It is null for other responses,
  /// which show no data, or have the header of another group.
  static @Nullable ResponseHeader header(Object response) {
    if (response instanceof RangeResponse range) {
      return range.getHeader();
    } else if (response instanceof PutResponse put) {
      return put.getHeader();
    } else if (response instanceof TxnResponse txn) {
      return txn.getHeader();
    } else if (response instanceof DeleteRangeResponse delete) {
      return delete.getHeader();
    } else if (response instanceof PlaceResponse place) {
      return place.getHeader();
    } else if (response instanceof WatchResponse watch) {
      return watch.getHeader();
    } else if (response instanceof LeaseKeepAliveResponse renewal) {
      return renewal.getHeader();
    } else if (response instanceof LeaseGrantResponse grant) {
      return grant.getHeader();
    } else if (response instanceof LeaseRevokeResponse revocation) {
      return revocation.getHeader();
    } else if (response instanceof LeaseTimeToLiveResponse status) {
      return status.getHeader();
    } else if (response instanceof LeaseLeasesResponse list) {
      return list.getHeader();
    } else if (response instanceof CompactionResponse compaction) {
      return compaction.getHeader();
    } else if (response instanceof OpenSessionResponse opened) {
      return opened.getHeader();
    } else if (response instanceof SettleResponse settled) {
      return settled.getHeader();
    }
    return null;
  }
}
