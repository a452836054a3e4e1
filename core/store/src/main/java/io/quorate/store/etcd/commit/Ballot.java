package io.quorate.store.etcd.commit;

import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import java.util.List;

/// What a group is asked to vote on. It keeps the ballot with its yes, so that it can ask the other
/// groups if the driver dies.
///
/// @param group the number of the voting group, which a store does not know
/// @param groups the numbers of all groups of the transaction, in the order of their names
/// @param isReserved whether the transaction had reserved all its keys in all groups
public record Ballot(Attempt attempt, int group, List<Integer> groups, boolean isReserved) {
  public static final Codec<Ballot> CODEC =
      Codec.of(
          (ballot, out) -> {
            Attempt.CODEC.write(ballot.attempt, out);
            out.u32(ballot.group);
            out.list(ballot.groups, (group, to) -> to.u32(group));
            out.bool(ballot.isReserved);
          },
          in ->
              new Ballot(
                  Attempt.CODEC.read(in),
                  in.u32(),
                  in.list(Integer.BYTES, WireReader::u32),
                  in.bool()));

  public Ballot {
    groups = List.copyOf(groups);
  }

  boolean isInCoordinator() {
    return group == attempt.id().coordinator();
  }

  boolean isInLastGroup() {
    return groups.indexOf(group) == groups.size() - 1;
  }
}
