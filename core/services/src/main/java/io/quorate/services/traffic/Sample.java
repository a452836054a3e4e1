package io.quorate.services.traffic;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.ClientLoad;
import io.quorate.api.quorate.TopResponse;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Account;
import io.quorate.base.accounts.AccountTree;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The load that groups, users, addresses and key prefixes have caused during one second, in tables
/// of bounded size.
final class Sample {
  private static final int MAX_ROWS = 4_096;

  /// The maximum number of rows per group, so that a group with countless prefixes does not hide
  /// the prefixes of other groups.
  private static final int MAX_ROWS_OF_GROUP = 512;

  private static final int REPORTED_ROWS = 50;
  private static final int MAX_PREFIX_BYTES = 64;
  private static final ByteString OTHERS = ByteString.copyFromUtf8("(others)");

  /// The loads of one kind (groups, users, addresses or key prefixes), by group and name.
  private static final class Table {
    private final Map<String, Map<ByteString, Load>> rows = new LinkedHashMap<>();
    private int size;

    /// Returns the row for a name in a group. If the table is full, a new name gets the group's row
    /// "(others)" instead.
    ///
    /// @param isKept whether the name gets a row even if the table is full
    Load row(String group, ByteString name, boolean isKept) {
      var ofGroup = rows.computeIfAbsent(group, _ -> new LinkedHashMap<>());
      boolean isFull = size >= MAX_ROWS || ofGroup.size() >= MAX_ROWS_OF_GROUP;
      var key = isKept || !isFull || ofGroup.containsKey(name) ? name : OTHERS;
      return ofGroup.computeIfAbsent(
          key,
          _ -> {
            size++;
            return new Load();
          });
    }

    void addAll(List<ClientLoad> loads) {
      loads.forEach(each -> row(each.getGroup(), each.getName(), true).add(each));
    }

    List<ClientLoad> heaviest(String only) {
      record Row(String group, ByteString name, Load load) {}

      return rows.entrySet().stream()
          .filter(group -> only.isEmpty() || group.getKey().equals(only))
          .flatMap(group ->
              group.getValue().entrySet().stream()
                  .map(each -> new Row(group.getKey(), each.getKey(), each.getValue())))
          .sorted(Comparator.comparingLong((Row row) -> row.load.weight()).reversed())
          .limit(REPORTED_ROWS)
          .map(row -> row.load.message().setGroup(row.group).setName(row.name).build())
          .toList();
    }
  }

  private final Table groups = new Table();
  private final Table users = new Table();
  private final Table addresses = new Table();
  private final Table prefixes = new Table();

  /// Returns the three counters that a caller's traffic is added to: those of its group, of its
  /// user and of its address.
  List<Load> ofCaller(String group, String user, String address) {
    return List.of(
        ofGroup(group),
        users.row(group, ByteString.copyFromUtf8(user), false),
        addresses.row(group, ByteString.copyFromUtf8(address), false));
  }

  Load ofGroup(String group) {
    return groups.row(group, ByteString.EMPTY, true);
  }

  Load ofKey(String group, Bytes key) {
    return prefixes.row(
        group, ByteString.copyFrom(key.array(), key.offset(), prefixLength(key)), false);
  }

  /// The length of the prefix under which a key is counted. A prefix has up to two folders, which
  /// end with `/` or `:`. It ends before a folder that begins with a digit, because that is
  /// probably an id. Without a folder, it ends before the first digit.
  static int prefixLength(Bytes key) {
    int length = Math.min(key.length(), MAX_PREFIX_BYTES);
    int firstDigit = length;
    int end = 0;

    for (int i = 0, folders = 0; i < length && folders < 2; i++) {
      byte next = key.array()[key.offset() + i];

      if (next >= '0' && next <= '9') {
        if (end > 0 && i == end) {
          break;
        }
        firstDigit = Math.min(firstDigit, i);
      } else if (i > 0 && (next == '/' || next == ':')) {
        end = i + 1;
        folders++;
      }
    }
    return end > 0 ? end : firstDigit;
  }

  /// Scales all counters to one second. The timer of a busy node fires late, so its sample covers
  /// more than a second.
  void divideBy(double seconds) {
    for (var table : List.of(groups, users, addresses, prefixes)) {
      table.rows.values().forEach(rows -> rows.values().forEach(load -> load.divideBy(seconds)));
    }
  }

  /// Adds the memory that the largest accounts hold now.
  void addHeld(AccountTree accounts) {
    for (var group : accounts.root().children()) {
      if (group.name().equals(AccountTree.STRANGERS) && group.connections() == 0) {
        continue; // skip the calls of other nodes, such as the one that asks for this sample
      }
      ofGroup(group.name()).heldBytes += group.bytes();
      addLargest(group.children(), group, users);
      addLargest(
          group.children().stream().flatMap(user -> user.children().stream()).toList(),
          group,
          addresses);
    }
  }

  private static void addLargest(Collection<Account> all, Account group, Table table) {
    all.stream()
        .sorted(Comparator.comparingLong(Account::bytes).reversed())
        .limit(MAX_ROWS_OF_GROUP)
        .forEach(each ->
            table.row(group.name(), ByteString.copyFromUtf8(each.name()), true).heldBytes +=
                each.bytes());
  }

  /// Adds the loads that one node has reported to this sample.
  void add(TopResponse report) {
    groups.addAll(report.getGroupsList());
    users.addAll(report.getUsersList());
    addresses.addAll(report.getAddressesList());
    prefixes.addAll(report.getPrefixesList());
  }

  /// Builds the response that lists the heaviest rows of each table.
  ///
  /// @param group the group to report on; empty for all groups
  TopResponse.Builder report(String group) {
    return TopResponse.newBuilder()
        .addAllGroups(groups.heaviest(group))
        .addAllUsers(users.heaviest(group))
        .addAllAddresses(addresses.heaviest(group))
        .addAllPrefixes(prefixes.heaviest(group));
  }
}
