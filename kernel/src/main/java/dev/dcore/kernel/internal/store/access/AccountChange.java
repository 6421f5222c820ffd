package dev.dcore.kernel.internal.store.access;

import static dev.dcore.kernel.internal.store.access.Accounts.ROOT;
import static dev.dcore.kernel.internal.store.etcd.EtcdRules.require;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.access.Accounts.Permission;
import dev.dcore.kernel.internal.store.access.Accounts.Role;
import dev.dcore.kernel.internal.store.access.Accounts.User;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// A change to the [Accounts]. Each change makes the same checks as etcd's Auth service, in the
/// same order, so an invalid request fails with the same error as in etcd.
public interface AccountChange {
  /// Returns the changed accounts, or the argument if there is nothing to do.
  Accounts apply(Accounts old) throws EtcdFailed;

  /// Enables authentication. As in etcd, this is the only change that does not advance the
  /// revision.
  static AccountChange enable() {
    return old -> {
      User root = old.user(ROOT).orElseThrow(() -> new EtcdFailed(EtcdError.ROOT_USER_MISSING));
      require(root.roles().contains(ROOT), EtcdError.ROOT_ROLE_MISSING);
      return old.enabled()
          ? old
          : new Accounts(old.revision(), true, old.users(), old.roles(), old.disabledAt());
    };
  }

  static AccountChange disable() {
    return old -> {
      long next = old.revision() + 1;
      return old.enabled() ? new Accounts(next, false, old.users(), old.roles(), next) : old;
    };
  }

  /// Adds a user without any roles.
  ///
  /// @param passwordHash the hash of the password, or an empty array for a user that can never have
  ///   one
  static AccountChange addUser(String name, byte[] passwordHash) {
    return old -> {
      require(!name.isEmpty(), EtcdError.USER_EMPTY);
      require(old.user(name).isEmpty(), EtcdError.USER_EXISTS);
      return with(old, new User(name, passwordHash, List.of()));
    };
  }

  static AccountChange deleteUser(String name) {
    return old -> {
      require(!old.enabled() || !name.equals(ROOT), EtcdError.INVALID_AUTH_MANAGEMENT);
      return nextRevision(
          old, without(old.users(), user(old, name).name(), User::name), old.roles());
    };
  }

  static AccountChange changePassword(String name, byte[] passwordHash) {
    return old -> {
      User user = user(old, name);
      boolean isPasswordless = user.passwordHash().length == 0;
      return with(old, isPasswordless ? user : new User(name, passwordHash, user.roles()));
    };
  }

  static AccountChange grantRole(String name, String role) {
    return old -> {
      User user = user(old, name);
      require(role.equals(ROOT) || old.role(role).isPresent(), EtcdError.ROLE_NOT_FOUND);
      return user.roles().contains(role)
          ? old
          : with(old, new User(name, user.passwordHash(), put(user.roles(), role, each -> each)));
    };
  }

  static AccountChange revokeRole(String name, String role) {
    return old -> {
      boolean locksOut = old.enabled() && name.equals(ROOT) && role.equals(ROOT);
      require(!locksOut, EtcdError.INVALID_AUTH_MANAGEMENT);
      User user = user(old, name);
      require(user.roles().contains(role), EtcdError.ROLE_NOT_GRANTED);
      return with(old, withoutRole(user, role));
    };
  }

  static AccountChange addRole(String name) {
    return old -> {
      require(!name.isEmpty(), EtcdError.ROLE_EMPTY);
      require(old.role(name).isEmpty(), EtcdError.ROLE_EXISTS);
      return with(old, new Role(name, List.of()));
    };
  }

  static AccountChange deleteRole(String name) {
    return old -> {
      require(!old.enabled() || !name.equals(ROOT), EtcdError.INVALID_AUTH_MANAGEMENT);
      return nextRevision(
          old,
          old.users().stream().map(each -> withoutRole(each, name)).toList(),
          without(old.roles(), role(old, name).name(), Role::name));
    };
  }

  /// Grants a permission to a role. It replaces any permission that the role already has on the
  /// same key range.
  static AccountChange grantPermission(String name, Permission granted) {
    return old -> {
      KeyRange keys = EtcdKeys.range(granted.key(), granted.rangeEnd());
      boolean valid = granted.key().length > 0 && !Arrays.equals(keys.from(), keys.to());
      require(valid, EtcdError.INVALID_AUTH_MANAGEMENT);
      List<Permission> permissions = new ArrayList<>(role(old, name).permissions());
      permissions.replaceAll(
          each -> hasRange(each, granted.key(), granted.rangeEnd()) ? granted : each);
      if (!permissions.contains(granted)) {
        permissions.add(granted);
        permissions.sort(Comparator.comparing(Permission::key, Arrays::compareUnsigned));
      }
      return with(old, new Role(name, permissions));
    };
  }

  static AccountChange revokePermission(String name, byte[] key, byte[] rangeEnd) {
    return old -> {
      List<Permission> permissions = new ArrayList<>(role(old, name).permissions());
      require(
          permissions.removeIf(each -> hasRange(each, key, rangeEnd)),
          EtcdError.PERMISSION_NOT_GRANTED);
      return with(old, new Role(name, permissions));
    };
  }

  /// Returns the user, or fails as etcd does.
  static User user(Accounts accounts, String name) throws EtcdFailed {
    return accounts.user(name).orElseThrow(() -> new EtcdFailed(EtcdError.USER_NOT_FOUND));
  }

  /// Returns the role, or fails as etcd does.
  static Role role(Accounts accounts, String name) throws EtcdFailed {
    return accounts.role(name).orElseThrow(() -> new EtcdFailed(EtcdError.ROLE_NOT_FOUND));
  }

  private static boolean hasRange(Permission permission, byte[] key, byte[] rangeEnd) {
    return Arrays.equals(permission.key(), key) && Arrays.equals(permission.rangeEnd(), rangeEnd);
  }

  private static User withoutRole(User user, String role) {
    return new User(user.name(), user.passwordHash(), without(user.roles(), role, each -> each));
  }

  private static Accounts with(Accounts old, User user) {
    return nextRevision(old, put(old.users(), user, User::name), old.roles());
  }

  private static Accounts with(Accounts old, Role role) {
    return nextRevision(old, old.users(), put(old.roles(), role, Role::name));
  }

  private static Accounts nextRevision(Accounts old, List<User> users, List<Role> roles) {
    return new Accounts(old.revision() + 1, old.enabled(), users, roles, old.disabledAt());
  }

  /// Returns a copy of the list, sorted by name, in which `item` replaces any item of the same
  /// name.
  private static <T> List<T> put(List<T> items, T item, Function<T, String> name) {
    return Stream.concat(without(items, name.apply(item), name).stream(), Stream.of(item))
        .sorted(Comparator.comparing(name.andThen(Bytes::utf8), Arrays::compareUnsigned))
        .toList();
  }

  private static <T> List<T> without(List<T> items, String unwanted, Function<T, String> name) {
    return items.stream().filter(each -> !name.apply(each).equals(unwanted)).toList();
  }
}
