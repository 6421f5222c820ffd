package dev.dcore.sim.loading;

import dev.dcore.sim.loading.ProcessLoader.Role;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.races.RaceOptions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The class path of a simulated process, and the source of its class loaders. Each class file is
/// read once, for all processes and runs. Thread-safe.
public final class ClassPath {
  /// Maximum number of cached class paths. A test that upgrades a program uses several.
  private static final int CACHED_MAX = 8;

  /// Matches the names of dcore's own classes, except those that need a run's copy of TestNG.
  private static final Pattern DCORE_CLASS =
      Pattern.compile("dev\\.dcore\\.(kernel|io|node|sim|cli|postgres)\\.(?!testng)");

  /// Matches the classes of JUnit that all runs share, because initializing them would cost more
  /// than a small test. Assertions are not among them, because they read clocks and start threads.
  /// Nor are the classes whose signatures name Kotlin or JUnit 4.
  private static final Pattern JUNIT_CLASS =
      Pattern.compile(
          "org\\.(opentest4j|apiguardian|junit\\.(platform|jupiter))\\."
              + "(?!api\\.(Assert|timeout)|migrationsupport|.*Kt(\\$|$))");

  private static final ClassLoader SIMULATOR_LOADER = ClassPath.class.getClassLoader();

  /// A class loader that knows the class path of its classes.
  public interface Source {
    ClassPath classPath();
  }

  /// The bytes of a class file, and where they came from.
  ///
  /// @param manifest the manifest of the enclosing jar; null if there is none
  record ClassFile(byte[] bytes, CodeSource source, boolean inJar, @Nullable Manifest manifest) {}

  /// An LRU cache, keyed by class loader or by the list of entries.
  private static final Map<Object, ClassPath> CACHE = new LinkedHashMap<>();

  private final ClassLoader finder;
  private final PathFiles files;
  private final String text;
  final ModuleAccess access;
  private final String ownPrefix;
  private final boolean hasAssertionsInOwnJars;

  /// The URLs of the jars that hold the user's own classes.
  private final List<String> ownJars;

  private final Map<String, Optional<ClassFile>> classes =
      Collections.synchronizedMap(new LinkedHashMap<>());

  /// The jars' manifests, by jar URL. They are cached because the JDK returns a new copy each time.
  private final Map<String, Optional<Manifest>> manifests =
      Collections.synchronizedMap(new LinkedHashMap<>());

  /// One class of each package that the race detector checks.
  private final Map<String, String> checkedPackages = Collections.synchronizedMap(new TreeMap<>());

  private final Outlines outlines = new Outlines(this::bytesOf);

  /// Rewritten classes, keyed by preemption level and class name.
  private final Map<String, Resettable.Code> preemptible =
      Collections.synchronizedMap(new LinkedHashMap<>());

  private ClassPath(
      ClassLoader finder, PathFiles files, String text, ModuleAccess access, OwnCode own) {
    this.ownPrefix = own.prefix();
    this.hasAssertionsInOwnJars = own.hasAssertions();
    this.ownJars = own.jars().stream().map(jar -> url(jar).toString()).toList();
    this.files = files;
    this.finder = finder;
    this.text = text;
    this.access = access;
  }

  /// Returns the class path from which this class was loaded.
  public static ClassPath of(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    if (loader instanceof Source source) {
      return source.classPath();
    }
    ClassLoader finder = loader == null ? ClassLoader.getPlatformClassLoader() : loader;
    return cached(
        finder,
        _ ->
            new ClassPath(
                finder,
                PathFiles.NONE,
                System.getProperty("java.class.path", ""),
                ModuleAccess.NONE,
                OwnCode.NONE));
  }

  /// Returns the class path that consists of the given directories and jars.
  public static ClassPath of(List<Path> entries) {
    return of(entries, ModuleAccess.NONE, OwnCode.NONE);
  }

  static ClassPath of(List<Path> entries, ModuleAccess access, OwnCode own) {
    return cached(List.of(access, own, List.copyOf(entries)), _ -> open(entries, access, own));
  }

  private static ClassPath open(List<Path> entries, ModuleAccess access, OwnCode own) {
    URL[] urls = entries.stream().map(ClassPath::url).toArray(URL[]::new);
    URLClassLoader finder = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    String text =
        entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    return new ClassPath(finder, PathFiles.open(finder), text, access, own);
  }

  private static ClassPath cached(Object key, Function<Object, ClassPath> factory) {
    synchronized (CACHE) {
      ClassPath found =
          Optional.ofNullable(CACHE.remove(key))
              .filter(old -> !old.files.haveChanged())
              .orElseGet(() -> factory.apply(key));
      CACHE.put(key, found);
      if (CACHE.size() > CACHED_MAX) {
        CACHE.remove(CACHE.keySet().iterator().next());
      }
      return found;
    }
  }

