package io.quorate.store.cluster.following;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.List;
import java.util.Locale;

/// The progress of a migration from a running etcd into a group.
/// `docs/decisions/0021-a-move-goes-through-the-log.md` explains the phases.
///
/// @param token a random number that changes with each [PhaseChange]. It is a fencing token: each
///   command carries it, so a process has no effect after another one has taken over
/// @param position the position up to which the group has all changes
/// @param sourceRevision the newest revision of etcd that was reported
/// @param reports counts the [FeedPart]s
public record Following(
    Phase phase, long token, Source source, Position position, long sourceRevision, long reports) {

  /// The phases of a migration from etcd. The names of the constants are stored, so they must never
  /// change.
  public enum Phase {
    /// The group has never followed an etcd.
    NONE,
    /// The group receives a snapshot of etcd, whose old history has gaps.
    COPYING,
    /// The group receives each revision of etcd.
    FOLLOWING,
    /// The cut-over has begun, so etcd may refuse writes.
    PAUSED,
    /// The group has all changes of etcd, and etcd is being stopped.
    STOPPING,
    /// The migration is complete, and the group serves clients. No phase follows.
    OPEN;

    static final Codec<Phase> CODEC =
        Codec.of(
            (phase, out) -> out.string(phase.name()),
            in -> {
              var name = in.string();
              try {
                return valueOf(name);
              } catch (IllegalArgumentException e) {
                throw new MalformedException("unknown phase: " + name);
              }
            });

    /// Whether a group in this phase refuses clients.
    public boolean isClosed() {
      return this != NONE && this != OPEN;
    }

    boolean mayFollow(Phase before) {
      return switch (this) {
        case NONE -> false;
        case COPYING -> before == NONE || before == COPYING || before == FOLLOWING;
        case FOLLOWING -> before.isClosed();
        case PAUSED -> before == FOLLOWING || before == PAUSED;
        case STOPPING -> before == PAUSED;
        case OPEN -> before == STOPPING;
      };
    }

    /// The name of the phase as it is shown to users.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The etcd that a group follows.
  ///
  /// @param cluster its cluster id
  /// @param endpoints the URLs at which `quorate move` calls it
  /// @param addresses all URLs at which it must have stopped answering before the group opens;
  ///   empty before the cut-over
  /// @param users a hash of its users and roles at the time of their copy
  public record Source(long cluster, List<String> endpoints, List<String> addresses, long users) {
    static final Codec<Source> CODEC =
        Codec.of(
            (source, out) -> {
              out.u64(source.cluster);
              out.strings(source.endpoints);
              out.strings(source.addresses);
              out.u64(source.users);
            },
            in -> new Source(in.u64(), in.strings(), in.strings(), in.u64()));

    public Source withAddresses(List<String> urls) {
      return new Source(cluster, endpoints, urls, users);
    }

    public Source withUsers(long hash) {
      return new Source(cluster, endpoints, addresses, hash);
    }
  }

  public static final Following NONE =
      new Following(Phase.NONE, 0, new Source(0, List.of(), List.of(), 0), Position.START, 0, 0);

  public static final Codec<Following> CODEC =
      Codec.of(
          (state, out) -> {
            Phase.CODEC.write(state.phase, out);
            out.u64(state.token);
            Source.CODEC.write(state.source, out);
            Position.CODEC.write(state.position, out);
            out.varint(state.sourceRevision);
            out.varint(state.reports);
          },
          in ->
              new Following(
                  Phase.CODEC.read(in),
                  in.u64(),
                  Source.CODEC.read(in),
                  Position.CODEC.read(in),
                  in.count(),
                  in.count()));

  public static final RecordType<Following> RECORD = RecordType.of(MetaKey.FOLLOWING, CODEC);

  /// Returns the state after a change of phase. The caller has checked that the change is allowed.
  public Following after(PhaseChange change) {
    return new Following(
        change.phase(), change.nextToken(), change.source(), position, sourceRevision, reports);
  }

  /// Returns the state after a part of etcd's changes was applied. The caller has checked that the
  /// part is allowed.
  public Following after(FeedPart part) {
    return new Following(
        phase,
        token,
        source,
        part.to().isAfter(position) ? part.to() : position,
        Math.max(sourceRevision, part.sourceRevision()),
        reports + 1);
  }
}
