package dev.dcore.sim.loading;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.io.Serializable;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Looks up the members and supertypes of a program's classes by parsing their class files, without
/// loading the classes. All class names are in the JVM's internal form, such as `java/lang/Object`.
/// Thread-safe.
public final class Outlines {
  /// Maximum inheritance depth to follow, as a guard against cycles in malformed classes.
  private static final int DEPTH_MAX = 64;

  /// The supertypes and members of one class.
  ///
  /// @param members the modifiers of each member. A field's key is its name, and a method's key is
  ///   its name plus descriptor.
  private record Outline(String parent, List<String> interfaces, Map<String, Integer> members) {}

  private final Function<String, byte @Nullable []> files;
  private final boolean isPartial;
  private boolean includesJdk;
  private final Map<String, Optional<Outline>> cache =
      Collections.synchronizedMap(new LinkedHashMap<>());

  /// Creates an instance that reads class files on demand.
  ///
  /// @param files a function that returns the class file for a class name, or null if there is none
  Outlines(Function<String, byte @Nullable []> files) {
    this(files, false);
  }

  private Outlines(Function<String, byte @Nullable []> files, boolean isPartial) {
    this.files = files;
    this.isPartial = isPartial;
  }

  /// Returns an instance that can read only the given class. All other classes of the program are
  /// unknown to it.
  static Outlines ofOnly(String name, byte[] file) {
    return new Outlines(type -> type.equals(name) ? file : null, true);
  }

  /// Returns outlines that treat the JDK as the program.
  static Outlines ofJdk() {
    Outlines outlines = of(ClassLoader.getPlatformClassLoader());
    outlines.includesJdk = true;
    return outlines;
  }

  /// Returns outlines that read class files from this loader's resources.
  public static Outlines of(ClassLoader loader) {
    return new Outlines(type -> ClassFiles.read(loader, type));
  }

  boolean has(String type) {
    return find(type) != null;
  }

  /// Whether the member's modifiers are unknown, because it may be declared in an unreadable class.
  boolean isUnknown(String owner, String member) {
    if (!isPartial || owner.startsWith("[") || base(owner).startsWith("java/")) {
      return false;
    }
    Outline type = find(owner);
    return type == null || !type.members.containsKey(member);
  }

  /// Returns the modifiers of a declared or inherited member. JDK members count as final.
  ///
  /// @param member the name of a field, or the name and descriptor of a method
  int modifiers(String owner, String member) {
    Outline type = find(ancestor(owner, depthOf(owner, member)));
    return type == null
        ? ClassFile.ACC_FINAL
        : type.members.getOrDefault(member, ClassFile.ACC_FINAL);
  }

  /// Returns the names of the methods that a class of the program declares.
  List<String> methodsOf(String type) {
    Outline outline = find(type);
    return outline == null
        ? List.of()
        : outline.members.keySet().stream()
            .filter(member -> member.contains("("))
            .map(member -> member.substring(0, member.indexOf('(')))
            .toList();
  }

  /// Returns how many superclasses above `owner` the member is declared, or 0 if that is unknown.
  int depthOf(String owner, String member) {
    Outline type = find(owner);
    for (int depth = 0; type != null && depth < DEPTH_MAX; depth++) {
      if (type.members.containsKey(member)) {
        return depth;
      }
      type = find(type.parent);
    }
    return 0;
  }

  /// Walks up from `type`, and returns the first class that is not part of the program, usually a
  /// JDK class.
  String base(String type) {
    return ancestor(type, DEPTH_MAX);
  }

  /// Like [#base], but walks up at most this many superclasses.
  String ancestor(String type, int depth) {
    String name = type;
    for (int i = 0; i < depth; i++) {
      Outline outline = find(name);
      if (outline == null) {
        break;
      }
      name = outline.parent;
    }
    return name;
  }

  boolean isSerializable(String type) {
    return isSerializable(type, 0);
  }

  private boolean isSerializable(String type, int depth) {
    Outline outline = find(type);
    if (outline != null && depth < DEPTH_MAX) {
      return isSerializable(outline.parent, depth + 1)
          || outline.interfaces.stream().anyMatch(each -> isSerializable(each, depth + 1));
    }
    try {
      return Serializable.class.isAssignableFrom(
          Class.forName(type.replace('/', '.'), false, ClassLoader.getPlatformClassLoader()));
    } catch (ClassNotFoundException _) {
      return isPartial; // An unreadable class may be serializable.
    }
  }

  private @Nullable Outline find(String type) {
    if ((type.startsWith("java/") && !includesJdk) || type.startsWith("[")) {
      return null;
    }
    Optional<Outline> outline = cache.get(type);
    if (outline == null) {
      outline = Optional.ofNullable(files.apply(type)).flatMap(Outlines::read);
      cache.put(type, outline);
    }
    return outline.orElse(null);
  }

  private static Optional<Outline> read(byte[] file) {
    try {
      ClassModel type = ClassFile.of().parse(file);
      Map<String, Integer> members = new LinkedHashMap<>();
      for (FieldModel field : type.fields()) {
        members.put(field.fieldName().stringValue(), field.flags().flagsMask());
      }
      for (MethodModel method : type.methods()) {
        members.put(
            method.methodName().stringValue() + method.methodType(), method.flags().flagsMask());
      }
      List<String> interfaces = type.interfaces().stream().map(ClassEntry::asInternalName).toList();
      return type.superclass().map(each -> new Outline(each.asInternalName(), interfaces, members));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // The JVM reports a malformed class if it is ever loaded.
    }
  }
}
