package io.quorate.consensus;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of a group's log with a fixed protocol, fixed members and fixed options.
///
/// @param number 1, 2, 3 … within the group
/// @param protocol the name of the protocol, see [Protocol#name()]
/// @param base the index of the last entry before the era
/// @param voters the members that elect leaders and decide entries, in ascending order
/// @param learners the members without a vote, in ascending order
/// @param firstLeader the member that may lead without an election when the era begins; null in era
///   1
/// @param firstTerm the term of that leadership, and the lowest term of the era
/// @param origin the number of the snapshot that the group was restored from; 0 if it began empty
/// @param featureLevel the feature level that all members support, so that replicas of mixed
///   versions apply commands alike
public record Era(
    long number,
    String protocol,
    long base,
    List<ReplicaId> voters,
    List<ReplicaId> learners,
    @Nullable ReplicaId firstLeader,
    long firstTerm,
    int featureLevel,
    Options options,
    long origin) {

  /// The options that all members of an era share.
  ///
  /// @param electing the number of votes that elect a leader; 0 for a majority
  /// @param deciding the number of voters that decide an entry; 0 for a majority
  /// @param leaseMillis how long a voter supports no other candidate after each message of its
  ///   leader, by the voter's own clock, so that the leader may answer reads alone; 0 for no leader
  ///   leases
  /// @param leaseDriftPpm the maximum clock drift that leader leases assume, in ppm; 0 without
  ///   leases
  /// @param leaderlessReads whether members other than the leader may answer read barriers
  /// @param localReadsMillis how long each replica waits before it applies a decided entry, so that
  ///   a read barrier stays valid for that time; 0 for no local reads
  public record Options(
      int electing,
      int deciding,
      int leaseMillis,
      int leaseDriftPpm,
      boolean leaderlessReads,
      int localReadsMillis) {
    public static final Options DEFAULT = new Options(0, 0, 0, 0, false);

    /// The longest apply delay for local reads. It is limited because a transaction across groups
    /// waits for this delay three times, and must commit before it counts as abandoned.
    public static final int MAX_LOCAL_READS_MILLIS = 500;

    public static final int MAX_LEASE_MILLIS = 3_600_000;

    /// The highest clock drift that may be configured, in ppm. A larger drift would leave no usable
    /// time of a leader lease.
    private static final int MAX_DRIFT_PPM = 499_999;

    /// Creates options without local reads.
    public Options(
        int electing, int deciding, int leaseMillis, int leaseDriftPpm, boolean leaderlessReads) {
      this(electing, deciding, leaseMillis, leaseDriftPpm, leaderlessReads, 0);
    }

    public Options {
      if (localReadsMillis < 0 || localReadsMillis > MAX_LOCAL_READS_MILLIS) {
        throw new IllegalArgumentException(
            "the delay of local reads must be from 1 to %s ms, or 0 to turn them off, not %s ms"
                .formatted(MAX_LOCAL_READS_MILLIS, Integer.toUnsignedString(localReadsMillis)));
      }
      boolean leases = leaseMillis != 0;
      if (leaseMillis < 0 || leaseMillis > MAX_LEASE_MILLIS) {
        throw new IllegalArgumentException(
            "leader lease of %s ms: it must be from 0 to %s ms"
                .formatted(leaseMillis, MAX_LEASE_MILLIS));
      }
      if (leases ? leaseDriftPpm < 1 || leaseDriftPpm > MAX_DRIFT_PPM : leaseDriftPpm != 0) {
        throw new IllegalArgumentException(
            "leader lease of %s ms with a clock drift of %s ppm: the drift must be from 1 to %s ppm, or 0 without a lease"
                .formatted(leaseMillis, leaseDriftPpm, MAX_DRIFT_PPM));
      }
    }

    /// Describes the options that differ from the default; empty if none does.
    public String describe() {
      var words = new ArrayList<String>();
      if (electing != 0) {
        words.add(electing + " elect");
      }
      if (deciding != 0) {
        words.add(deciding + " decide");
      }
      if (leaseMillis != 0) {
        words.add(
            "leases of %s ms with clocks within %s ppm".formatted(leaseMillis, leaseDriftPpm));
      }
      if (leaderlessReads) {
        words.add("reads without a leader");
      }
      if (hasLocalReads()) {
        words.add("local reads with a delay of %s ms".formatted(localReadsMillis));
      }
      return String.join(", ", words);
    }

    /// Returns these options with leader leases.
    public Options withLeases(int millis, int driftPpm) {
      return new Options(electing, deciding, millis, driftPpm, leaderlessReads, localReadsMillis);
    }

    /// Returns a copy of these options in which both the electing and the deciding quorum are
    /// majorities.
    public Options withMajorities() {
      return new Options(0, 0, leaseMillis, leaseDriftPpm, leaderlessReads, localReadsMillis);
    }

    /// Returns these options with another delay for local reads.
    public Options withLocalReads(int millis) {
      return new Options(electing, deciding, leaseMillis, leaseDriftPpm, leaderlessReads, millis);
    }

    public boolean hasLocalReads() {
      return localReadsMillis != 0;
    }

    /// How long each replica waits before it applies a decided entry.
    public long applyDelayNanos() {
      return localReadsMillis * 1_000_000L;
    }

    /// The feature level that each member of an era with these options must support.
    public int neededLevel() {
      return hasLocalReads() ? FeatureLevel.LOCAL_READS.number() : 0;
    }
  }

  private static final int MAX_MEMBERS = 1_000;

  /// Creates an era of a group that began empty.
  public Era(
      long number,
      String protocol,
      long base,
      List<ReplicaId> voters,
      List<ReplicaId> learners,
      @Nullable ReplicaId firstLeader,
      long firstTerm,
      int featureLevel,
      Options options) {
    this(
        number, protocol, base, voters, learners, firstLeader, firstTerm, featureLevel, options, 0);
  }

  public Era {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    requireAscending(voters);
    requireAscending(learners);
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("era " + number + " has no voter");
    }
  }

  private static void requireAscending(List<ReplicaId> ids) {
    for (int i = 1; i < ids.size(); i++) {
      if (ids.get(i - 1).compareTo(ids.get(i)) >= 0) {
        throw new IllegalArgumentException("members are not in ascending order: " + ids);
      }
    }
  }

  /// Creates the first era of a group, with default options.
  public static Era first(String protocol, List<ReplicaId> voters) {
    return first(protocol, voters, List.of(), Options.DEFAULT);
  }

  /// Creates the first era of a group.
  public static Era first(
      String protocol, List<ReplicaId> voters, List<ReplicaId> learners, Options options) {
    return new Era(
        1,
        protocol,
        0,
        voters.stream().sorted().toList(),
        learners.stream().sorted().toList(),
        null,
        0,
        0,
        options);
  }

  /// Returns this era for a group that was restored from a snapshot.
  public Era withOrigin(long from) {
    return new Era(
        number,
        protocol,
        base,
        voters,
        learners,
        firstLeader,
        firstTerm,
        featureLevel,
        options,
        from);
  }

  /// The era that a stop-sign names to follow this one. Its base is unknown until the stop-sign is
  /// decided: see [#withBase].
  ///
  /// @param leader the first leader of the next era, which must be one of its voters
  public Era next(
      String nextProtocol,
      Options nextOptions,
      Collection<ReplicaId> nextVoters,
      Collection<ReplicaId> nextLearners,
      ReplicaId leader) {
    return new Era(
        number + 1,
        nextProtocol,
        0,
        nextVoters.stream().sorted().toList(),
        nextLearners.stream().sorted().toList(),
        leader,
        1,
        Math.max(FeatureLevel.CHANGES.number(), nextOptions.neededLevel()),
        nextOptions,
        origin);
  }

  /// Returns a copy of this era whose base is `stopSign`, the index of the stop-sign entry that
  /// precedes the era.
  public Era withBase(long stopSign) {
    return new Era(
        number,
        protocol,
        stopSign,
        voters,
        learners,
        firstLeader,
        firstTerm,
        featureLevel,
        options,
        origin);
  }

  /// Converts a term of this era to the term that clients see. That term includes the era's number,
  /// so it never decreases from one era to the next.
  public long visibleTerm(long term) {
    return ((number - 1) << Integer.SIZE) + term;
  }

  /// Converts a term that clients see back to the term within its era. This is the inverse of
  /// [#visibleTerm], and works for any era.
  public static long termWithin(long visibleTerm) {
    return Integer.toUnsignedLong((int) visibleTerm);
  }

  /// Describes the protocol, the options that differ from the default, and the snapshot that the
  /// group was restored from.
  public String agreement() {
    var unusual = options.describe();
    var how = unusual.isEmpty() ? protocol : protocol + " (" + unusual + ")";
    return origin == 0 ? how : how + " from snapshot " + Long.toHexString(origin);
  }

  /// All members: voters, then learners.
  public List<ReplicaId> members() {
    var members = new ArrayList<>(voters);
    members.addAll(learners);
    return List.copyOf(members);
  }

  public boolean isMember(ReplicaId id) {
    return voters.contains(id) || learners.contains(id);
  }

  /// Returns the member of this era that runs on `node`, or null if there is none.
  public @Nullable ReplicaId memberOn(long node) {
    for (var member : members()) {
      if (member.node() == node) {
        return member;
      }
    }
    return null;
  }

  public boolean hasVoterOn(long node) {
    return voters.stream().anyMatch(voter -> voter.node() == node);
  }

  /// The codec of an era. It encodes options as numbered fields, and a node refuses an era with a
  /// field that it does not know.
  public static final Codec<Era> CODEC =
      new Codec<>() {
        private static final int ELECTING = 1;
        private static final int DECIDING = 2;
        private static final int LEASE_DRIFT_PPM = 3;
        private static final int LEADERLESS_READS = 4;
        private static final int LEASE_MILLIS = 5;
        private static final int ORIGIN = 6;
        private static final int LOCAL_READS_MILLIS = 7;
        private static final int SEATS = 8;

        @Override
        public void write(Era era, WireWriter out) {
          out.varint(era.number);
          out.string(era.protocol);
          out.varint(era.base);
          writeIds(era.voters, out);
          writeIds(era.learners, out);
          out.bool(era.firstLeader != null);
          if (era.firstLeader != null) {
            ReplicaId.CODEC.write(era.firstLeader, out);
          }
          out.varint(era.firstTerm);
          out.varint(era.featureLevel);
          var seats = new long[SEATS];
          seats[ELECTING] = era.options.electing;
          seats[DECIDING] = era.options.deciding;
          seats[LEASE_DRIFT_PPM] = era.options.leaseDriftPpm;
          seats[LEADERLESS_READS] = era.options.leaderlessReads ? 1 : 0;
          seats[LEASE_MILLIS] = era.options.leaseMillis;
          seats[ORIGIN] = era.origin;
          seats[LOCAL_READS_MILLIS] = era.options.localReadsMillis;
          int used = 0;
          for (long seat : seats) {
            used += seat == 0 ? 0 : 1;
          }
          out.varint(used);
          for (int i = 0; i < seats.length; i++) {
            if (seats[i] != 0) {
              out.varint(i);
              out.varint(seats[i]);
            }
          }
        }

        private static void writeIds(List<ReplicaId> ids, WireWriter out) {
          out.list(ids, ReplicaId.CODEC::write);
        }

        @Override
        public Era read(WireReader in) throws MalformedException {
          long number = in.count();
          var protocol = in.string();
          long base = in.count();
          var voters = readIds(in);
          var learners = readIds(in);
          var firstLeader = in.bool() ? ReplicaId.CODEC.read(in) : null;
          long firstTerm = in.count();
          long featureLevel = in.count();
          if (featureLevel > Integer.MAX_VALUE) {
            throw new MalformedException("era " + number + " has feature level " + featureLevel);
          }
          int used = in.size(2);
          var seats = new long[SEATS];
          for (int i = 0; i < used; i++) {
            long seat = in.count();
            if (seat < ELECTING || seat >= seats.length) {
              throw new MalformedException(
                  "era " + number + " has the unknown option " + seat + ": upgrade this node");
            }
            long value = in.count();
            if (value > highest(seat)) {
              throw new MalformedException(
                  "era %s has the unknown value %s for option %s: upgrade this node"
                      .formatted(number, value, seat));
            }
            seats[(int) seat] = value;
          }
          try {
            var options =
                new Options(
                    (int) seats[ELECTING],
                    (int) seats[DECIDING],
                    (int) seats[LEASE_MILLIS],
                    (int) seats[LEASE_DRIFT_PPM],
                    seats[LEADERLESS_READS] != 0,
                    (int) seats[LOCAL_READS_MILLIS]);
            return new Era(
                number,
                protocol,
                base,
                voters,
                learners,
                firstLeader,
                firstTerm,
                (int) featureLevel,
                options,
                seats[ORIGIN]);
          } catch (IllegalArgumentException e) {
            throw new MalformedException("invalid era: " + e.getMessage());
          }
        }

        private static long highest(long seat) {
          if (seat == ORIGIN) {
            return Long.MAX_VALUE;
          }
          return seat == LEADERLESS_READS ? 1 : Integer.MAX_VALUE;
        }

        private static List<ReplicaId> readIds(WireReader in) throws MalformedException {
          int count = in.size(9);
          if (count > MAX_MEMBERS) {
            throw new MalformedException("an era of " + count + " members");
          }
          var ids = new ArrayList<ReplicaId>(count);
          for (int i = 0; i < count; i++) {
            ids.add(ReplicaId.CODEC.read(in));
          }
          return ids;
        }
      };
}
