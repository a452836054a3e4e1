package io.quorate.services.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Verdict;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.command.GroupKind;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the client port from bypassing the ACLs of trees while authentication is off. A *stranger*
/// is a caller on another host without a verified certificate. A stranger may not use a tree that
/// has a restricting ACL, nor gain the rights or the data of the whole cluster while there is such
/// a tree.
public final class TreeGuard {
  /// The settings that decide which ZooKeeper trees are protected from untrusted callers on the
  /// client port.
  ///
  /// @param isOn false if the operator allows the client port to bypass the ACLs
  /// @param served the trees that this node has a port for. They count as protected if no replica
  ///   can tell whether they are
  /// @param withLogin the trees whose ports admit no anonymous client. They are protected even
  ///   without an ACL
  public record Settings(boolean isOn, Set<String> served, Set<String> withLogin) {}

  /// A read that tests whether a group on another node is protected. The node with the replica
  /// answers or refuses it like any other read.
  private static final Bytes PROBE =
      Bytes.of(
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFrom(GroupKind.TREE_MARK.asByteBuffer()))
              .setSerializable(true)
              .build()
              .toByteArray());

  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final Settings settings;

  /// The groups on other nodes that can never become ZooKeeper trees. Their transactions need no
  /// further probe for restricting ACLs.
  private final BitSet plain = new BitSet();

  TreeGuard(GroupRegistry groups, Forwarder forwarder, Settings settings) {
    this.groups = groups;
    this.forwarder = forwarder;
    this.settings = settings;
  }

  Verdict check(Call call) {
    return hasUsers() || isExempt(call)
        ? Verdict.PASS
        : Verdict.await(CallTimer.Phase.OTHER, waiter -> ask(call, waiter::pass, waiter::refuse));
  }

  /// Whether a unary call is checked again before its answer is sent. A read is, because the tree
  /// may have got its first ACL while the read waited.
  boolean guardsAnswer(Call call) {
    return !hasUsers()
        && !isExempt(call)
        && (isOfOneGroup(call.method()) || !call.demand().equals(Demand.ROOT));
  }

  /// Whether the responses of a stream are checked. The stream may still be open when the first ACL
  /// is set, or when authentication is turned off.
  boolean guardsResponses(Call call) {
    return !isExempt(call);
  }

  /// A backup needs only one check, because it has taken all its snapshots before its first
  /// response.
  boolean guardsEachResponse(Call call) {
    return isOfOneGroup(call.method());
  }

  private static boolean isOfOneGroup(ApiMethod<?> method) {
    return method.scope().isRouted() && method.effect() != Effect.ADMITS_NODE;
  }

  /// Whether a call is exempt from the guard for as long as it lasts, because its caller is trusted
  /// or its group cannot be a tree. Most calls are exempt.
  private boolean isExempt(Call call) {
    var method = call.method();
    var metadata = call.metadata();
    if (!settings.isOn || !method.effect().bypassesAcls() || metadata.credentials().isTrusted()) {
      return true;
    } else if (!isOfOneGroup(method)) {
      return false;
    }
    var served = groups.named(metadata.groupName());
    return served != null && !served.mayBeTree();
  }

  private boolean hasUsers() {
    return groups.ofDefault().store().policy().isEnabled();
  }

  /// Runs `allowed` or `refused`, at once unless a tree has to be scanned or another node asked.
  void ask(Call call, Runnable allowed, Consumer<RpcError> refused) {
    var method = call.method();
    var metadata = call.metadata().by(call);
    var request = method.isUnary() ? call.request() : Bytes.EMPTY;
    var concerned = hasUsers() ? List.<Integer>of() : concerned(method, metadata, request);
    var check = new Check(concerned.size() + 1, allowed, refused);
    // A call that concerns only one group reaches this guard only if this node's replica serves it.
    // So for such a call, the local replica is asked whether the group is protected.
    concerned.forEach(number -> ask(number, isOfOneGroup(method), metadata, check::onAnswer));
    check.onAnswer(null);
  }

  /// The numbers of the groups that a call concerns. A call that names no group concerns all of
  /// them.
  private List<Integer> concerned(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    var directory = groups.ofDefault().store().groups();
    Stream<String> names;
    if (isOfOneGroup(method)) {
      names = Stream.of(metadata.groupName());
    } else if (method.namesGroups()) {
      names = method.groupsOf(metadata, request, directory).stream();
    } else if (!method.scope().isRouted() && method.mayBeForwarded(metadata)) {
      return method.neededGroup(metadata, request, groups::numberOf).stream().boxed().toList();
    } else {
      names = directory.groups().stream().map(GroupEntry::name);
    }
    return names.map(groups::numberOf).flatMapToInt(OptionalInt::stream).boxed().toList();
  }

  /// Finds out whether an untrusted caller may use a group.
  ///
  /// @param then receives the refusal, or null if the caller may use the group
  private void ask(
      int number, boolean isHere, Rpc.Metadata metadata, Consumer<@Nullable RpcError> then) {
    var served = groups.numbered(number);
    var name = served == null ? groups.nameOf(number) : served.name();
    if (settings.withLogin.contains(name)) {
      then.accept(denial(name));
    } else if (served != null && (isHere || !groups.isElsewhere(number))) {
      served.restrictions().ask(isRestricted -> then.accept(isRestricted ? denial(name) : null));
    } else if (groups.locate(number) instanceof GroupLocation.Loading(var replica)) {
      // The group is being restored, and its ACLs may arrive after its data.
      boolean mayBeTree = settings.served.contains(replica.entry().name());
      then.accept(mayBeTree ? RpcError.of(CallFailure.NO_REPLICA) : null);
    } else if (isHere || plain.get(number) || !groups.isElsewhere(number)) {
      then.accept(null);
    } else {
      Consumer<RpcError> failed =
          why -> {
            boolean mayBeProtected =
                why.is(Failure.PROTECTED_TREE) || settings.served.contains(name);
            then.accept(mayBeProtected ? denial(name) : null);
          };
      forwarder
          .unary(KVGrpc.getRangeMethod().getFullMethodName(), number)
          .call(
              Rpc.Metadata.NONE.in(name).with(metadata.credentials()),
              PROBE,
              Rpc.Reply.of(
                  response -> {
                    plain.set(number, showsPlainGroup(response));
                    then.accept(null);
                  },
                  failed));
    }
  }

  private static boolean showsPlainGroup(Bytes probed) {
    try {
      var response = RangeResponse.parseFrom(probed.asByteBuffer());
      return response.getCount() == 0 && response.getHeader().getRevision() > 1;
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static RpcError denial(String tree) {
    return RpcError.of(
        Failure.PROTECTED_TREE,
        ("quorate: this call could bypass the ACLs of the tree \"%s\": make it on a node's host or"
                + " with a client certificate, turn authentication on, or start the nodes with"
                + " --zookeeper-allow-acl-bypass")
            .formatted(tree));
  }

  /// Collects the answers for several groups. It refuses the call at the first refusal, and allows
  /// it after the last answer.
  private static final class Check {
    private final Runnable allowed;
    private final Consumer<RpcError> refused;
    private int missing;

    Check(int answers, Runnable allowed, Consumer<RpcError> refused) {
      this.missing = answers;
      this.allowed = allowed;
      this.refused = refused;
    }

    void onAnswer(@Nullable RpcError refusal) {
      if (missing > 0 && refusal != null) {
        missing = 0;
        refused.accept(refusal);
      } else if (--missing == 0) {
        allowed.run();
      }
    }
  }
}
