package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// In which zones a group should have its voters, its learners and its leader. A zoning that is not
/// empty needs [io.quorate.base.FeatureLevel#DISTANCES].
///
/// @param voters empty for all zones. It may contain [#ANY]
/// @param learners each of these zones gets a learner, unless it has a voter
/// @param leader empty for any zone
public record Zoning(List<String> voters, List<String> learners, String leader) {
  public static final Zoning NONE = new Zoning(List.of(), List.of(), "");

  /// A wildcard for the list of the voters' zones. It admits all other zones as a last resort.
  public static final String ANY = "*";

  private static final Codec<List<String>> NAMES =
      Codec.of(
          (names, out) -> out.list(names, (name, to) -> to.string(name)),
          in -> in.list(1, WireReader::string));

  static final Codec<Zoning> CODEC =
      Codec.of(
          (zoning, out) -> {
            NAMES.write(zoning.voters, out);
            NAMES.write(zoning.learners, out);
            out.string(zoning.leader);
          },
          in -> new Zoning(NAMES.read(in), NAMES.read(in), in.string()));

  /// Changes a zoning. A null field leaves its setting unchanged.
  public record Change(
      @Nullable List<String> voters, @Nullable List<String> learners, @Nullable String leader) {
    public static final Change NOTHING = new Change(null, null, null);

    static final Codec<Change> CODEC =
        Codec.of(
            (change, out) -> {
              out.bool(change.voters != null);
              out.bool(change.learners != null);
              out.bool(change.leader != null);
              Zoning.CODEC.write(change.appliedTo(NONE), out);
            },
            in -> {
              boolean hasVoters = in.bool();
              boolean hasLearners = in.bool();
              boolean hasLeader = in.bool();
              var values = Zoning.CODEC.read(in);
              return new Change(
                  hasVoters ? values.voters : null,
                  hasLearners ? values.learners : null,
                  hasLeader ? values.leader : null);
            });

    /// Returns the change that replaces every setting with that of the given zoning.
    public static Change to(Zoning zoning) {
      return new Change(zoning.voters, zoning.learners, zoning.leader);
    }

    public Zoning appliedTo(Zoning before) {
      return new Zoning(
          Objects.requireNonNullElse(voters, before.voters),
          Objects.requireNonNullElse(learners, before.learners),
          Objects.requireNonNullElse(leader, before.leader));
    }
  }

  public Zoning {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }

  /// Whether this zoning names zones for voters or learners, so that the group's replicas have to
  /// be placed.
  boolean placesReplicas() {
    return !voters.isEmpty() || !learners.isEmpty();
  }

  public boolean allowsVoterIn(String zone) {
    return voters.isEmpty() || voters.contains(zone);
  }

  /// Whether a new voter may go to a zone, at least as a last resort when the named zones have no
  /// node for it.
  public boolean admitsVoterIn(String zone) {
    return allowsVoterIn(zone) || voters.contains(ANY);
  }

  public boolean wantsLeaderIn(String zone) {
    return !leader.isEmpty() && leader.equals(zone);
  }
}
