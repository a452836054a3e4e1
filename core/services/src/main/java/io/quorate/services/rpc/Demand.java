package io.quorate.services.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.cluster.users.User;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rights that a request needs while authentication is on.
///
/// @param suffices returns whether a user without the role `root` may make such a request at all;
///   null if it needs no user
/// @param uses the groups and keys that it touches
/// @param answer what happens to its answer if the policy changes meanwhile
/// @param invalid why the request fails for every caller; null if it is valid
public record Demand(
    @Nullable Predicate<User> suffices, List<Use> uses, Answer answer, @Nullable Failure invalid) {

  public static final Demand NOTHING = new Demand(null, List.of(), Answer.UNCHECKED, null);
  public static final Demand ROOT = ofUser(_ -> false);
  public static final Demand ANY_USER = ofUser(_ -> true);

  /// What happens to an answer if the policy has changed since the check of its request.
  public enum Answer {
    /// The answer is sent without a new check of rights, because it shows no data, or because the
    /// group has checked the command when it applied it.
    UNCHECKED,

    /// The answer is sent only if the new policy still allows the request.
    CHECKED,

    /// The call is repeated under the new policy, because its service has used the caller's rights
    /// to build the answer.
    REPEATED
  }

  /// The keys that a request reads and writes in one group. The caller needs some permission in
  /// that group, even if the request names no keys.
  ///
  /// @param admits whether a user's rights suffice for the group with a number
  public record Use(
      String group,
      List<KeyRange> read,
      List<KeyRange> written,
      BiPredicate<Rights, Integer> admits) {
    public boolean isAllowed(Rights rights, int number) {
      return admits.test(rights, number)
          && covers(rights.readable(number), read)
          && covers(rights.writable(number), written);
    }
  }

  /// Whether the allowed keys cover all ranges. An empty range needs the right to its first key.
  static boolean covers(KeySet allowed, List<KeyRange> ranges) {
    for (var range : ranges) {
      if (range.isEmpty() ? !allowed.contains(range.from()) : !allowed.covers(range)) {
        return false;
      }
    }
    return true;
  }

  public static Demand ofUser(Predicate<User> suffices) {
    return new Demand(suffices, List.of(), Answer.UNCHECKED, null);
  }

  public static Demand of(List<Use> uses) {
    return new Demand(ANY_USER.suffices, uses, Answer.UNCHECKED, null);
  }

  /// Returns the demand for maintaining a group, which only `root` and the administrators of that
  /// group meet.
  public static Demand toMaintain(String group) {
    return of(List.of(new Use(group, List.of(), List.of(), Rights::mayMaintain)));
  }

  public static Demand toGrantLease(String group) {
    return of(List.of(new Use(group, List.of(), List.of(), Rights::mayGrantLease)));
  }

  public static Demand invalid(Failure why) {
    return new Demand(null, List.of(), Answer.UNCHECKED, why);
  }

  public Demand checked() {
    return new Demand(suffices, uses, Answer.CHECKED, invalid);
  }

  public Demand repeated() {
    return new Demand(suffices, uses, Answer.REPEATED, invalid);
  }

  /// Whether the request names keys. Only then must a signed token be from the newest revision of
  /// the policy (etcd-A6).
  public boolean hasKeys() {
    return uses.stream().anyMatch(use -> !use.read.isEmpty() || !use.written.isEmpty());
  }
}
