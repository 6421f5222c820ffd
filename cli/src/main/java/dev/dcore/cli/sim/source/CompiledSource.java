package dev.dcore.cli.sim.source;

import dev.dcore.cli.applications.SourceCompiler;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.LoaderPool;
import dev.dcore.sim.loading.Outlines;
import dev.dcore.sim.loading.Preemptible;
import dev.dcore.sim.loading.RaceProbes;
import dev.dcore.sim.loading.Resettable;
import dev.dcore.sim.runtime.Preemption;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.instruction.LineNumber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Holds the compiled classes of a user's source file in memory, together with those of the
/// neighbouring source files that it uses. It instruments the classes with [LoopGuard], and
/// provides class loaders for simulated runs.
public final class CompiledSource {
  private final String name;
  private final String text;
  private final Map<String, byte[]> classes;
  private final Libraries libraries;
  private final Map<String, Resettable.Code> guardedClasses = new TreeMap<>();
  private final Map<Preemption, Map<String, Resettable.Code>> preemptibleClasses =
      new ConcurrentSkipListMap<>();

  private CompiledSource(
      String name, String text, Map<String, byte[]> classes, Libraries libraries) {
    this.libraries = libraries;
    this.name = name;
    this.text = text;
    this.classes = classes;
    ClassLoader libraryLoader = libraries.newLoader();
    for (String each : classes.keySet()) {
      guardedClasses.put(
          each, Resettable.Code.unchanged(LoopGuard.guarded(classes, libraryLoader, each)));
    }
  }

  /// Compiles a source file against the given libraries.
  ///
  /// @throws CommandFailed if the source does not compile
  public static CompiledSource of(Path source, List<Path> libraries) throws CommandFailed {
    try {
      Path classes = Libraries.temporaryDirectory();
      try {
        SourceCompiler.compileProgram(source, libraries, classes);
        String text = TypedText.decode(Files.readAllBytes(source));
        Map<String, byte[]> compiled = read(classes);
        return new CompiledSource(
            String.valueOf(source.getFileName()),
            text,
            compiled,
            new Libraries(libraries, compiled));
      } finally {
        PrivateFiles.deleteTree(classes);
      }
    } catch (IOException e) {
      throw new CommandFailed(source + " cannot be read: " + e, e);
    }
  }

  private static Map<String, byte[]> read(Path classes) throws IOException {
    Map<String, byte[]> bytecodeByName = new TreeMap<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
        String path = classes.relativize(file).toString().replaceFirst("\\.class$", "");
        bytecodeByName.put(path.replace('/', '.').replace('\\', '.'), Files.readAllBytes(file));
      }
    }
    return bytecodeByName;
  }

  /// The file's name, without its directory.
  public String name() {
    return name;
  }

  public Collection<byte[]> classes() {
    return classes.values();
  }

  /// Returns a class path with the classes as they were compiled, and their libraries.
  ClassPath classPath() {
    return libraries.processClassPath();
  }

  /// Returns a new loader for the classes, with assertions enabled.
  ///
  /// @param check a callback that runs on each method entry and loop iteration; see [LoopGuard]
  public ClassLoader loader(Runnable check) {
    return new LoopGuard.Loader(guardedClasses, libraries, libraries.newLoader(), null)
        .reportingTo(check);
  }

  /// Like [#loader], but also adds preemption points, at which the simulator may switch threads.
  /// The returned supplier is called from within the run, and may reuse the loader of an earlier
  /// run.
  Supplier<ClassLoader> forMain(Preemption preemption, Runnable check) {
    Map<String, Resettable.Code> instrumentedClasses =
        preemptibleClasses.computeIfAbsent(preemption, this::addPreemptionPoints);
    return () -> {
      ClassLoader parent = libraries.forMain(preemption);
      RaceProbes.reportChecked(classes::keySet);
      return LoaderPool.take(
              LoopGuard.Loader.class,
              List.of(this, preemption),
              idle -> parent.equals(idle.getParent()),
              () -> new LoopGuard.Loader(instrumentedClasses, libraries, parent, preemption))
          .reportingTo(check);
    };
  }

  private Map<String, Resettable.Code> addPreemptionPoints(Preemption preemption) {
    Outlines outlines = Outlines.of(loader(() -> {}));
    Map<String, Resettable.Code> instrumentedClasses = new TreeMap<>(guardedClasses);
    instrumentedClasses.replaceAll(
        (type, code) ->
            RaceProbes.add(
                type,
                Preemptible.of(type, code.bytes(), preemption, outlines),
                outlines,
                true,
                true));
    return instrumentedClasses;
  }

  /// Returns the classes declared in the file itself, in source order and uninitialized.
  public List<Class<?>> types(ClassLoader loader) throws ClassNotFoundException {
    List<ClassModel> declaredClasses =
        classes.values().stream()
            .map(bytes -> ClassFile.of().parse(bytes))
            .filter(this::isDeclaredInFile)
            .sorted(Comparator.comparingInt(CompiledSource::firstLine))
            .toList();
    List<Class<?>> types = new ArrayList<>();
    for (ClassModel each : declaredClasses) {
      types.add(loader.loadClass(each.thisClass().asInternalName().replace('/', '.')));
    }
    return types;
  }

  private boolean isDeclaredInFile(ClassModel type) {
    return type.findAttribute(Attributes.sourceFile())
        .filter(file -> file.sourceFile().equalsString(name))
        .isPresent();
  }

  private static int firstLine(ClassModel type) {
    return type.methods().stream()
        .flatMap(method -> method.code().stream())
        .flatMap(code -> code.elementStream())
        .mapToInt(each -> each instanceof LineNumber number ? number.line() : Integer.MAX_VALUE)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /// Returns whether the type was declared in a compact source file (JEP 512). Such a file has an
  /// implicit top-level class, which other source files cannot refer to.
  boolean isCompact(Class<?> type) {
    String declaration =
        "(?m)^[^/*\n]*\\b(class|interface|enum|record)\\s+"
            + Pattern.quote(type.getNestHost().getSimpleName())
            + "\\b";
    return !Pattern.compile(declaration).matcher(text).find();
  }

  /// Returns the location of the innermost stack frame that is in the user's file, such as
  /// `Lease.java:17`. Returns an empty string if there is no such frame.
  public String line(StackTraceElement... stack) {
    return Stream.of(stack)
        .filter(frame -> name.equals(frame.getFileName()) && frame.getLineNumber() > 0)
        .findFirst()
        .map(frame -> name + ":" + frame.getLineNumber())
        .orElse("");
  }
}
