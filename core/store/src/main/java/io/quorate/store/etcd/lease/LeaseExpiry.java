package io.quorate.store.etcd.lease;

import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.request.Footprint;
import java.util.List;
import java.util.Set;

/// The request of `LeaseCommands.EXPIRE`: revokes leases whose TTL has passed, each in a revision
/// of its own. Does nothing if another lessor has taken over.
///
/// @param lessor the number of the lessorship that measured the time
/// @param leases their ids; those that do not exist are ignored
public record LeaseExpiry(long lessor, List<Long> leases) implements Action.Writing {
  public LeaseExpiry {
    leases = List.copyOf(leases);
  }

  @Override
  public void declareReads(Action.Reads reads) {
    leases.forEach(reads::keysOf);
  }

  @Override
  public void declareLeases(Set<Long> named) {
    named.addAll(leases);
  }

  @Override
  public Footprint footprint() {
    return Footprint.ofLeaseEnd();
  }

  public static final Codec<LeaseExpiry> CODEC =
      Codec.of(
          (expiry, out) -> {
            out.varint(expiry.lessor);
            out.list(expiry.leases, (lease, to) -> to.u64(lease));
          },
          in -> new LeaseExpiry(in.count(), in.list(Long.BYTES, WireReader::u64)));
}
