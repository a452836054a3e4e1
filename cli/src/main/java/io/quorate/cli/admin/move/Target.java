package io.quorate.cli.admin.move;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.MoveStateRequest;
import io.quorate.api.quorate.MoveStateResponse;
import io.quorate.api.quorate.MoveStepRequest;
import io.quorate.api.quorate.MoveStepResponse;
import io.quorate.api.quorate.MovedLease;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.cli.options.Access;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.FeedPart;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.following.PhaseChange;
import io.quorate.store.cluster.restore.LoadPart;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The group of Quorate that gets the data. Its state is all that a move keeps, so any command can
/// continue the work of one that was killed.
final class Target implements AutoCloseable {
  private final String group;
  private final Access access;
  private final Members members;
  private final SecureRandom random = new SecureRandom();
  private Following state = Following.NONE;
  private boolean isLoaded;
  private long cluster;

  Target(String group, Access access) {
    this.group = group;
    this.access = access;
    this.members =
        new Members("Quorate", access, isDefault() ? Map.of() : Map.of(Headers.GROUP, group));
  }

  String group() {
    return group;
  }

  boolean isDefault() {
    return group.equals(GroupEntry.DEFAULT);
  }

  Access access() {
    return access;
  }

  Members members() {
    return members;
  }

  /// The state as this process has last read or changed it.
  Following state() {
    return state;
  }

  /// Whether [#state] was read at all.
  boolean isLoaded() {
    return isLoaded;
  }

  long cluster() {
    return cluster;
  }

  /// Reads the state, whichever process has changed it.
  Following load() {
    state = decode(ask(false));
    isLoaded = true;
    return state;
  }

  /// Reads the state, and fails if another process has changed the phase.
  ///
  /// @return the TTL of each lease, by its id
  Map<Long, Long> refresh() {
    var response = ask(true);
    var now = decode(response);
    if (now.token() != state.token()) {
      throw overtaken();
    }
    state = now;
    return response.getLeasesList().stream()
        .collect(Collectors.toMap(MovedLease::getId, MovedLease::getTtlSeconds));
  }

  private static MoveException overtaken() {
    return new MoveException(
        "another quorate move command has taken over", false, Failure.OVERTAKEN);
  }

  private MoveStateResponse ask(boolean withLeases) {
    try {
      var response =
          members.call(
              EtcdMoveGrpc.getStateMethod(),
              MoveStateRequest.newBuilder().setWithLeases(withLeases).build());
      cluster = response.getHeader().getClusterId();
      if (isDefault() && response.getHeader().getGroup() != 0) {
        throw groupUrl();
      }
      return response;
    } catch (MoveException e) {
      if (isDefault() && e.is(Failure.GROUP_NOT_FOUND)) {
        throw groupUrl();
      }
      throw e.is(Failure.UNKNOWN_METHOD)
          ? new MoveException(
              "--endpoints must name nodes of Quorate 0.7.0 or later, and etcd belongs in --from (%s)"
                  .formatted(e.getMessage()))
          : e;
    }
  }

  private static UsageException groupUrl() {
    return new UsageException("--endpoints names the URL of a group: add --group with its name");
  }

  private static Following decode(MoveStateResponse response) {
    try {
      return Following.CODEC.decode(Bytes.of(response.getState().toByteArray()));
    } catch (MalformedException e) {
      throw new MoveException(
          "this command cannot read the state of the move: use the version of the nodes");
    }
  }

  void change(Phase phase) {
    change(phase, state.source());
  }

  void change(Phase phase, Following.Source source) {
    var change =
        new PhaseChange(
            state.token(), random.nextLong(), phase, source, state.position().completeRevision());
    step(EtcdMoveGrpc.getChangePhaseMethod(), PhaseChange.CODEC.encode(change));
    state = state.after(change);
  }

  /// Sends changes, unless the group is known to have them.
  void feed(History history, long sourceRevision) {
    if (history.to().isAfter(state.position())) {
      feed(
          new FeedPart(
              state.token(),
              history.from(),
              history.changes(),
              history.to(),
              List.of(),
              0,
              sourceRevision));
    }
  }

  /// Sends what has no revision.
  void feed(List<LoadPart.Lease> leases, long compacted, long sourceRevision) {
    feed(
        new FeedPart(
            state.token(),
            state.position(),
            List.of(),
            state.position(),
            leases,
            compacted,
            sourceRevision));
  }

  private void feed(FeedPart part) {
    step(EtcdMoveGrpc.getFeedMethod(), FeedPart.CODEC.encode(part));
    state = state.after(part);
  }

  private void step(MethodDescriptor<MoveStepRequest, MoveStepResponse> method, Bytes step) {
    try {
      var _ =
          members.call(
              method,
              MoveStepRequest.newBuilder()
                  .setStep(ByteString.copyFrom(step.asByteBuffer()))
                  .build());
    } catch (MoveException e) {
      if (e.is(Failure.MESSAGE_TOO_LARGE)) {
        throw new MoveException(
            "a value of etcd is too large for Quorate: start all nodes with etcd's"
                + " --max-request-bytes");
      } else if (e.is(Failure.NO_SPACE)) {
        throw new MoveException(
            "the group %s has no space left: quorate status says what to do".formatted(group),
            true,
            Failure.NO_SPACE);
      }
      throw e.is(Failure.OVERTAKEN) ? overtaken() : e;
    }
  }

  RangeResponse range(RangeRequest request) {
    return members.atOne(
        member -> member.call(EtcdMoveGrpc.getRangeMethod(), request, KeyScan.PAGE_TIME));
  }

  @Override
  public void close() {
    members.close();
  }
}
