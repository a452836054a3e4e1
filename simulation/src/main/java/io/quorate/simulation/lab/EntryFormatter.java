package io.quorate.simulation.lab;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Payload;
import io.quorate.replica.ports.Commands;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.request.Compare;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.state.apply.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/// Describes the content of the log entries of a run in a few words.
final class EntryFormatter {
  private static final int MAX_CHARACTERS = 32;

  /// The text that describes a log entry.
  ///
  /// @param isInternal whether the cluster wrote the entry for itself
  record Label(String text, boolean isInternal) {}

  private final BooleanSupplier isPreparing;

  /// Creates the formatter for the entries of one run.
  ///
  /// @param isPreparing whether a scene is being set up. Its entries then count as internal
  EntryFormatter(BooleanSupplier isPreparing) {
    this.isPreparing = isPreparing;
  }

  /// Returns the label of a log entry with this payload.
  Label of(Payload payload) {
    return switch (payload) {
      case Payload.NoOp() -> new Label("no-op", true);
      case Payload.StopSign(var next) ->
          new Label("stop-sign → " + Vocabulary.of(next.protocol()).title(), false);
      case Payload.Batch batch -> ofBatch(batch.commands());
    };
  }

  /// Returns the label of a batch. If the batch contains commands of clients, the label names only
  /// those, and leaves out internal commands.
  private Label ofBatch(Bytes batch) {
    var commands = new ArrayList<Command>();
    try {
      for (var encoded : Commands.split(batch)) {
        commands.add(CommandTable.decode(encoded));
      }
    } catch (MalformedException e) {
      return new Label("malformed command", false);
    }
    var ofClients = commands.stream().filter(command -> !isInternal(command.type())).toList();
    var texts = (ofClients.isEmpty() ? commands : ofClients).stream().map(this::of).toList();
    var first = texts.isEmpty() ? "empty batch" : texts.getFirst();
    return new Label(
        texts.size() > 1 ? "%s +%s".formatted(first, texts.size() - 1) : first,
        ofClients.isEmpty() || isPreparing.getAsBoolean());
  }

  private static boolean isInternal(CommandType type) {
    if (type.mayComeFromClients()) {
      return List.of(
              GroupChanges.CREATE,
              SessionCommands.OPEN,
              SessionCommands.ACKNOWLEDGE,
              DirectoryCommands.CHANGE_PLAN)
          .contains(type);
    }
    return !List.of(LeaseCommands.EXPIRE, VoteCommands.POLL, VoteCommands.END).contains(type);
  }

  private String of(Command command) {
    return switch (command.decodedRequest()) {
      case KeyCommands.KeyWrite(Request.Put put) -> pair(put.key(), put.value());
      case KeyCommands.KeyWrite(Request.Txn txn) -> of(txn);
      case Request.LeaseGrant grant -> "lease %s s".formatted(grant.ttlSeconds());
      case LeaseExpiry _ -> "lease expires";
      case VoteCommands.Vote vote -> "vote T" + vote.ballot().attempt().id().number();
      case Attempt polled -> "poll T" + polled.id().number();
      case VoteCommands.End end ->
          (end.commits() ? "commit T" : "abort T") + end.attempt().id().number();
      case null, default -> of(command.type());
    };
  }

  /// Returns a short text for a type of command, usually by splitting its label into words. Some
  /// labels are etcd's names, which would mean little in the lab, so they are replaced.
  private static String of(CommandType type) {
    return switch (type.label()) {
      case "Compaction" -> "compact";
      case "LeaseCheckpoint" -> "lease time";
      case "ClusterMemberAttrSet" -> "directory";
      case "ClusterVersionSet", "RaiseNewCluster" -> "raise level";
      default -> type.label().replaceAll("(?<=.)(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    };
  }

  /// Returns the label of a transaction. The two transactions that a lock needs get labels of their
  /// own: the one that joins the lock's queue, and a write that the lock guards.
  private static String of(Request.Txn txn) {
    if (txn.compares().size() != 1
        || txn.success().isEmpty()
        || !(txn.success().getFirst() instanceof Request.Put put)) {
      return "txn";
    }
    var guard = txn.compares().getFirst();
    if (guard.target() != Compare.Target.CREATE || guard.result() != Compare.Result.EQUAL) {
      return "txn";
    } else if (guard.key().equals(put.key())) {
      return guard.number() == 0 ? "create " + text(put.key()) : "txn";
    }
    return guard.number() > 0 ? guarded(pair(put.key(), put.value()), guard.number()) : "txn";
  }

  /// The text of a write that needs a fencing token.
  static String guarded(String pair, long token) {
    return "%s, token %s".formatted(pair, token);
  }

  static String pair(Bytes key, Bytes value) {
    return text(key) + "=" + text(value);
  }

  private static String text(Bytes encoded) {
    var bytes = ByteString.copyFrom(encoded.asByteBuffer());
    var text = bytes.isValidUtf8() ? bytes.toStringUtf8() : TextFormat.escapeBytes(bytes);
    return text.codePointCount(0, text.length()) <= MAX_CHARACTERS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_CHARACTERS)) + "…";
  }
}
