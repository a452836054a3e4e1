package io.quorate.move.calls;

import com.google.protobuf.ByteString;
import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmType;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.KVGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberListRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.StatusResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The etcd from which the data move.
public final class Etcd implements AutoCloseable {
  /// The lowest possible key. It is also used in reads for which any key will do, because it is
  /// unlikely to have a value.
  public static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  /// The time limit for reading one page of keys, from etcd or from Quorate.
  static final Duration PAGE_TIME = Duration.ofMinutes(1);

  /// Matches an alarm in the error texts of a member's status response.
  private static final Pattern ALARM =
      Pattern.compile("(?:memberID:\\s*([0-9]{1,20})\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  private final Members members;
  private volatile long cluster;
  private long compacted;
  private long raftIndex;
  private long lastOutage;
  private int interruptions;

  /// Creates the client for the etcd that is being moved.
  ///
  /// @param cluster the cluster id that each answer must have; 0 to accept the id of the first
  ///   answer
  public Etcd(Side.Settings settings, long cluster, Clock clock) {
    this.cluster = cluster;
    var headers = new TreeMap<String, String>();
    headers.put(
        // requires a leader, because a watch at a member without one would silently get no events
        Headers.HAS_LEADER, "true");
    this.members = new Members(new Side(true, settings), headers, clock);
  }

  public Members members() {
    return members;
  }

  public long cluster() {
    if (cluster == 0) {
      var _ = revision();
    }
    return cluster;
  }

  /// Fails if an answer comes from another cluster. Each answer is checked, because Quorate may
  /// have taken over the address.
  public void check(MemberClient member, ResponseHeader header) {
    if (cluster == 0) {
      cluster = header.getClusterId();
    } else if (header.getClusterId() != cluster) {
      throw MoveException.passing(
          "%s: the answer comes from the cluster %x, but the group follows %x: check --from"
              .formatted(member.url(), header.getClusterId(), cluster));
    }
  }

  public long revision() {
    return members.atOne(this::revisionAt);
  }

  /// Reads the newest revision with a linearizable read. Afterwards, the member has applied all
  /// that etcd had committed.
  public long revisionAt(MemberClient member) {
    return count(member, 0).getHeader().getRevision();
  }

  private RangeResponse count(MemberClient member, long revision) {
    var response = member.call(KVGrpc.getRangeMethod(), countAt(revision));
    check(member, response.getHeader());
    return response;
  }

  private static RangeRequest countAt(long revision) {
    return RangeRequest.newBuilder()
        .setKey(FIRST_KEY)
        .setCountOnly(true)
        .setRevision(revision)
        .build();
  }

  /// Runs some work against an up-to-date member: one that has applied everything that etcd had
  /// committed.
  public <T> T atCurrentMember(Function<MemberClient, T> work) {
    return members.atOne(member -> {
      var _ = revisionAt(member);
      return work.apply(member);
    });
  }

  public RangeResponse range(RangeRequest request) {
    return members.atOne(member -> {
      var response = member.call(KVGrpc.getRangeMethod(), request, PAGE_TIME);
      check(member, response.getHeader());
      return response;
    });
  }

  /// Finds etcd's compacted revision by binary search. A watch from the first revision would report
  /// that revision directly, but would make etcd scan all its history if it has never compacted.
  ///
  /// @return 0 if etcd has not compacted
  public long compacted(long newest) {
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

  /// Counts the occasions on which etcd may have been restored from a backup: no member has
  /// answered, or the Raft log has become shorter. The cluster id and the revision cannot reveal a
  /// restore, because a restored etcd has the same id, and may have a higher revision.
  public int interruptions() {
    long index = atCurrentMember(MemberClient::status).getRaftIndex();
    long outage = members.lastOutage();
    if (index < raftIndex || outage != lastOutage) {
      interruptions++;
    }
    raftIndex = index;
    lastOutage = outage;
    return interruptions;
  }

  /// Fails unless the members that the operator has named belong to one etcd.
  public void requireOneEtcd() {
    // Only Quorate puts disk ids into a response header, so they show that the server is not etcd.
    if (!members.atOne(member -> count(member, 0)).getHeader().getDisks().isEmpty()) {
      throw MoveException.usage("--from names a node of Quorate, not a member of etcd");
    }
    var foreign = members.all().stream().filter(this::isOfAnotherCluster).findFirst();
    if (foreign.isPresent()) {
      throw MoveException.usage(
          "--from must name members of one cluster, but %s belongs to another one"
              .formatted(foreign.get().url()));
    }
  }

  private boolean isOfAnotherCluster(MemberClient member) {
    try {
      return member.status().getHeader().getClusterId() != cluster;
    } catch (MoveException e) {
      return false; // This member may be down. Each later answer is checked too.
    }
  }

  public List<Member> memberList() {
    return atCurrentMember(this::memberListAt);
  }

  public List<Member> memberListAt(MemberClient member) {
    var response =
        member.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    check(member, response.getHeader());
    return response.getMembersList();
  }

  /// Adds etcd's current members to those that are called, so that a command survives the
  /// replacement of all members that the operator has named. It never changes from TLS to plain
  /// text.
  public void findMembers() {
    var named = members.side().settings.urls();
    members.useAlso(
        memberList().stream()
            .filter(member -> !member.getIsLearner())
            .flatMap(member -> Url.parseAll(member.getClientURLsList()).stream())
            .filter(url ->
                named.stream()
                    .anyMatch(
                        each -> each.isTls() == url.isTls() && (each.isLocal() || !url.isLocal())))
            .toList());
  }

  public List<AlarmMember> alarms() {
    return alarmsIn(atCurrentMember(MemberClient::status));
  }

  /// Parses the alarms from the error texts of a status. The call that lists alarms is avoided,
  /// because it would enter the Raft log, and would need a quorum.
  public static List<AlarmMember> alarmsIn(StatusResponse status) {
    return status.getErrorsList().stream()
        .flatMap(error -> ALARM.matcher(error).results())
        .map(alarm ->
            AlarmMember.newBuilder()
                .setMemberID(alarm.group(1) == null ? 0 : Long.parseUnsignedLong(alarm.group(1)))
                .setAlarm(AlarmType.valueOf(alarm.group(2)))
                .build())
        .toList();
  }

  /// The value of a metric without labels; empty if the member does not show it.
  public static OptionalLong metric(MemberClient member, String name) {
    for (int attempt = 0; attempt < 2; attempt++) {
      try {
        return member
            .get("/metrics")
            .text()
            .lines()
            .filter(line ->
                line.startsWith(name + " ")
                    && line.matches("\\S+ -?[0-9]+(\\.[0-9]+)?(e\\+[0-9]+)?"))
            .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
            .findFirst();
      } catch (MoveException e) {
        // The metrics could not be fetched: either the connection has broken, or this port serves
        // only gRPC because etcd runs with --listen-client-http-urls.
      }
    }
    return OptionalLong.empty();
  }

  @Override
  public void close() {
    members.close();
  }
}
