package dev.dcore.cli.sim.source;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.jupiter.TestFinder;
import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.runtime.Preemption;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One JUnit test of a source file, which runs with its whole lifecycle, as it does in a build.
///
/// @param seeded the same test as a plain program if it has `@Seeds`, and otherwise null
record TestFile(CompiledSource source, Target target, @Nullable ProgramFile seeded)
    implements SourceFile {
  private static final String SIMULATED = "dev\\.dcore\\.sim\\.junit\\.SimulatedTest";
  private static final String LIFECYCLE =
      "org\\.junit\\.jupiter\\.api\\.(Before|After|extension|io).*";

  /// Returns the file's test if it has a lifecycle or `@SimulatedTest`, or else its program.
  ///
  /// @param name the name of the test, which may be null if there is only one
  /// @return null if the file has neither
  static @Nullable SourceFile orProgram(CompiledSource source, @Nullable String name)
      throws CommandFailed, ClassNotFoundException {
    List<Class<?>> types = source.types(source.loader(() -> {}));
    if (name != null || types.stream().anyMatch(type -> isAnnotated(type, SIMULATED))) {
      String title = name == null ? source.name() : source.name() + "#" + name;
      return new TestFile(source, new ProgramTarget(title, select(source, types, name)), null);
    }
    ProgramFile program = ProgramFile.find(source);
    if (program == null
        || !program.main().takesSeed()
        || !isAnnotated(program.main().type(), LIFECYCLE)) {
      return program;
    } else if (!TestFinder.hasJUnit(source.classPath())) {
      Warnings.print(
          "@BeforeEach, @AfterEach and extensions are skipped: add junit-jupiter-engine and"
              + " junit-platform-launcher to --class-path");
      return program;
    }
    ProgramTarget.Factory test = select(source, types, program.main().method().getName());
    return new TestFile(source, new ProgramTarget(source.name(), test), program);
  }

  /// Whether the class, a supertype or one of their members has a matching annotation, directly or
  /// through a composed one.
  private static boolean isAnnotated(Class<?> type, String pattern) {
    try {
      return withSupertypes(type)
          .flatMap(TestFile::withMembers)
          .flatMap(each -> Stream.of(each.getAnnotations()))
          .flatMap(TestFile::withParts)
          .anyMatch(each -> each.annotationType().getName().matches(pattern));
    } catch (LinkageError _) {
      return false; // A signature names a missing class, so JUnit could not run this one either.
    }
  }

  private static Stream<Class<?>> withSupertypes(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), parents.flatMap(TestFile::withSupertypes));
  }

  /// The extension of `@Seeds` is left out, because it is not part of the user's lifecycle.
  private static Stream<Annotation> withParts(Annotation annotation) {
    Class<?> type = annotation.annotationType();
    return type.getName().equals("dev.dcore.sim.junit.Seeds")
        ? Stream.empty()
        : Stream.concat(Stream.of(annotation), Stream.of(type.getAnnotations()));
  }

  private static Stream<AnnotatedElement> withMembers(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredFields())));
  }

  private static ProgramTarget.Factory select(
      CompiledSource source, List<Class<?>> types, @Nullable String name) throws CommandFailed {
    List<ProgramTarget> all;
    try {
      all = TestFinder.find(source.classPath(), types);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed(source.name() + " cannot be launched: " + e.getMessage(), e);
    }
    List<ProgramTarget> selected =
        all.stream().filter(it -> name == null || ("." + it.name()).endsWith("." + name)).toList();
    if (all.isEmpty()) {
      throw new CommandFailed(source.name() + " has no test with @SimulatedTest");
    } else if (selected.size() != 1) {
      throw CommandFailed.usage(
          "choose one test with "
              + source.name()
              + "#NAME: "
              + all.stream().map(ProgramTarget::name).sorted().collect(Collectors.joining(", ")));
    }
    return selected.getFirst().factory();
  }

  @Override
  public String statements(String trial, Preemption preemption) throws CommandFailed {
    if (seeded == null) {
      throw CommandFailed.usage(
          "--junit does not apply to a @SimulatedTest: replay it in your build with -Ddcore.seed");
    }
    return seeded.statements(trial, preemption);
  }

  @Override
  public String packageName() {
    return seeded == null ? "" : seeded.packageName();
  }
}
