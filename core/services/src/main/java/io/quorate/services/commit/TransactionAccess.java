package io.quorate.services.commit;

import io.quorate.api.TxnRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Addition;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The keys and groups that the calls of `Transactions` concern, for the authorizer and the audit
/// log.
public final class TransactionAccess {
  private TransactionAccess() {}

  static Demand toCommit(Rpc.Metadata metadata, CommitRequest request) throws MalformedException {
    var uses = new ArrayList<Demand.Use>();
    for (var part : request.getPartsList()) {
      var keys = new KeyUses(part.getGroup());
      part.getReadsList()
          .forEach(seen -> keys.read(KeyUses.range(seen.getKey(), seen.getRangeEnd())));
      var writes = TxnRequest.newBuilder().addAllSuccess(part.getWritesList()).build();
      var decoded = Request.Txn.read(Bytes.of(writes.toByteArray()));
      for (var op : decoded.success()) {
        var addition = Addition.of(op);
        if (addition != null) {
          // An addition needs the right to read, because its sum or its failure reveals the value.
          keys.read(KeyRange.of(addition.key(), Bytes.EMPTY));
        }
      }
      uses.add(keys.add(decoded).use());
    }
    var demand = Demand.of(uses);
    return metadata.sequence() == null ? demand.checked() : demand;
  }

  /// Returns a copy of a commit request in which the name `default`, which a tenant uses for its
  /// own group, is replaced with that group's real name.
  static CommitRequest resolved(CommitRequest request, Caller caller, GroupDirectory groups) {
    if (caller.home() == User.NO_HOME) {
      return request;
    }
    var resolved = request.toBuilder();
    resolved
        .getPartsBuilderList()
        .forEach(part -> part.setGroup(groups.resolve(part.getGroup(), caller.home())));
    return resolved.build();
  }

  /// Returns the rights that are needed to reserve keys for a transaction. No rights to particular
  /// keys are needed, because the service skips the ranges that the caller may not write.
  static Demand toReserve(ReserveRequest request) {
    var parts = request.getPartsList();
    return Demand.of(parts.stream().map(part -> new KeyUses(part.getGroup()).use()).toList());
  }

  static List<String> groupsOf(CommitRequest request, GroupDirectory groups) {
    return existing(request.getPartsList().stream().map(GroupPart::getGroup).toList(), groups);
  }

  static List<String> groupsOf(ReserveRequest request, GroupDirectory groups) {
    return existing(request.getPartsList().stream().map(ReservedPart::getGroup).toList(), groups);
  }

  /// Returns the name of the coordinator group of the transaction to resolve; an empty list if that
  /// group does not exist.
  static List<String> groupsOf(ResolveTransactionRequest request, GroupDirectory groups) {
    return coordinatorOf(request).stream()
        .mapToObj(groups::nameOf)
        .filter(Objects::nonNull)
        .toList();
  }

  /// The number of the coordinator group; empty if the transaction's id is not valid.
  static OptionalInt coordinatorOf(ResolveTransactionRequest request) {
    try {
      return OptionalInt.of(TransactionId.parse(request.getId()).coordinator());
    } catch (IllegalArgumentException e) {
      return OptionalInt.empty();
    }
  }

  /// Filters group names for the audit log. Only the names of existing groups are kept, so that
  /// invented names cannot multiply the lines of the log. If none of the groups exists, the first
  /// name is kept.
  public static List<String> existing(List<String> names, GroupDirectory groups) {
    var named = new TreeSet<>(names);
    var found =
        Stream.concat(Stream.of(GroupEntry.DEFAULT), groups.groups().stream().map(GroupEntry::name))
            .filter(named::contains)
            .toList();
    return found.isEmpty() ? names.stream().limit(1).toList() : found;
  }
}
