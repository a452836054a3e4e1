package io.quorate.base.accounts;

import static io.quorate.base.InvariantException.require;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The memory and the connections that a group, a user, an address or a connection holds, including
/// those of the accounts below it.
public final class Account {
  /// The account's name, or its [Client] if the account is on the lowest level.
  private final Object key;

  private final @Nullable Account parent;
  private final int level;
  private final Map<Object, Account> children = new LinkedHashMap<>();

  /// The number of open charges on this account itself, without those of its children.
  private int charges;

  private long bytes;
  private long waitingBytes;
  private int connections;

  Account(Object key, @Nullable Account parent) {
    this.key = key;
    this.parent = parent;
    this.level = parent == null ? 0 : parent.level + 1;
  }

  /// Returns the name of the account: that of its group or user, or its address. The name is empty
  /// if it is unknown.
  public String name() {
    return key instanceof Client client ? client.address() : key.toString();
  }

  public long bytes() {
    return bytes;
  }

  /// The part of [#bytes] that belongs to calls in the [RoomQueue].
  long waitingBytes() {
    return waitingBytes;
  }

  long workingBytes() {
    return bytes - waitingBytes;
  }

  /// Orders two accounts of one level by the working memory of their groups, and then by that of
  /// each further level.
  static int compareWorking(Account a, Account b) {
    int above = a.parent == null || b.parent == null ? 0 : compareWorking(a.parent, b.parent);
    return above != 0 ? above : Long.compare(a.workingBytes(), b.workingBytes());
  }

  public int connections() {
    return connections;
  }

  public Collection<Account> children() {
    return Collections.unmodifiableCollection(children.values());
  }

  @Nullable Account parent() {
    return parent;
  }

  /// Returns the depth of the account in the tree: 0 for the root, and 4 for a connection.
  int level() {
    return level;
  }

  /// The client of an account on the lowest level; null for all other accounts.
  @Nullable Client client() {
    return key instanceof Client client ? client : null;
  }

  Account child(Object childKey) {
    var child = children.get(childKey);
    if (child == null) {
      child = new Account(childKey, this);
      children.put(childKey, child);
    }
    return child;
  }

  /// Returns this account's share of `amount`, if each account from the root down divides its share
  /// equally among its children.
  long partOf(long amount) {
    return parent == null ? amount : parent.partOf(amount) / Math.max(1, parent.children.size());
  }

  void add(long moreBytes, int moreConnections) {
    for (var each = this; each != null; each = each.parent) {
      each.bytes += moreBytes;
      each.connections += moreConnections;
    }
    require(bytes >= 0, "an account holds %s bytes", bytes);
  }

  void addWaiting(long moreBytes) {
    for (var each = this; each != null; each = each.parent) {
      each.waitingBytes += moreBytes;
    }
  }

  boolean isInUse() {
    return charges > 0;
  }

  void onChargeOpened() {
    charges++;
  }

  /// Counts a charge of this account as closed, and removes the accounts that no call or connection
  /// uses any more.
  void onChargeClosed() {
    charges--;

    for (var each = this;
        each.parent != null && each.charges == 0 && each.children.isEmpty();
        each = each.parent) {
      each.parent.children.remove(each.key);
    }
  }
}
