package io.quorate.services.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Validation;

/// Computes the rights that a request needs while authentication is on (etcd-A8 to A14; etcd-L10).
///
/// Rights to sessions and leases are not here. They depend on the state of the group, which checks
/// them when it applies the command.
///
/// @param <Q> the decoded request
public interface Right<Q> {
  Right<Object> OPEN = _ -> Demand.NOTHING;
  Right<Object> ROOT = _ -> Demand.ROOT;
  Right<Object> ROOT_READS = _ -> Demand.ROOT.checked();

  /// Requires `root`, or the administrator of a tenant. The service itself restricts such an
  /// administrator to its own tenant.
  Right<Object> ADMINISTRATOR = _ -> Demand.ofUser(User::isAdministrator);

  Right<Object> ADMINISTRATOR_READS = _ -> Demand.ofUser(User::isAdministrator).checked();

  /// Requires `root`, or an administrator of the group that the call's metadata name.
  Right<Object> OWNER = call -> Demand.toMaintain(call.metadata().groupName());

  Right<Object> OWNER_READS = call -> Demand.toMaintain(call.metadata().groupName()).checked();

  /// Requires some permission in the group that the call's metadata name.
  Right<Object> USER = call -> call.keys().demand();

  /// Like [#USER], for a call that grants a lease.
  Right<Object> NEW_LEASE = call -> Demand.toGrantLease(call.metadata().groupName());

  /// Requires the same as [#USER], for a call whose service limits its answer to what the caller
  /// may read.
  Right<Object> FILTERED = call -> call.keys().demand().repeated();

  /// Admits any user, for a call whose service limits its answer to the groups that the caller may
  /// use.
  Right<Object> OWN_GROUPS = _ -> Demand.ANY_USER.repeated();

  /// The rights to the keys that an operation reads and writes. As in etcd, an invalid operation
  /// fails with its validation error, even if the call has no user (etcd-8).
  Right<Request.Op> KEYS =
      call -> {
        Request.Op op = call.request();
        var invalid = Validation.check(op, call.maxTxnOps());
        if (invalid != null) {
          return Demand.invalid(invalid);
        }
        var demand = call.keys().add(op).demand();
        boolean isRead =
            op instanceof Request.Range || (op instanceof Request.Txn txn && txn.isReadOnly());
        return isRead ? demand.checked() : demand;
      };

  Demand of(Call<? extends Q> call) throws MalformedException, InvalidProtocolBufferException;

  /// A call whose rights are to be checked. Its request is decoded only if the needed right depends
  /// on it.
  record Call<Q>(Rpc.Metadata metadata, Bytes bytes, Reader<Q> reader, int maxTxnOps) {
    public Q request() throws MalformedException, InvalidProtocolBufferException {
      return reader.read(bytes);
    }

    /// Returns an empty collector for the keys that the call uses in the group that its metadata
    /// name.
    public KeyUses keys() {
      return new KeyUses(metadata.groupName());
    }
  }

  /// Computes the rights that a stream needs before its first request.
  interface ToOpen {
    ToOpen ROOT = _ -> Demand.ROOT;
    ToOpen OWNER = metadata -> Demand.toMaintain(metadata.groupName());
    ToOpen USER = metadata -> new KeyUses(metadata.groupName()).demand();

    Demand of(Rpc.Metadata metadata);
  }
}