  public static URL url(Path entry) {
    try {
      return entry.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Parses a class path as `java --class-path` does, where `lib/*` means the jars in `lib`.
  ///
  /// @throws IllegalArgumentException if an entry does not exist
  public static List<Path> parse(String input) {
    List<Path> entries = new ArrayList<>();
    for (String entry : split(input.replace("\ufeff", ""), File.pathSeparatorChar)) {
      String name = entry.strip();
      boolean isWildcard =
          name.equals("*") || name.endsWith("/*") || name.endsWith(File.separator + "*");
      File file =
          new File(isWildcard ? name.substring(0, name.length() - 1) : name).getAbsoluteFile();
      if (!file.exists()) {
        throw new IllegalArgumentException(
            "the class path names "
                + name
                + ", which does not exist"
                + (name.contains("*") && !isWildcard
                    ? ": for all jars in a directory, write DIR/*"
                    : ""));
      }
      Path path = file.toPath();
      if (!isWildcard && !name.isEmpty() && hasOnlyJars(path)) {
        throw new IllegalArgumentException(
            "the class path names "
                + name
                + ", which contains only jars: to use them, write '"
                + new File(name, "*")
                + "'");
      } else if (!name.isEmpty()) {
        entries.addAll(isWildcard ? jarsIn(path) : List.of(path.normalize()));
      }
    }
    return entries;
  }

  /// Splits a class path into entries. On Windows a colon is accepted as a separator too, except
  /// after a drive letter, so that the same test runs on every system.
  static List<String> split(String input, char separator) {
    String colon = separator == ':' ? ":" : ";|(?<!(?:^|[\\s;:])[A-Za-z]):|:(?![\\\\/])";
    return List.of(input.split("[\\r\\n]|" + colon, -1));
  }

  private static boolean hasOnlyJars(Path directory) {
    String[] names = directory.toFile().list();
    return names != null && names.length > 0 && names.length == jarsIn(directory).size();
  }

  static List<Path> jarsIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(each -> each.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
          .map(Path::normalize)
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot list the class path entry " + directory + "/*: " + e, e);
    }
  }

  /// Returns a class loader for a process in the current simulation run. The loader may be reused
  /// from a pool, but its classes start out uninitialized.
  ///
  /// @param program the pool key; processes with equal keys can reuse each other's loaders
  /// @param shared a function from a class name to the loader to delegate to. It returns null
  ///   unless the process shares that class with the test
  public ReusableLoader forProcess(
      Object program, Preemption preemption, Function<String, @Nullable ClassLoader> shared) {
    return take(program, preemption, shared, Role.PROCESS);
  }

  /// Returns a class loader, with uninitialized classes, for the `main` method of the current
  /// simulation run. The classes of dcore itself always come from this JVM's own loader, as does
  /// any class that is not on this class path.
  public ClassLoader forMain(Object program, Preemption preemption) {
    return take(program, preemption, ClassPath::loaderIfDcoreClass, Role.MAIN);
  }

  /// Returns a class loader, with uninitialized classes, for a JUnit test in the current run.
  ///
  /// @param junit the loader of JUnit's and dcore's classes
  /// @throws IllegalArgumentException if the test's class would be shared between runs
  public ReusableLoader forTest(String className, Preemption preemption, ClassLoader junit) {
    Function<String, @Nullable ClassLoader> shared =
        type ->
            DCORE_CLASS.matcher(type).lookingAt() || JUNIT_CLASS.matcher(type).lookingAt()
                ? junit
                : null;
    if (shared.apply(className) != null) {
      throw new IllegalArgumentException(
          className + " is in a package that all seeds share: move it to a package of your own");
    }
    return take(junit, preemption, shared, Role.TEST);
  }

  /// Returns a new class loader for code that runs without simulated threads. As with [#forMain],
  /// dcore's classes come from this JVM's own loader. The other classes are loaded afresh, and are
  /// not rewritten.
  public ClassLoader forUnthreadedCode() {
    return new ProcessLoader(this, null, ClassPath::loaderIfDcoreClass, Role.MAIN);
  }

  private static @Nullable ClassLoader loaderIfDcoreClass(String type) {
    return DCORE_CLASS.matcher(type).lookingAt() ? SIMULATOR_LOADER : null;
  }

  private ProcessLoader take(
      Object program,
      Preemption preemption,
      Function<String, @Nullable ClassLoader> shared,
      Role role) {
    ProcessLoader loader =
        LoaderPool.take(
            ProcessLoader.class,
            List.of(this, program, preemption, role),
            idle -> idle.agreesWith(shared),
            () -> new ProcessLoader(this, preemption, shared, role));
    loader.share(shared);
    RaceProbes.reportChecked(() -> List.copyOf(checkedPackages.values()));
    return loader;
  }

  /// Returns the value for the property `java.class.path`.
  public String text() {
    return text;
  }

  /// Returns the entries, plus the jars that their manifests refer to. Empty if this class path was
  /// derived from a class loader.
  public List<Path> files() {
    return files.paths();
  }

  /// Whether the application of an executable jar has `assert` statements.
  public boolean hasAssertionsInOwnJars() {
    return hasAssertionsInOwnJars;
  }

  public boolean has(String type) {
    return find(type) != null;
  }

  /// Whether the class is the user's own: it lies in a directory, or belongs to the application of
  /// an executable jar. dcore's modules never are, although its own build has them in directories.
  boolean isOwn(String type) {
    String name = type.replace('/', '.');
    ClassFile file = find(name);
    return file != null
        && Stacks.isUsers(name)
        && (!file.inJar
            || (name.startsWith(ownPrefix)
                && ownJars.contains(String.valueOf(file.source.getLocation()))));
  }

  /// Whether the class is the user's own, in whatever jar it arrives. Unlike [#isOwn], this changes
  /// no schedule, so it may depend on the build around the run.
  public boolean isOfProject(String type) {
    return isOwn(type)
        || RaceOptions.ofJvm().checks(type)
        || (!type.startsWith("dev.dcore.") && BuildModules.include(type));
  }

  /// Whether the race detector checks the class's accesses.
  private boolean isChecked(String type) {
    return RaceOptions.ofJvm().isOn() && isOfProject(type);
  }

  @Nullable URL resource(String name) {
    return finder.getResource(name);
  }

  Enumeration<URL> resources(String name) throws IOException {
    URL plugIn = Mocks.plugIn(this, name);
    if (plugIn != null) {
      return Collections.enumeration(List.of(plugIn));
    } else if (!name.startsWith(ModuleServices.DIRECTORY)) {
      return finder.getResources(name);
    }
    List<URL> files = new ArrayList<>(Carrier.outside(() -> ModuleServices.of(finder, name)));
    files.addAll(Collections.list(finder.getResources(name)));
    return Collections.enumeration(files);
  }

  @Nullable ClassFile find(String type) {
    Optional<ClassFile> cached = classes.get(type);
    if (cached == null) {
      String name = type.replace('.', '/') + ".class";
      cached = Optional.ofNullable(resource(name)).map(url -> read(url, name));
      classes.put(type, cached);
    }
    return cached.orElse(null);
  }

  private byte @Nullable [] bytesOf(String internalName) {
    ClassFile file = find(internalName.replace('/', '.'));
    return file == null ? null : file.bytes;
  }

  /// Returns the class file with preemption points inserted.
  Resettable.Code code(String type, ClassFile file, Preemption preemption) {
    String key = preemption.name().concat(type);
    Resettable.Code code = preemptible.get(key);
    if (code == null) {
      code =
          Preemptible.of(
              type.replace('.', '/'),
              Containers.patch(type, Mocks.patch(type, file.bytes)),
              new Points(preemption, outlines, isOwn(type)));
      boolean isChecked = isChecked(type);
      if (isChecked) {
        checkedPackages.put(type.substring(0, type.lastIndexOf('.') + 1), type);
      }
      code = RaceProbes.add(type, code, outlines, isOwn(type), isChecked);
      preemptible.put(key, code);
    }
    return code;
  }

  private ClassFile read(URL url, String name) {
    try {
      URLConnection connection = url.openConnection();
      byte[] bytes;
      try (InputStream in = connection.getInputStream()) {
        bytes = in.readAllBytes();
      }
      if (connection instanceof JarURLConnection jar) {
        String file = jar.getJarFileURL().toString();
        if (manifests.get(file) == null) {
          manifests.put(file, Optional.ofNullable(jar.getManifest()));
        }
        Manifest manifest = manifests.getOrDefault(file, Optional.empty()).orElse(null);
        return new ClassFile(bytes, source(jar.getJarFileURL()), true, manifest);
      }
      String urlText = url.toString();
      boolean plain = url.getProtocol().equals("file") && urlText.endsWith(name);
      URL root =
          plain ? URI.create(urlText.substring(0, urlText.length() - name.length())).toURL() : null;
      return new ClassFile(bytes, source(root), false, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CodeSource source(@Nullable URL location) {
    return new CodeSource(location, (CodeSigner[]) null);
  }
}
