package dev.dcore.sim.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.DosFileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements all of Linux's attribute views for a simulated file. Each call looks the file up
/// again.
///
/// @param name the name of the view, one of [#NAMES]
/// @param names the path resolver of the simulated file system
/// @param followLinks whether to follow a symbolic link
record SimAttributeView(String name, Names names, Path path, boolean followLinks)
    implements PosixFileAttributeView, DosFileAttributeView, UserDefinedFileAttributeView {
  static final List<String> NAMES = List.of("basic", "owner", "posix", "dos", "user", "unix");

  /// The view interfaces, in the order of [#NAMES]. The `unix` view has no public interface.
  static final List<Class<?>> TYPES =
      List.of(
          BasicFileAttributeView.class,
          FileOwnerAttributeView.class,
          PosixFileAttributeView.class,
          DosFileAttributeView.class,
          UserDefinedFileAttributeView.class);

  private static final List<String> DOS_FLAGS = List.of("readonly", "hidden", "archive", "system");

  @Override
  public Stat readAttributes() throws IOException {
    return names.stat(names.existingOrNoSuchFile(path, followLinks));
  }

  void change(Consumer<Metadata> change) throws IOException {
    Metadata metadata = names.locate(names.existing(path, followLinks));
    change.accept(metadata);
    metadata.onChanged(names.now());
  }

  // --------------------------------------------------------------------------------------- by name

  /// Reads attributes by name.
  ///
  /// @param list comma-separated attribute names without a view prefix, or `*` for all
  Map<String, Object> get(String list) throws IOException {
    Map<String, Object> values = readAll();
    List<String> wanted = List.of(list.split(",", -1));
    for (String each : wanted) {
      if (name.equals("user") && !each.equals("*")) {
        values.put(each, extended(each).clone());
      } else if (!each.equals("*") && !values.containsKey(each)) {
        throw new IllegalArgumentException("'" + each + "' not recognized");
      }
    }
    if (!wanted.contains("*")) {
      values.keySet().retainAll(wanted);
    }
    return values;
  }

  private Map<String, Object> readAll() throws IOException {
    Stat stat = readAttributes();
    Metadata metadata = stat.fileKey();
    Map<String, Object> values = new TreeMap<>();
    switch (name) {
      case "user" -> metadata.extended.forEach((key, value) -> values.put(key, value.clone()));
      case "owner" -> values.put("owner", stat.owner());
      default -> {
        values.put("size", stat.size());
        values.put("lastModifiedTime", stat.lastModifiedTime());
        values.put("lastAccessTime", stat.lastAccessTime());
        values.put("creationTime", stat.creationTime());
        values.put("isRegularFile", stat.isRegularFile());
        values.put("isDirectory", stat.isDirectory());
        values.put("isSymbolicLink", stat.isSymbolicLink());
        values.put("isOther", stat.isOther());
        values.put("fileKey", stat.fileKey());
      }
    }
    if (name.equals("dos")) {
      DOS_FLAGS.forEach(flag -> values.put(flag, metadata.dosFlags.contains(flag)));
    } else if (name.equals("posix") || name.equals("unix")) {
      values.put("permissions", stat.permissions());
      values.put("owner", stat.owner());
      values.put("group", stat.group());
    }
    if (name.equals("unix")) {
      values.put("uid", metadata.userId);
      values.put("gid", metadata.groupId);
      values.put("nlink", names.linkCount(metadata));
      values.put("ino", names.inodeNumber(metadata));
      values.put("dev", 1L);
      values.put("rdev", 0L);
      values.put("ctime", metadata.changed);
      values.put("mode", metadata.type | metadata.mode);
    }
    return values;
  }

  void set(String attribute, Object value) throws IOException {
    if (name.equals("user")) {
      int _ =
          write(
              attribute,
              value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : (ByteBuffer) value);
      return;
    }
    switch (readAll().containsKey(attribute) ? attribute : "") {
      case "lastModifiedTime" -> setTimes((FileTime) value, null, null);
      case "lastAccessTime" -> setTimes(null, (FileTime) value, null);
      case "creationTime" -> setTimes(null, null, (FileTime) value);
      case "permissions" -> change(metadata -> metadata.mode = Stat.modeOf((Set<?>) value));
      case "mode" -> change(metadata -> metadata.mode = (Integer) value & 07777);
      case "uid" -> change(metadata -> metadata.userId = (Integer) value);
      case "gid" -> change(metadata -> metadata.groupId = (Integer) value);
      case "owner" -> setOwner((UserPrincipal) value);
      case "group" -> setGroup((GroupPrincipal) value);
      case "readonly", "hidden", "archive", "system" -> flag(attribute, (Boolean) value);
      default ->
          throw new IllegalArgumentException("'" + name + ":" + attribute + "' not recognized");
    }
  }

  // ----------------------------------------------------------------------------------------- POSIX

  /// Ignores `created`, because Linux cannot set the creation time.
  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    if (modified != null || accessed != null) {
      change(
          metadata -> {
            metadata.modified = modified == null ? metadata.modified : modified;
            metadata.accessed = accessed == null ? metadata.accessed : accessed;
          });
    }
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    change(metadata -> metadata.mode = Stat.modeOf(permissions));
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return readAttributes().owner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    change(metadata -> metadata.owner = Objects.requireNonNull(owner));
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    change(metadata -> metadata.group = Objects.requireNonNull(group));
  }

  // ------------------------------------------------------------------------------------------- DOS

  private void flag(String flag, boolean value) throws IOException {
    change(
        value
            ? metadata -> metadata.dosFlags.add(flag)
            : metadata -> metadata.dosFlags.remove(flag));
  }

  @Override
  public void setReadOnly(boolean value) throws IOException {
    flag("readonly", value);
  }

  @Override
  public void setHidden(boolean value) throws IOException {
    flag("hidden", value);
  }

  @Override
  public void setArchive(boolean value) throws IOException {
    flag("archive", value);
  }

  @Override
  public void setSystem(boolean value) throws IOException {
    flag("system", value);
  }

  // --------------------------------------------------------------------------- extended attributes

  private byte[] extended(String attribute) throws IOException {
    byte[] value = readAttributes().fileKey().extended.get(attribute);
    if (value == null) {
      throw Names.failure(path, "No data available");
    }
    return value;
  }

  @Override
  public List<String> list() throws IOException {
    return List.copyOf(readAttributes().fileKey().extended.keySet());
  }

  @Override
  public int size(String attribute) throws IOException {
    return extended(attribute).length;
  }

  @Override
  public int read(String attribute, ByteBuffer into) throws IOException {
    byte[] value = extended(attribute);
    if (value.length > into.remaining()) {
      throw Names.failure(path, "Insufficient space in buffer");
    }
    into.put(value);
    return value.length;
  }

  @Override
  public int write(String attribute, ByteBuffer from) throws IOException {
    byte[] value = new byte[from.remaining()];
    from.get(value);
    change(metadata -> metadata.extended.put(attribute, value));
    return value.length;
  }

  @Override
  public void delete(String attribute) throws IOException {
    byte[] _ = extended(attribute);
    change(metadata -> metadata.extended.remove(attribute));
  }
}
