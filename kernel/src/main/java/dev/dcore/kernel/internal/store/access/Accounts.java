package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.Optional;

/// The users and roles that etcd's Auth service manages. Their permissions apply to keys, and these
/// users can log in only on the etcd port. [AccessMachine] stores this record, so add new
/// components at the end to keep the stored format compatible.
///
/// @param revision etcd's auth revision; 1 before the first change
/// @param enabled whether clients of the etcd port must authenticate as a user
/// @param users the users, sorted by name. The roles are sorted in the same way
/// @param disabledAt the revision at which authentication was last disabled. Disabling it
///   invalidates all logins
@SuppressWarnings("ArrayRecordComponent") // They are stored, and never compared.
public record Accounts(
    long revision, boolean enabled, List<User> users, List<Role> roles, long disabledAt) {
  public static final Accounts NONE = new Accounts(1, false, List.of(), List.of(), 0);

  /// The name of the superuser role, and of the user that must have that role. The role may access
  /// all keys and manage accounts, even if it was never defined.
  public static final String ROOT = "root";

  private static final RecordCodec<String> NAME =
      RecordCodec.<String>of("name").text(1, name -> name).build(in -> in.text(1));

  public static final RecordCodec<Accounts> CODEC =
      RecordCodec.plain("accounts", Accounts.class, RecordCodec.plain("user", User.class, NAME));

  /// A user and the names of the user's roles.
  ///
  /// @param passwordHash the password's hash, which is deliberately slow to compute. It is empty if
  ///   the user has no password
  public record User(String name, byte[] passwordHash, List<String> roles) {
    public User {
      roles = List.copyOf(roles);
    }
  }

  public record Role(String name, List<Permission> permissions) {
    public Role {
      permissions = List.copyOf(permissions);
    }
  }

  /// A permission on a key range. `key` and `rangeEnd` follow etcd's rules; see [EtcdKeys#range].
  public record Permission(boolean read, boolean write, byte[] key, byte[] rangeEnd) {}

  public Accounts {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
  }

  public Optional<User> user(String name) {
    return users.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  public Optional<Role> role(String name) {
    return roles.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /// Returns the union of the rights of a user's roles. It scans all roles, so cache the result.
  public Rights rightsOf(User user) {
    Rights.Builder rights = new Rights.Builder();
    if (user.roles().contains(ROOT)) {
      return rights.keys(Action.READ, KeyRange.ALL).keys(Action.WRITE, KeyRange.ALL).build();
    }
    for (Role role : roles) {
      if (user.roles().contains(role.name())) {
        role.permissions().forEach(each -> add(each, rights));
      }
    }
    return rights.build();
  }

  private static void add(Permission permission, Rights.Builder rights) {
    KeyRange keys = EtcdKeys.range(permission.key(), permission.rangeEnd());
    if (permission.read()) {
      var _ = rights.keys(Action.READ, keys);
    }
    if (permission.write()) {
      var _ = rights.keys(Action.WRITE, keys);
    }
  }
}
