package io.quorate.services.upkeep;

import io.quorate.api.errors.Failure;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.NodeApi.PieceAnswer;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.etcd.hash.Piece;
import java.util.function.Consumer;

/// Hashes the replicas of this node for the [CorruptionCheck] of their leaders.
///
/// After hashing each piece of a store, the node takes a rest, and its answer asks the leader to
/// wait for the end of that rest. The rests of all groups add up. So the checks take a fixed share
/// of the time of one reader, however large and however many the groups are.
public final class ReplicaHashes {
  /// The factor for the pause after hashing one part of a store: the node rests this many times as
  /// long as the hashing has taken.
  private static final int REST = 24;

  /// The longest hashing time that is counted for one part of a store when the following pause is
  /// computed. Hashing that takes longer has met a stall, which should not delay the checks for
  /// hours.
  private static final long MAX_PIECE_NANOS = 1_000_000_000;

  private final Scheduler node;
  private long restsUntil = Long.MIN_VALUE;

  public ReplicaHashes(Scheduler node) {
    this.node = node;
  }

  /// Registers the method with which leaders on other nodes ask this node for the hash of a piece.
  public void addTo(RpcMethods forNodes, GroupRegistry groups) {
    NodeApi.HASH_PIECE.offer(
        forNodes,
        (request, reply, then) -> {
          var here = groups.numbered(request.group());
          if (here == null) {
            reply.fail(Failure.NO_REPLICA);
          } else {
            hash(here, request.piece(), () -> reply.fail(Failure.TIMED_OUT), then);
          }
        });
  }

  /// Hashes one piece of a replica's store. It waits for a read barrier first, because the leader
  /// may have applied more entries than this replica.
  void hash(ServedGroup served, Piece piece, Runnable failed, Consumer<PieceAnswer> then) {
    served.group().barrier(Callback.of(_ -> read(served, piece, failed, then), _ -> failed.run()));
  }

  private void read(ServedGroup served, Piece piece, Runnable failed, Consumer<PieceAnswer> then) {
    long start = node.now();
    served
        .store()
        .reads()
        .hash(
            piece,
            hash -> {
              if (hash == null) {
                failed.run();
                return;
              }
              long now = node.now();
              restsUntil =
                  Math.max(restsUntil, now) + REST * Math.min(now - start, MAX_PIECE_NANOS);
              served.checkProgress().onRead(hash, now);
              then.accept(new PieceAnswer(hash, restsUntil - now));
            });
  }
}
