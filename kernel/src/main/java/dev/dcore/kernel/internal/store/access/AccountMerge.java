package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.access.Accounts.Role;
import dev.dcore.kernel.internal.store.access.Accounts.User;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Combines two sets of [Accounts] after a restore. They are compared and merged one *item* at a
/// time. An item is a user, a role, or the setting that enables authentication. Items are named
/// `user NAME`, `role NAME` and `authentication`.
public final class AccountMerge {
  private static final String AUTH_ITEM = "authentication";

  private AccountMerge() {}

  /// Returns the items that differ, or that only one side has.
  public static SortedSet<String> differences(Accounts base, Accounts other) {
    SortedMap<String, byte[]> baseItems = items(base);
    SortedMap<String, byte[]> otherItems = items(other);
    SortedSet<String> names = new TreeSet<>(baseItems.keySet());
    names.addAll(otherItems.keySet());
    names.removeIf(name -> Arrays.equals(baseItems.get(name), otherItems.get(name)));
    return names;
  }

  /// Returns the accounts from before a restore, updated with the changes made since. The items
  /// named in `changed` are taken from `current`, and all others from `beforeRestore`.
  public static Accounts withChanges(
      Accounts beforeRestore, Accounts current, Set<String> changed) {
    return changed.isEmpty() ? beforeRestore : combine(beforeRestore, current, changed::contains);
  }

  /// Merges the accounts from another installation's backup into the local accounts. Users and
  /// roles that exist only in the backup are added. If anything in the local accounts was ever
  /// modified or removed, nothing is added, because that could undo a deletion.
  public static Accounts withForeign(Accounts local, Accounts backup) {
    if (!hasOnlyGrown(local)) {
      return local;
    }
    SortedMap<String, byte[]> localItems = items(local);
    SortedSet<String> different = differences(local, backup);
    // Drop a backup user's role if this installation defines a different role of the same name.
    // Otherwise the user would gain rights that nobody granted.
    Predicate<String> hasNoConflict =
        role ->
            role.equals(Accounts.ROOT)
                || !(localItems.containsKey(roleItem(role)) && different.contains(roleItem(role)));
    List<User> users =
        backup.users().stream().map(user -> withRolesMatching(user, hasNoConflict)).toList();
    boolean enables = backup.enabled() && !local.enabled();
    return combine(
        local,
        new Accounts(
            backup.revision(), backup.enabled(), users, backup.roles(), backup.disabledAt()),
        item -> item.equals(AUTH_ITEM) ? enables : !localItems.containsKey(item));
  }

  /// Returns whether all changes so far were additions. Every change increments the revision once.
  /// If the revision has grown by more than the number of additions, something was modified or
  /// removed.
  private static boolean hasOnlyGrown(Accounts accounts) {
    long additions =
        accounts.users().stream().mapToLong(user -> 1L + user.roles().size()).sum()
            + accounts.roles().stream().mapToLong(role -> 1L + role.permissions().size()).sum();
    return accounts.revision() == Accounts.NONE.revision() + additions;
  }

  /// Combines two sets of accounts item by item.
  ///
  /// @param fromOther selects the items to take from `other`. A selected item that `other` lacks is
  ///   omitted
  private static Accounts combine(Accounts base, Accounts other, Predicate<String> fromOther) {
    List<Role> roles = pick(base.roles(), other.roles(), role -> roleItem(role.name()), fromOther);
    Set<String> defined = new TreeSet<>(List.of(Accounts.ROOT));
    roles.forEach(role -> defined.add(role.name()));
    List<User> users =
        pick(base.users(), other.users(), AccountMerge::userItem, fromOther).stream()
            .map(user -> withRolesMatching(user, defined::contains))
            .toList();
    long revision = base.revision() + other.revision();
    boolean enabled = fromOther.test(AUTH_ITEM) ? other.enabled() : base.enabled();
    // Disabling authentication invalidates all logins from before the revision `disabledAt`. That
    // revision cannot be copied from `other`, because the two sides count revisions independently.
    // So if `other` has a different one, invalidate all existing logins.
    boolean invalidatesLogins = other.disabledAt() > 0 && other.disabledAt() != base.disabledAt();
    return new Accounts(
        revision, enabled, users, roles, invalidatesLogins ? revision : base.disabledAt());
  }

  private static <T> List<T> pick(
      List<T> base, List<T> other, Function<T, String> item, Predicate<String> fromOther) {
    return Stream.concat(
            base.stream().filter(each -> !fromOther.test(item.apply(each))),
            other.stream().filter(each -> fromOther.test(item.apply(each))))
        .sorted(Comparator.comparing(item.andThen(Bytes::utf8), Arrays::compareUnsigned))
        .toList();
  }

  private static User withRolesMatching(User user, Predicate<String> roles) {
    return new User(user.name(), user.passwordHash(), user.roles().stream().filter(roles).toList());
  }

  /// Returns each item in a form that can be compared.
  private static SortedMap<String, byte[]> items(Accounts accounts) {
    SortedMap<String, byte[]> items = new TreeMap<>();
    items.put(AUTH_ITEM, Bytes.utf8(accounts.enabled() + " " + accounts.disabledAt()));
    accounts.users().forEach(user -> items.put(userItem(user), encode(List.of(user), List.of())));
    accounts
        .roles()
        .forEach(role -> items.put(roleItem(role.name()), encode(List.of(), List.of(role))));
    return items;
  }

  private static byte[] encode(List<User> users, List<Role> roles) {
    return Accounts.CODEC.encode(new Accounts(0, false, users, roles, 0));
  }

  private static String userItem(User user) {
    return "user " + user.name();
  }

  private static String roleItem(String name) {
    return "role " + name;
  }
}
