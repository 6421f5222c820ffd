package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes files private on Windows, with an access control list (ACL) whose only entry is for this
/// process's user. A directory's entry is inherited, so it also covers files that libraries create
/// there.
final class AccessLists implements Privacy {
  private record InitialAcl(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}

  /// The administrator accounts, which can read every file anyway, like root. Their ACL entries are
  /// tolerated. If Windows localizes these names, the accounts count as other users, which errs on
  /// the safe side.
  private static final Set<String> ADMINISTRATORS =
      Set.of("NT AUTHORITY\\SYSTEM", "BUILTIN\\Administrators");

  /// The most recently created instance. It is cached because looking up a user may query a domain
  /// controller.
  private static volatile @Nullable AccessLists cached;

  private final FileSystem system;
  private final UserPrincipal currentUser;

  private AccessLists(FileSystem system) throws IOException {
    this.system = system;
    // `user.name` is only a fallback: it lacks the domain, and for a service it names the machine.
    String name = ProcessHandle.current().info().user().orElse(System.getProperty("user.name"));
    this.currentUser = system.getUserPrincipalLookupService().lookupPrincipalByName(name);
  }

  static AccessLists of(FileSystem system) throws IOException {
    AccessLists instance = cached;
    if (instance == null || !instance.system.equals(system)) {
      instance = new AccessLists(system);
      cached = instance;
    }
    return instance;
  }

  /// Returns the attribute with which to create a private file or directory.
  @Override
  public FileAttribute<?> creationAttribute(boolean directory) {
    return new InitialAcl("acl:acl", acl(directory));
  }

  /// Returns whether this process's user owns the file and other users have access to it.
  @Override
  public boolean isExposed(Path path) throws IOException {
    AclFileAttributeView view = view(path);
    return view.getOwner().equals(currentUser)
        && view.getAcl().stream().anyMatch(this::admitsOthers);
  }

  private boolean admitsOthers(AclEntry entry) {
    return entry.type() == AclEntryType.ALLOW
        && !entry.principal().equals(currentUser)
        && !ADMINISTRATORS.contains(entry.principal().getName());
  }

  @Override
  public void restrict(Path path) throws IOException {
    view(path).setAcl(acl(Files.isDirectory(path)));
  }

  /// Returns whether the file is owned by this process's user or by a group. Groups are trusted
  /// because Windows makes a group the owner when an administrator or the system creates a file.
  @Override
  public boolean isTrusted(Path path, LinkOption... links) throws IOException {
    UserPrincipal owner = Files.getOwner(path, links);
    return owner.equals(currentUser) || owner instanceof GroupPrincipal;
  }

  private List<AclEntry> acl(boolean directory) {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(currentUser)
            .setPermissions(Set.of(AclEntryPermission.values()));
    if (directory) {
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    return List.of(entry.build());
  }

  private static AclFileAttributeView view(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }
}
