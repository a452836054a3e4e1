package io.quorate.cli.admin.move;

import com.google.protobuf.ByteString;
import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmRequest;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberListRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.cli.options.Access;
import io.quorate.cli.output.Text;
import io.quorate.server.config.UsageException;
import java.util.List;
import java.util.Map;

/// The etcd from which the data move.
final class Etcd implements AutoCloseable {
  /// Each read may name any key. This one is unlikely to have a value.
  static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final Access access;
  private final Members members;
  private volatile long cluster;
  private long compacted;

  /// @param cluster the id that each answer must have; 0 for that of the first answer
  Etcd(Access access, long cluster) {
    this.access = access;
    this.cluster = cluster;
    // A member without a leader would let a watch fall silent.
    this.members = new Members("etcd", access, Map.of(Headers.HAS_LEADER, "true"));
  }

  Access access() {
    return access;
  }

  Members members() {
    return members;
  }

  long cluster() {
    if (cluster == 0) {
      var _ = revision();
    }
    return cluster;
  }

  /// Quorate may have taken over the address, so each answer is checked.
  void check(Connection member, ResponseHeader header) {
    if (cluster == 0) {
      cluster = header.getClusterId();
    } else if (header.getClusterId() != cluster) {
      throw new MoveException(
          "%s: the answer comes from the cluster %s, but the group follows %s: check --from"
              .formatted(member.url(), Text.id(header.getClusterId()), Text.id(cluster)),
          true,
          null);
    }
  }

  long revision() {
    return members.atOne(this::revisionAt);
  }

  /// The newest revision. The member has applied it afterwards.
  long revisionAt(Connection member) {
    return count(member, 0).getHeader().getRevision();
  }

  private RangeResponse count(Connection member, long revision) {
    var request =
        RangeRequest.newBuilder().setKey(FIRST_KEY).setCountOnly(true).setRevision(revision);
    try {
      var response = member.call(KVGrpc.getRangeMethod(), request.build());
      check(member, response.getHeader());
      return response;
    } catch (MoveException e) {
      throw e.is(Failure.FOLLOWING)
          ? new MoveException(
              member.url() + ": no etcd, but a node of Quorate has this address", true, null)
          : e;
    }
  }

  RangeResponse range(RangeRequest request) {
    return members.atOne(member -> {
      var response = member.call(KVGrpc.getRangeMethod(), request, KeyScan.PAGE_TIME);
      check(member, response.getHeader());
      return response;
    });
  }

  /// Finds the compacted revision by bisection. A watch would name it, but would scan all history
  /// if there is no compaction.
  ///
  /// @return 0 if etcd has not compacted
  long compacted(long newest) {
    long low = Math.max(compacted, 1);
    if (isCompacted(low)) {
      long high = newest;
      while (high - low > 1) {
        long middle = low + (high - low) / 2;
        if (isCompacted(middle)) {
          low = middle;
        } else {
          high = middle;
        }
      }
      compacted = high;
    }
    return compacted;
  }

  private boolean isCompacted(long revision) {
    try {
      var _ = members.atOne(member -> count(member, revision));
      return false;
    } catch (MoveException e) {
      if (e.is(Failure.COMPACTED)) {
        return true;
      }
      throw e;
    }
  }

  /// @throws UsageException if the endpoints that answer belong to several clusters
  void requireOneCluster() {
    for (var member : members.all()) {
      try {
        long id =
            member
                .call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(FIRST_KEY).build())
                .getHeader()
                .getClusterId();
        if (id != cluster()) {
          throw new UsageException(
              "--from must name members of one cluster, but %s belongs to another one"
                  .formatted(member.url()));
        }
      } catch (MoveException e) {
        // This member may be down. Each later answer is checked too.
      }
    }
  }

  /// Only Quorate names its disks in a header.
  boolean isQuorate() {
    return !members.atOne(member -> count(member, 0)).getHeader().getDisks().isEmpty();
  }

  List<Member> memberList() {
    return members.atOne(member -> {
      var response =
          member.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
      check(member, response.getHeader());
      return response.getMembersList();
    });
  }

  /// All alarms.
  List<AlarmMember> alarms() {
    return members.atOne(member -> alarm(member, AlarmRequest.getDefaultInstance()));
  }

  List<AlarmMember> alarm(Connection member, AlarmRequest request) {
    var _ = revisionAt(member); // no other cluster may get the request
    return member.call(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList();
  }

  @Override
  public void close() {
    members.close();
  }
}
