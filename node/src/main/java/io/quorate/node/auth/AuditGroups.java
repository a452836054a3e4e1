package io.quorate.node.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.MoveGroupLeaderRequest;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.node.groups.GroupRouting;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.command.GroupDirectory;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.TransactionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Names the groups that a call concerns, for the audit log.
final class AuditGroups {
  private static final List<String> UNKNOWN = List.of("");
  private static final List<String> DEFAULT = List.of(GroupEntry.DEFAULT);

  private AuditGroups() {}

  /// Returns at least one name. It is empty if the request should name a group, but does not.
  static List<String> of(
      String method, Rpc.Metadata metadata, Bytes request, GroupDirectory groups) {
    try {
      return read(method, metadata, request.asByteBuffer(), groups);
    } catch (InvalidProtocolBufferException e) {
      return UNKNOWN;
    }
  }

  private static List<String> read(
      String method, Rpc.Metadata metadata, ByteBuffer request, GroupDirectory groups)
      throws InvalidProtocolBufferException {
    return switch (method) {
      case "quorate.v1.Groups/Create" -> List.of(CreateGroupRequest.parseFrom(request).getName());
      case "quorate.v1.Groups/Delete" -> List.of(DeleteGroupRequest.parseFrom(request).getName());
      case "quorate.v1.Groups/Switch" -> List.of(SwitchGroupRequest.parseFrom(request).getName());
      case "quorate.v1.Groups/MoveLeader" ->
          List.of(MoveGroupLeaderRequest.parseFrom(request).getName());
      case "quorate.v1.Transactions/Commit" ->
          existing(
              CommitRequest.parseFrom(request).getPartsList().stream()
                  .map(GroupPart::getGroup)
                  .toList(),
              groups);
      case "quorate.v1.Transactions/Reserve" ->
          existing(
              ReserveRequest.parseFrom(request).getPartsList().stream()
                  .map(ReservedPart::getGroup)
                  .toList(),
              groups);
      case "quorate.v1.Transactions/Resolve" ->
          coordinator(ResolveTransactionRequest.parseFrom(request).getId(), groups);
      case "etcdserverpb.Auth/RoleGet",
          "etcdserverpb.Auth/RoleGrantPermission",
          "etcdserverpb.Auth/RoleRevokePermission" ->
          List.of(metadata.groupName());
      default -> GroupRouting.isOfCluster(method) ? DEFAULT : List.of(metadata.groupName());
    };
  }

  /// Invented names must not multiply the lines. Without an existing group, the first name stays.
  private static List<String> existing(List<String> names, GroupDirectory groups) {
    var named = new TreeSet<>(names);
    var found =
        Stream.concat(DEFAULT.stream(), groups.groups().stream().map(GroupEntry::name))
            .filter(named::contains)
            .toList();
    return !found.isEmpty() ? found : names.isEmpty() ? UNKNOWN : List.of(names.getFirst());
  }

  private static List<String> coordinator(String id, GroupDirectory groups) {
    try {
      int number = TransactionId.parse(id).coordinator();
      for (var group : groups.groups()) {
        if (group.number() == number) {
          return List.of(group.name());
        }
      }
      return groups.exists(number) ? DEFAULT : UNKNOWN;
    } catch (IllegalArgumentException e) {
      return UNKNOWN;
    }
  }
}
