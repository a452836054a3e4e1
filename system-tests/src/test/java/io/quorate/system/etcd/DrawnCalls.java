package io.quorate.system.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.CompactionRequest;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchCreateRequest.FilterType;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;

/// Draws requests that cover the whole API, with few and unusual keys, compacted and future
/// revisions, and existing and missing leases.
///
/// At most twelve keys exist at a time, because etcd's sort of more equal keys is not stable
/// (etcd-43).
final class DrawnCalls {
  private static final List<ByteString> KEYS =
      List.of(
          bytes("a"),
          bytes("a\0"),
          bytes("ab"),
          bytes("b"),
          bytes("k"),
          bytes("k1"),
          bytes("k2"),
          bytes("\0"),
          bytes("\u00ff"),
          bytes("\u00ff\u00ff"));

  private static final Pattern REVISION = Pattern.compile("revision: (\\d+)");
  private static final ByteString ZERO = bytes("\0");
  private static final long[] LEASES = {1, 2, 3, -5, 1L << 40};

  /// The ids of the leases that are used for locks and elections.
  private static final long[] OWNERS = {1, -5};

  private static final long[] TTLS = {600, 1_000, 5_000, 9_000_000_000L, 9_000_000_001L};

  private final Random random;
  private final boolean asToday;
  private long newest = 1;
  private long compacted = -1;
  private int nextValue;

  /// The leases that may currently have a key in a lock or an election.
  private final Set<Long> locked = new HashSet<>();

  /// Whether puts may ignore the value or the lease. Not together with deletes: etcd 3.4.23 panics
  /// if a transaction deletes such a key first.
  private boolean mayKeep = true;

  /// @param asToday whether to draw requests that etcd answers differently before 3.7
  DrawnCalls(Random random, boolean asToday) {
    this.random = random;
    this.asToday = asToday;
  }

  private static ByteString bytes(String latin) {
    return ByteString.copyFrom(latin, StandardCharsets.ISO_8859_1);
  }

  /// Learns the current and the compacted revision from an answer of a [Contestant].
  void onAnswer(Message request, String answer) {
    var revision = REVISION.matcher(answer);
    if (answer.startsWith("header") && revision.find()) {
      newest = Math.max(newest, Long.parseLong(revision.group(1)));
      if (request instanceof CompactionRequest compaction) {
        compacted = Math.max(compacted, compaction.getRevision());
      }
    } else if (request instanceof UnlockRequest unlock) {
      // A denied call leaves the key.
      locked.add(Long.parseLong(unlock.getKey().toStringUtf8().replaceFirst(".*/", ""), 16));
    }
  }

  /// The first revision from which a watch can start.
  long oldest() {
    return Math.max(compacted, 1);
  }

  private boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private long pick(long... from) {
    return from[random.nextInt(from.length)];
  }

  private ByteString key() {
    return chance(0.02) ? ByteString.EMPTY : pick(KEYS);
  }

  private ByteString end() {
    if (chance(0.4)) {
      return ByteString.EMPTY;
    }
    return chance(0.25) ? ZERO : pick(KEYS);
  }

  private ByteString value() {
    return chance(0.1) ? ByteString.EMPTY : bytes("v" + nextValue++ % 7);
  }

  private long revision() {
    return chance(0.1) ? random.nextLong(-2, 2) : random.nextLong(1, newest + 3);
  }

  /// Draws any request of the API.
  Message next() {
    int choice = random.nextInt(100);
    if (choice < 25) {
      return range();
    } else if (choice < 50) {
      return put();
    } else if (choice < 60) {
      return delete();
    } else if (choice < 83) {
      mayKeep = chance(0.5);
      var txn = txn(2);
      mayKeep = true;
      return txn;
    } else if (choice < 85) {
      return CompactionRequest.newBuilder()
          .setRevision(
              chance(0.7) ? random.nextLong(Math.max(compacted, 0), newest + 1) : revision())
          .setPhysical(chance(0.5))
          .build();
    }
    return choice < 95 ? lease() : owner();
  }

  /// Draws a call for a lock or an election. Each lease has its own lock or election, so that no
  /// call waits.
  private Message owner() {
    long lease = pick(OWNERS);
    var name = bytes("o" + lease);
    var key = name.concat(bytes("/" + Long.toString(lease, 16)));
    var leader =
        LeaderKey.newBuilder()
            .setName(name)
            .setKey(chance(0.05) ? ByteString.EMPTY : key)
            .setRev(revision())
            .setLease(lease);
    return switch (random.nextInt(6)) {
      case 0 -> {
        // Quorate also writes an existing key (etcd-L4), so an owner does not lock again.
        if (locked.remove(lease)) {
          yield UnlockRequest.newBuilder().setKey(key).build();
        }
        locked.add(lease);
        yield LockRequest.newBuilder().setName(name).setLease(lease).build();
      }
      case 1 -> {
        locked.add(lease);
        yield CampaignRequest.newBuilder()
            .setName(name)
            .setLease(lease)
            .setValue(bytes("c" + nextValue++))
            .build();
      }
      case 2 -> {
        if (leader.getRev() == 0) {
          locked.add(lease); // creates the key if it is missing
        }
        yield ProclaimRequest.newBuilder().setLeader(leader).setValue(value()).build();
      }
      case 3 -> ResignRequest.newBuilder().setLeader(leader).build();
      case 4 -> LeaderRequest.newBuilder().setName(name).build();
      default ->
          chance(0.5) ? ProclaimRequest.getDefaultInstance() : ResignRequest.getDefaultInstance();
    };
  }

