package io.quorate.store.etcd.lease;

import io.quorate.api.errors.Failure;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The commands that grant leases, keep their time, and end them together with their keys.
public final class LeaseCommands implements Subject.Digested {
  public static final Subject<LeaseCommands> SUBJECT =
      new Subject<>(LeaseCommands.class, LeaseCommands::new);

  public static final CommandType GRANT =
      SUBJECT.ofClients(5, "LeaseGrant", Request.LeaseGrant::read).answers(LeaseCommands::grant);
  public static final CommandType REVOKE =
      SUBJECT
          .ofClients(6, "LeaseRevoke", bytes -> new Revoke(Request.LeaseRevoke.read(bytes)))
          .withKeys(Revoke.class)
          .answers(LeaseCommands::revoke);
  public static final CommandType BECOME_LESSOR =
      SUBJECT
          .ofNodes(7, "BecomeLessor", Lessorship.CODEC::decode)
          .runs((own, next) -> own.leases.become(next));
  public static final CommandType EXPIRE =
      SUBJECT
          .ofNodes(9, "LeaseExpire", LeaseExpiry.CODEC::decode)
          .withKeys(LeaseExpiry.class)
          .answers(LeaseCommands::expire);
  public static final CommandType KEEP_TIME =
      SUBJECT
          .ofNodes(13, "LeaseCheckpoint", LeaseTime.CODEC::decode)
          .runs((own, time) -> own.leases.apply(time));

  /// Ends a lease, and deletes its keys.
  public record Revoke(Request.LeaseRevoke request) implements Action.Writing {
    @Override
    public void declareReads(Reads reads) {
      reads.keysOf(request.id());
    }

    @Override
    public void declareLeases(Set<Long> leases) {
      leases.add(request.id());
    }

    @Override
    public Footprint footprint() {
      return Footprint.ofLeaseEnd();
    }
  }

  /// Deletes the keys of leases. How it does that depends on the kind of the group.
  public interface LeasedKeys {
    Outcome delete(List<Long> leases);
  }

  /// Ends other state that depends on a lease, such as sessions.
  public interface Dependents {
    void onLeaseEnd(long lease);
  }

  private final ApplyContext context;
  private final Alarms alarms;
  private final Leases leases;

  private LeaseCommands(ApplyContext context) {
    this.context = context;
    this.alarms = context.get(Alarms.class);
    this.leases = new Leases(context);
    context.provide(Leases.class, leases);
  }

  private Outcome grant(Request.LeaseGrant grant) {
    var failure = alarms.refusal(grant);
    if (failure == null) {
      failure = leases.grant(grant);
    }
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    context.storage().deletes().onGrant(grant.id());
    return new Outcome.Done(context.revision(), Responses.leaseGrant(grant));
  }

  private Outcome revoke(Revoke revoke) {
    long id = revoke.request.id();
    var refusal = alarms.refusal(revoke.request);
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    } else if (!leases.contains(id)) {
      return new Outcome.Failed(Failure.LEASE_NOT_FOUND);
    }
    var lockedBy = lockOn(id);
    return lockedBy == null ? end(List.of(id), false) : new Outcome.Locked(lockedBy);
  }

  private @Nullable TransactionId lockOn(long lease) {
    return context.get(ApplyContext.Locks.class).lockOnLease(lease);
  }

  private Outcome expire(LeaseExpiry expiry) {
    if (alarms.isCorrupt()) {
      return new Outcome.Failed(Failure.CORRUPT);
    } else if (expiry.lessor() != leases.lessorship().number()) {
      return context.done();
    }
    var lockedBy = expiry.leases().size() == 1 ? lockOn(expiry.leases().getFirst()) : null;
    if (lockedBy != null) {
      return new Outcome.Locked(lockedBy);
    }
    // Only versions before 0.3.0 name several leases in one command. Locked leases are skipped, and
    // the lessor of such a version tries to expire them again.
    var free = expiry.leases().stream().filter(id -> lockOn(id) == null).toList();
    boolean isPrepared = context.prepared(ApplyContext.PreparedWrite.class) != null;
    return isPrepared && free.size() < expiry.leases().size() ? context.done() : end(free, true);
  }

  /// Deletes leases together with their keys.
  public Outcome end(List<Long> ids, boolean expired) {
    var prepared = context.prepared(ApplyContext.PreparedWrite.class);
    var outcome = prepared == null ? context.get(LeasedKeys.class).delete(ids) : prepared.apply();
    for (long id : ids) {
      if (leases.contains(id)) {
        leases.remove(id, expired);
        context.get(Dependents.class).onLeaseEnd(id);
      }
    }
    return outcome;
  }

  @Override
  public void write(WireWriter out) {
    leases.write(out);
  }
}
