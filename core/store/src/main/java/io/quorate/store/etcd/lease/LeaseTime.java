package io.quorate.store.etcd.lease;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Command;

/// The requests of [LeaseCommands#KEEP_TIME], by which long leases keep their remaining time when
/// the lessor changes. They need [io.quorate.base.FeatureLevel#LEASE_TICKS].
///
/// A group counts *ticks*, and each long lease records the count at its grant or last renewal.
/// Consecutive ticks are at least [#TICK_SECONDS] apart, so the counts give a lower bound for the
/// time that a lease has used. One write per tick thus serves any number of leases.
public sealed interface LeaseTime {
  long TICK_SECONDS = 10;

  /// The shortest TTL with which a lease counts as long, and so keeps its remaining time when the
  /// lessor changes.
  long LONG_SECONDS = 120;

  /// Advances the count of ticks. The lessor proposes it [#TICK_SECONDS] after it saw the previous
  /// tick. It takes effect only if its number is the next one.
  record Tick(long number) implements LeaseTime {}

  /// Restarts the TTL of a long lease. It takes effect only if its lessor is still the current one.
  record Renewal(long lessor, long lease) implements LeaseTime {}

  Codec<LeaseTime> CODEC = Codec.of(LeaseTime::write, LeaseTime::read);

  default Bytes command() {
    return Command.of(LeaseCommands.KEEP_TIME, CODEC.encode(this)).encode();
  }

  private static void write(LeaseTime request, WireWriter out) {
    switch (request) {
      case Tick(long number) -> {
        out.u8(1);
        out.varint(number);
      }
      case Renewal(long lessor, long lease) -> {
        out.u8(2);
        out.varint(lessor);
        out.u64(lease);
      }
    }
  }

  private static LeaseTime read(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Tick(in.count());
      case 2 -> new Renewal(in.count(), in.u64());
      default -> throw new MalformedException("unknown command about the time of leases: " + kind);
    };
  }
}