  private Message lease() {
    long id = pick(LEASES);
    return switch (random.nextInt(6)) {
      case 0, 1 -> LeaseGrantRequest.newBuilder().setID(id).setTTL(pick(TTLS)).build();
      case 2 -> LeaseRevokeRequest.newBuilder().setID(chance(0.1) ? 0 : id).build();
      case 3 -> LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(chance(0.7)).build();
      case 4 -> LeaseKeepAliveRequest.newBuilder().setID(id).build();
      default -> LeaseLeasesRequest.getDefaultInstance();
    };
  }

  private RangeRequest range() {
    var range =
        RangeRequest.newBuilder()
            .setKey(key())
            .setRangeEnd(end())
            .setLimit(chance(0.6) ? 0 : random.nextInt(-1, 4))
            .setSerializable(chance(0.3))
            .setKeysOnly(asToday && chance(0.15))
            .setCountOnly(chance(0.1));
    if (chance(0.3)) {
      range.setRevision(revision());
    }
    if (chance(0.4)) {
      // Sometimes allows a sort order or target one above the highest valid number (etcd-31).
      int beyond = asToday && chance(0.1) ? 1 : 0;
      range
          .setSortOrderValue(random.nextInt(3 + beyond))
          .setSortTargetValue(random.nextInt(5 + beyond));
    }
    if (chance(0.15)) {
      range.setMinModRevision(revision());
    }
    if (chance(0.15)) {
      range.setMaxModRevision(revision());
    }
    if (chance(0.1)) {
      range.setMinCreateRevision(revision());
    }
    if (chance(0.1)) {
      range.setMaxCreateRevision(revision());
    }
    return range.build();
  }

  private PutRequest put() {
    boolean keepsValue = mayKeep && chance(0.08);
    boolean keepsLease = mayKeep && chance(0.08);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(keepsValue && chance(0.9) ? ByteString.EMPTY : value())
        .setLease(chance(keepsLease ? 0.9 : 0.75) ? 0 : pick(LEASES))
        .setPrevKv(chance(0.3))
        .setIgnoreValue(keepsValue)
        .setIgnoreLease(keepsLease)
        .build();
  }

  private DeleteRangeRequest delete() {
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(chance(0.6) ? ByteString.EMPTY : end())
        .setPrevKv(chance(0.4))
        .build();
  }

  private TxnRequest txn(int depth) {
    var txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addCompare(compare());
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addSuccess(op(depth));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addFailure(op(depth));
    }
    return txn.build();
  }

  private RequestOp op(int depth) {
    int choice = random.nextInt(100);
    var op = RequestOp.newBuilder();
    if (choice < 1) {
      return op.build();
    } else if (choice < 30) {
      return op.setRequestRange(range()).build();
    } else if (choice < 65 || depth == 0) {
      return op.setRequestPut(put()).build();
    } else if (choice < 80 && !mayKeep) {
      return op.setRequestDeleteRange(delete()).build();
    }
    return op.setRequestTxn(txn(depth - 1)).build();
  }

  private Compare compare() {
    var compare =
        Compare.newBuilder()
            .setKey(key())
            .setRangeEnd(chance(0.8) ? ByteString.EMPTY : end())
            .setResultValue(random.nextInt(4))
            .setTargetValue(random.nextInt(5));
    int operand = chance(0.03) ? random.nextInt(6) : compare.getTargetValue();
    switch (operand) {
      case 0 -> compare.setVersion(random.nextInt(3));
      case 1 -> compare.setCreateRevision(chance(0.4) ? 0 : revision());
      case 2 -> compare.setModRevision(chance(0.4) ? 0 : revision());
      case 3 -> compare.setValue(value());
      case 4 -> compare.setLease(chance(0.5) ? 0 : pick(LEASES));
      default -> {} // no operand at all
    }
    return compare.build();
  }

  /// Draws a watch from any readable or near future revision. At the compacted revision itself,
  /// etcd before 3.6 omits deletes (etcd-93, 117).
  WatchCreateRequest.Builder watch() {
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(pick(KEYS))
            .setPrevKv(chance(0.5))
            .setStartRevision(
                random.nextLong(Math.max(compacted + (asToday ? 0 : 1), 1), newest + 2));
    if (chance(0.6)) {
      watch.setRangeEnd(ZERO);
    }
    if (chance(0.2)) {
      watch.addFilters(chance(0.5) ? FilterType.NOPUT : FilterType.NODELETE);
    }
    return watch;
  }
}
