package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.util.Enumeration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/// The class loader of a simulated process, or of the `main` method that drives a simulation. It
/// defines its own copy of every class on a [ClassPath], so that processes do not share static
/// state. Assertions are enabled for classes in directories, which hold the user's code, and by
/// default disabled for classes in jars.
final class ProcessLoader extends ReusableLoader implements OwnLoader, ClassPath.Source {
  private static final Set<String> JDK_PACKAGES = new TreeSet<>();

  static {
    registerAsParallelCapable();
    ModuleFinder.ofSystem()
        .findAll()
        .forEach(each -> JDK_PACKAGES.addAll(each.descriptor().packages()));
  }

  /// What the loader's classes run as.
  enum Role {
    PROCESS,

    /// A `main` that uses the real JVM's registries. Classes that are not on its path come from the
    /// simulator's loader.
    MAIN,

    /// A JUnit test, which has its own registries but shares dcore's classes.
    TEST
  }

  private final Role role;
  private final ClassPath path;
  private final @Nullable Preemption preemption;
  private final @Nullable ClassLoader fallback;

  /// Maps the name of each shared class to the loader to which this one delegated it. The JVM
  /// remembers these delegations, so they cannot change if this loader is reused for another run.
  private final Map<String, ClassLoader> delegatedClasses = new ConcurrentSkipListMap<>();

  private volatile Function<String, @Nullable ClassLoader> shared;

  /// Creates a loader for a class path.
  ///
  /// @param preemption the level at which classes are instrumented for thread preemption, or null
  ///   to leave them unchanged
  /// @param shared a function that returns the loader of a shared class, or null if this loader
  ///   should define its own copy
  ProcessLoader(
      ClassPath path,
      @Nullable Preemption preemption,
      Function<String, @Nullable ClassLoader> shared,
      Role role) {
    super(ClassLoader.getPlatformClassLoader(), preemption);
    this.path = path;
    this.preemption = preemption;
    this.shared = shared;
    this.role = role;
    this.fallback = role == Role.MAIN ? ProcessLoader.class.getClassLoader() : null;
    clearAssertionStatus();
    path.access.grantTo(this);
  }

  @Override
  public void onCreated(ClassLoader loader) {
    path.access.grantTo(loader);
  }

  @Override
  public ClassPath classPath() {
    return path;
  }

  /// Returns whether a run that shares classes according to `newShared` can reuse this loader.
  /// Every delegated class must still map to the same loader, and none of the classes defined here
  /// may be shared.
  boolean agreesWith(Function<String, @Nullable ClassLoader> newShared) {
    return delegatedClasses.entrySet().stream()
            .allMatch(it -> it.getValue().equals(newShared.apply(it.getKey())))
        && classes().stream().allMatch(each -> newShared.apply(each.getName()) == null);
  }

  void share(Function<String, @Nullable ClassLoader> newShared) {
    shared = newShared;
  }

  @Override
  boolean isReusable() {
    return super.isReusable()
        && delegatedClasses.values().stream().distinct().allMatch(ReusableLoader::survives);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> type = find(name);
    return role == Role.MAIN || (role == Role.TEST && delegatedClasses.containsKey(name))
        ? usedByMain(type)
        : usedByProcess(type);
  }

  private Class<?> find(String name) throws ClassNotFoundException {
    String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
    if (JDK_PACKAGES.contains(packageName)) {
      return getParent().loadClass(name);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      ClassLoader owner = shared.apply(name);
      if (owner != null) {
        delegatedClasses.put(name, owner);
        return owner.loadClass(name);
      }
      ClassPath.ClassFile file = Carrier.outside(() -> path.find(name));
      if (file != null) {
        if (!file.inJar()) {
          setClassAssertionStatus(name, true);
        } else if (file.manifest() != null && getDefinedPackage(packageName) == null) {
          definePackageFromManifest(packageName, file.manifest());
        }
        Resettable.Code code =
            Carrier.outside(
                () ->
                    preemption == null
                        ? Resettable.Code.unchanged(file.bytes())
                        : path.code(name, file, preemption));
        return define(name, code, file.source());
      } else if (fallback != null) {
        return fallback.loadClass(name);
      }
      throw new ClassNotFoundException(name);
    }
  }

  /// Defines the package from the jar's manifest, because libraries read their own version from it.
  private void definePackageFromManifest(String packageName, Manifest manifest) {
    Attributes attributes = new Attributes(manifest.getMainAttributes());
    Attributes section = manifest.getAttributes(packageName.replace('.', '/').concat("/"));
    if (section != null) {
      attributes.putAll(section);
    }
    var _ =
        definePackage(
            packageName,
            attributes.getValue(Attributes.Name.SPECIFICATION_TITLE),
            attributes.getValue(Attributes.Name.SPECIFICATION_VERSION),
            attributes.getValue(Attributes.Name.SPECIFICATION_VENDOR),
            attributes.getValue(Attributes.Name.IMPLEMENTATION_TITLE),
            attributes.getValue(Attributes.Name.IMPLEMENTATION_VERSION),
            attributes.getValue(Attributes.Name.IMPLEMENTATION_VENDOR),
            null);
  }

  @Override
  public @Nullable URL getResource(String name) {
    return findResource(name);
  }

  /// `Module.getResourceAsStream` calls this directly.
  @Override
  protected @Nullable URL findResource(String name) {
    URL onClassPath = Carrier.outside(() -> path.resource(name));
    return onClassPath != null || fallback == null ? onClassPath : fallback.getResource(name);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    Enumeration<URL> onClassPath = path.resources(name);
    return onClassPath.hasMoreElements() || fallback == null || isOwnService(name)
        ? onClassPath
        : fallback.getResources(name);
  }

  /// Whether the resource lists providers of a service interface that is on this class path. The
  /// fallback's providers implement a different copy of that interface, and must not be offered.
  private boolean isOwnService(String resource) {
    return resource.startsWith(ModuleServices.DIRECTORY)
        && Carrier.outside(() -> path.has(resource.substring(ModuleServices.DIRECTORY.length())));
  }
}
