package io.quorate.move.calls;

import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reads the leases of etcd. They must be read separately, because etcd's watches do not report
/// them.
public final class EtcdLeases {
  /// How many calls for the TTLs of leases run in parallel. Each lease needs a call of its own.
  private static final int CALLS_AT_ONCE = 256;

  private EtcdLeases() {}

  /// The ids of the leases that a member has now. An expired lease counts until etcd revokes it.
  public static Set<Long> ids(Etcd etcd, MemberClient member) {
    var list =
        member.call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
    etcd.check(member, list.getHeader());
    var ids = new TreeSet<Long>();
    list.getLeasesList().forEach(lease -> ids.add(lease.getID()));
    return ids;
  }

  /// Reads the leases that a member of etcd has, with their TTLs.
  ///
  /// @param known TTLs by lease id, which are reused without a call. A client may have granted such
  ///   an id again with another TTL, so the cut-over passes an empty map
  /// @return the granted TTL of each lease, by its id
  public static Map<Long, Long> read(Etcd etcd, MemberClient member, Map<Long, Long> known) {
    var ttls = new TreeMap<Long, Long>();
    var requests = new ArrayList<LeaseTimeToLiveRequest>();
    for (var id : ids(etcd, member)) {
      var ttl = known.get(id);
      if (ttl == null) {
        requests.add(LeaseTimeToLiveRequest.newBuilder().setID(id).build());
      } else {
        ttls.put(id, ttl);
      }
    }
    for (int start = 0; start < requests.size(); start += CALLS_AT_ONCE) {
      var batch = requests.subList(start, Math.min(requests.size(), start + CALLS_AT_ONCE));
      for (var lease : member.callAll(LeaseGrpc.getLeaseTimeToLiveMethod(), batch)) {
        if (lease.getGrantedTTL() > 0) {
          ttls.put(lease.getID(), lease.getGrantedTTL());
        }
      }
    }
    return ttls;
  }
}
