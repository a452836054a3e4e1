package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;

/// The protocol and the options that a group should have.
///
/// @param voters the number of voters for which the quorum sizes of the options hold
public record Target(String protocol, Era.Options options, int voters) {
  public static Target of(Era era) {
    return new Target(era.protocol(), era.options(), era.voters().size());
  }

  /// The options of an era with this many voters. With another number, fixed quorum sizes might not
  /// overlap, so majorities take their place.
  public Era.Options optionsFor(int count) {
    return count == voters ? options : options.withMajorities();
  }

  /// Whether an era has this protocol and these options, whatever its members are.
  public boolean isMetBy(Era era) {
    return era.protocol().equals(protocol) && era.options().equals(optionsFor(era.voters().size()));
  }

  public static final Codec<Target> CODEC =
      Codec.of(
          (target, out) -> {
            out.string(target.protocol);
            out.varint(target.options.electing());
            out.varint(target.options.deciding());
            out.varint(target.options.leaseMillis());
            out.varint(target.options.leaseDriftPpm());
            out.bool(target.options.leaderlessReads());
            out.varint(target.voters);
          },
          in -> {
            try {
              return new Target(
                  in.string(),
                  new Era.Options(
                      (int) in.count(),
                      (int) in.count(),
                      (int) in.count(),
                      (int) in.count(),
                      in.bool()),
                  (int) in.count());
            } catch (IllegalArgumentException e) {
              throw new MalformedException("invalid options: " + e.getMessage());
            }
          });
}
