package dev.dcore.sim.threads.patching;

import java.io.File;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.reflect.Method;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.FileSystems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/// Patches JDK classes so that they call the simulator's *hooks*. A hook is a static method whose
/// [Patch] annotation names the JDK methods that it intercepts.
public final class JdkPatches {
  /// A [Patch] that names this abstract class is applied to the platform's implementation of it.
  private static final String SELECTOR_PROVIDER = "java/nio/channels/spi/SelectorProvider";

  /// A [Patch] that names this abstract class is applied to the platform's subclass that implements
  /// `newWatchService`.
  private static final String FILE_SYSTEM = "java/nio/file/FileSystem";

  /// The name prefix of the file system classes that this JDK lacks: the Windows classes on Unix,
  /// and the Unix classes on Windows.
  private static final String OTHER_FILE_SYSTEM =
      File.separatorChar == '/' ? "sun/nio/fs/Windows" : "sun/nio/fs/Unix";

  /// Classes whose iteration order is randomized per JVM.
  private static final List<String> RANDOM_ORDER_CLASSES =
      List.of(
          "java/util/ImmutableCollections$Set12",
          "java/util/ImmutableCollections$Set12$1",
          "java/util/ImmutableCollections$SetN$SetNIterator",
          "java/util/ImmutableCollections$MapN$MapNIterator");

  /// Random generators that take their seeds from a static counter.
  private static final List<String> COUNTER_SEEDED_CLASSES =
      List.of("java/util/SplittableRandom", "jdk/internal/random/L32X64MixRandom");

  /// The hooks that run on method entry, by method.
  private final Map<String, Method> entryHooks = new TreeMap<>();

  /// The hooks that intercept calls, by calling class and then by called method.
  private final Map<String, Map<String, Method>> calls = new TreeMap<>();

  private final List<PatchedField> statics;
  private final Set<String> classes = new ConcurrentSkipListSet<>(RANDOM_ORDER_CLASSES);

  /// The methods and fields that have not been patched yet.
  private final Set<String> missing = new ConcurrentSkipListSet<>();

  private volatile List<Refusal> refusals = List.of();

  /// A facility that cannot be simulated, because this JDK lacks one of its members.
  record Refusal(Facility facility, String member) {}

  public JdkPatches(List<Method> hooks, List<PatchedField> statics) {
    this.statics = statics;
    classes.addAll(COUNTER_SEEDED_CLASSES);
    for (PatchedField field : statics) {
      if (isInThisJdk(field.key())) {
        classes.addAll(field.users());
        missing.add(field.key());
      }
    }
    String provider = SelectorProvider.provider().getClass().getName().replace('.', '/');
    String fileSystem = fileSystemClass().getName().replace('.', '/');
    for (Method hook : hooks) {
      Patch patch = hook.getAnnotation(Patch.class);
      for (String target : patch == null ? new String[0] : patch.value()) {
        if (isInThisJdk(target)) {
          String method =
              JdkMethods.choose(target).replace(SELECTOR_PROVIDER + '.', provider + '.');
          add(method.replace(FILE_SYSTEM + '.', fileSystem + '.'), hook, patch.callsIn());
        }
      }
    }
  }

  private static Class<?> fileSystemClass() {
    try {
      return FileSystems.getDefault().getClass().getMethod("newWatchService").getDeclaringClass();
    } catch (NoSuchMethodException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private static boolean isInThisJdk(String member) {
    if (member.startsWith("sun/rmi/")) {
      return ModuleLayer.boot().findModule("java.rmi").isPresent();
    }
    if (member.startsWith("com/sun/jndi/dns/")) {
      return ModuleLayer.boot().findModule("jdk.naming.dns").isPresent();
    }
    if (member.startsWith("com/sun/security/auth/")) {
      return ModuleLayer.boot().findModule("jdk.security.auth").isPresent();
    }
    return member.startsWith("sun/misc/")
        ? ModuleLayer.boot().findModule("jdk.unsupported").isPresent()
        : !member.startsWith(OTHER_FILE_SYSTEM);
  }

  private void add(String method, Method hook, String[] callers) {
    missing.add(method);
    if (callers.length == 0) {
      entryHooks.merge(method, hook, JdkPatches::rejectDuplicate);
      classes.add(JdkMethods.classOf(method));
    }
    for (String caller : callers) {
      calls
          .computeIfAbsent(caller, _ -> new TreeMap<>())
          .merge(method, hook, JdkPatches::rejectDuplicate);
      classes.add(caller);
    }
  }

  private static Method rejectDuplicate(Method first, Method second) {
    if (!first.equals(second)) {
      throw new LinkageError(first + " and " + second + " patch the same method");
    }
    return first;
  }

  /// Loads the classes to patch. If the JDK lacks one, its members stay missing.
  public void loadClasses() {
    for (String name : classes) {
      if (JdkMethods.load(name).isEmpty() && isRandomized(name)) {
        missing.add(name);
      }
    }
  }

  private static boolean isRandomized(String name) {
    return RANDOM_ORDER_CLASSES.contains(name) || COUNTER_SEEDED_CLASSES.contains(name);
  }

  public boolean concerns(String name) {
    return classes.contains(name) || PatchedField.isNativeTransport(name);
  }

  /// Refuses each [Facility] with a member that this JDK lacks. Call it after all classes have been
  /// patched.
  ///
  /// @return whether a facility is refused, in which case the classes must be patched again
  /// @throws NoSuchMethodException if the JDK lacks members that any run may need
  public boolean refuseIncompleteFacilities() throws NoSuchMethodException {
    List<Refusal> found = new ArrayList<>();
    List<String> essential = new ArrayList<>();
    for (String member : missing) {
      Facility facility = Facility.of(member).orElse(null);
      if (facility != null && facility.entrances().stream().allMatch(JdkMethods::exists)) {
        found.add(new Refusal(facility, member));
        facility.entrances().forEach(each -> classes.add(JdkMethods.classOf(each)));
      } else {
        essential.add(member);
      }
    }
    if (!essential.isEmpty()) {
      throw new NoSuchMethodException(String.join(", ", essential));
    }
    refusals = List.copyOf(found);
    return !found.isEmpty();
  }

  public byte[] apply(String name, byte[] original) {
    ClassFile file = ClassFile.of();
    boolean randomized = isRandomized(name);
    Map<String, Method> callHooks = calls.getOrDefault(name, new TreeMap<>());
    List<PatchedField> fields = usedBy(name);
    return file.transformClass(
        file.parse(original),
        (type, element) -> {
          if (element instanceof MethodModel method) {
            String key = PatchedMethod.key(name, method.methodName(), method.methodType());
            Refusal refusal = refusalOf(key);
            var patched =
                new PatchedMethod(
                    method, entryHooks.get(key), callHooks, fields, randomized, refusal);
            List<String> found = patched.patchedMembers();
            if (randomized || refusal != null || entryHooks.containsKey(key) || !found.isEmpty()) {
              type.transformMethod(method, MethodTransform.transformingCode(patched));
              found.forEach(missing::remove);
              if (entryHooks.containsKey(key) && method.code().isPresent()) {
                missing.remove(key);
              }
              return;
            }
          }
          type.with(element);
        });
  }

  private @Nullable Refusal refusalOf(String method) {
    for (Refusal each : refusals) {
      if (Prefixes.match(each.facility.entrances(), method)) {
        return each;
      }
    }
    return null;
  }

  private List<PatchedField> usedBy(String type) {
    return PatchedField.isNativeTransport(type)
        ? List.of(PatchedField.NATIVE_TRANSPORT)
        : statics.stream().filter(field -> field.users().contains(type)).toList();
  }
}
