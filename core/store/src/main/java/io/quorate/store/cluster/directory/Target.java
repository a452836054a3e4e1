package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;

/// The protocol and the options that a group should have.
///
/// @param voters the number of voters for which the quorum sizes of the options hold
public record Target(String protocol, Era.Options options, int voters) {
  public static Target of(Era era) {
    return new Target(era.protocol(), era.options(), era.voters().size());
  }

  /// The options for an era with this many voters. If the number differs from the target's,
  /// majorities replace the fixed quorum sizes, because those quorums might not overlap.
  public Era.Options optionsFor(int count) {
    return count == voters ? options : options.withMajorities();
  }

  /// Whether an era has this protocol and these options, whatever its members are.
  public boolean isMetBy(Era era) {
    return era.protocol().equals(protocol) && era.options().equals(optionsFor(era.voters().size()));
  }

  public static final Codec<Target> CODEC = Codec.of(Target::write, Target::read);

  /// The bit flags of the encoded options. Without local reads, the flag byte is the same as the
  /// encoded boolean that earlier versions expect.
  private static final int LEADERLESS_READS = 1;

  private static final int LOCAL_READS = 2;

  private void write(WireWriter out) {
    out.string(protocol);
    out.varint(options.electing());
    out.varint(options.deciding());
    out.varint(options.leaseMillis());
    out.varint(options.leaseDriftPpm());
    out.u8(
        (options.leaderlessReads() ? LEADERLESS_READS : 0)
            | (options.hasLocalReads() ? LOCAL_READS : 0));
    if (options.hasLocalReads()) {
      out.varint(options.localReadsMillis());
    }
    out.varint(voters);
  }

  private static Target read(WireReader in) throws MalformedException {
    var protocol = in.string();
    int electing = (int) in.count();
    int deciding = (int) in.count();
    int lease = (int) in.count();
    int drift = (int) in.count();
    int flags = in.u8();
    if (flags > (LEADERLESS_READS | LOCAL_READS)) {
      throw new MalformedException("unknown flags of options: " + flags);
    }
    int delay = (flags & LOCAL_READS) == 0 ? 0 : (int) in.count();
    try {
      var options =
          new Era.Options(electing, deciding, lease, drift, (flags & LEADERLESS_READS) != 0, delay);
      return new Target(protocol, options, (int) in.count());
    } catch (IllegalArgumentException e) {
      throw new MalformedException("invalid options: " + e.getMessage());
    }
  }
}
