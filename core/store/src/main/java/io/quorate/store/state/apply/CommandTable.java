package io.quorate.store.state.apply;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.following.Follower;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.users.UserCommands;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.notice.NoticeCommands;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.zookeeper.Tree;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists all subjects of a store, and finds their commands by number. A *subject* is one part of
/// the state, such as the keys or the leases, with the commands that change it.
public final class CommandTable {
  /// All subjects (the parts of the state, such as keys and leases), in the order in which they are
  /// opened.
  static final List<Subject<?>> SUBJECTS =
      List.of(
          Alarms.SUBJECT,
          NoticeCommands.SUBJECT,
          LeaseCommands.SUBJECT,
          KeyCommands.SUBJECT,
          CompactionCommands.SUBJECT,
          SessionCommands.SUBJECT,
          TransactionCommands.SUBJECT,
          VoteCommands.SUBJECT,
          UserCommands.SUBJECT,
          DirectoryCommands.SUBJECT,
          GroupChanges.SUBJECT,
          GroupLoader.SUBJECT,
          Follower.SUBJECT,
          Tree.SUBJECT);

  /// The commands that a group refuses while it follows a running etcd, or while it waits after a
  /// restore for the revision at which it continues (its floor). The command that ends a
  /// transaction is not on this list, because the deletion of a group needs it.
  static final List<CommandType> OF_SERVED_GROUPS =
      Stream.concat(
              Stream.of(
                      KeyCommands.SUBJECT,
                      LeaseCommands.SUBJECT,
                      CompactionCommands.SUBJECT,
                      GroupLoader.SUBJECT,
                      Tree.SUBJECT)
                  .flatMap(subject -> subject.commands().stream()),
              Stream.of(
                  SessionCommands.OPEN,
                  SessionCommands.SETTLE,
                  SessionCommands.ACKNOWLEDGE,
                  TransactionCommands.PREPARE,
                  TransactionCommands.DECIDE,
                  VoteCommands.VOTE,
                  TransactionCommands.RESERVE))
          .toList();

  private static final List<CommandType> TYPES =
      SUBJECTS.stream()
          .flatMap(subject -> subject.commands().stream())
          .sorted(Comparator.comparingInt(CommandType::number))
          .toList();

  private static final @Nullable CommandType[] BY_NUMBER = new CommandType[1 << Byte.SIZE];

  static {
    for (var type : TYPES) {
      int number = type.number();
      require(number > 0 && number < BY_NUMBER.length, "%s needs a number from 1 to 255", type);
      require(BY_NUMBER[number] == null, "%s and %s have the same number", BY_NUMBER[number], type);
      BY_NUMBER[number] = type;
    }
  }

  private CommandTable() {}

  /// All types of commands, by number.
  public static List<CommandType> types() {
    return TYPES;
  }

  /// The type of an encoded command; empty if this version does not know it.
  public static Optional<CommandType> typeOf(Bytes command) {
    return Optional.ofNullable(
        command.isEmpty() ? null : BY_NUMBER[Byte.toUnsignedInt(command.at(0))]);
  }

  /// Decodes a command of any type in the table.
  ///
  /// @throws MalformedException if this version does not know the encoding
  public static Command decode(Bytes command) throws MalformedException {
    var type = typeOf(command).orElse(null);
    if (type == null) {
      throw new MalformedException("unknown command type " + new WireReader(command).u8());
    }
    return Command.decode(type, command);
  }

  /// The decoded request of an encoded command; null if this version cannot decode it.
  public static @Nullable Object requestOf(Bytes command) {
    try {
      return decode(command).decodedRequest();
    } catch (MalformedException e) {
      return null;
    }
  }

  /// The keys and leases that an encoded command names.
  public static Action actionOf(Bytes command) {
    return Action.of(requestOf(command));
  }
}
