package dev.dcore.sim.threads.install;

import dev.dcore.sim.base.UnsupportedJvm;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Internals;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.ThreadParts;
import dev.dcore.sim.threads.agent.Agent;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.agent.Descriptors;
import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.classes.ClassParts;
import dev.dcore.sim.threads.classes.DefinitionHooks;
import dev.dcore.sim.threads.classes.ProbeRemoval;
import dev.dcore.sim.threads.jvm.IdentityHashes;
import dev.dcore.sim.threads.jvm.JdkProperties;
import dev.dcore.sim.threads.jvm.JdkStatics;
import dev.dcore.sim.threads.jvm.JvmParts;
import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.CopiedClasses;
import dev.dcore.sim.threads.patching.Exemption;
import dev.dcore.sim.threads.patching.JdkAccesses;
import dev.dcore.sim.threads.patching.JdkPatches;
import dev.dcore.sim.threads.patching.MockLookups;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.Prefixes;
import dev.dcore.sim.threads.patching.Redirected;
import dev.dcore.sim.threads.patching.Redirects;
import dev.dcore.sim.threads.patching.StoredThrows;
import dev.dcore.sim.threads.patching.TestedJdks;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Method;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Installs the simulator's hooks in this JVM, once. It attaches an agent, and patches both the
/// loaded classes and those that are loaded later.
@SuppressWarnings({"ReferenceEquality", "StaticAssignmentOfThrowable"})
public final class Installation implements ClassFileTransformer {
  /// JDK classes that are initialized before any simulation starts. Their static initializers read
  /// the clock, and the result would outlive the run that triggered them.
  private static final List<String> INITIALIZED =
      List.of("java.util.concurrent.DelayScheduler", "java.util.concurrent.ThreadLocalRandom");

  private static final Set<String> STEPS = new TreeSet<>();

  private static boolean attempted;
  private static @Nullable IllegalStateException failure;

  private static volatile @Nullable Instrumentation agent;

  private final List<Class<?>> hookClasses;
  private final List<Method> hooks;
  private final JdkPatches patches;

  private Installation(List<Class<?>> extraHooks) {
    hookClasses =
        Stream.of(ThreadParts.hooks(), ClassParts.hooks(), JvmParts.hooks(), extraHooks)
            .flatMap(List::stream)
            .toList();
    hooks = Bridge.hooksIn(hookClasses);
    patches = new JdkPatches(hooks, JdkStatics.patched());
  }

  /// Installs the hooks unless they are already installed.
  ///
  /// @param extraHooks additional hook classes from other packages. Every call must pass classes
  ///   with the same names
  /// @return the object that forwards calls to those additional hooks
  /// @throws UnsupportedJvm if this JVM cannot be patched
  public static synchronized Object require(List<Class<?>> extraHooks) {
    if (!attempted) {
      // A new thread has none of the caller's mocks of static methods and constructors.
      failure =
          CompletableFuture.supplyAsync(() -> tryInstall(extraHooks), Thread.ofPlatform()::start)
              .join();
      attempted = true;
    }
    if (failure != null) {
      throw new UnsupportedJvm(failure.getMessage(), failure.getCause());
    }
    System.setOut(patched(System.out));
    System.setErr(patched(System.err));
    try {
      return BridgeTargets.externalTarget(extraHooks);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot link the hooks of " + extraHooks, e);
    }
  }

  /// Runs a further step of the installation, unless one with this name has run. The caller cannot
  /// tell by itself, because several class loaders may have a copy of its class.
  public static synchronized void once(String name, Runnable step) {
    if (!STEPS.contains(name)) {
      step.run();
      STEPS.add(name);
    }
  }

  /// Applies an additional transformer to classes loaded from now on, and to the selected classes
  /// that are already loaded.
  ///
  /// @param extraHooks additional hook classes, which are passed to [#require]
  public static void add(
      List<Class<?>> extraHooks, ClassFileTransformer transformer, Predicate<Class<?>> selected) {
    try {
      Object _ = require(extraHooks);
      Instrumentation jvm = Objects.requireNonNull(agent);
      jvm.addTransformer(transformer, true);
      retransform(jvm, selected);
    } catch (UnmodifiableClassException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Wraps a `PrintStream` subclass in a plain `PrintStream`. Test runners capture output with
  /// subclasses that would bypass the patched methods.
  private static PrintStream patched(PrintStream stream) {
    return stream.getClass() == PrintStream.class
        ? stream
        : new PrintStream(stream, true, stream.charset());
  }

  private static @Nullable IllegalStateException tryInstall(List<Class<?>> extraHooks) {
    Instrumentation jvm;
    try {
      jvm = Agent.attach();
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      return Agent.refused(e);
    }
    try {
      agent = jvm;
      ProbeRemoval.install(jvm);
      new Installation(extraHooks).install(jvm);
      TestedJdks.warning().ifPresent(System.err::println);
      return null;
    } catch (ReflectiveOperationException
        | UnmodifiableClassException
        | LinkageError
        | InternalError e) {
      // `Unsafe` reports a missing field with an `InternalError`.
      String cause = String.valueOf(e.getCause() == null ? e : e.getCause());
      return new IllegalStateException(
          "the simulator cannot run "
              + TestedJdks.mismatch(cause.lines().findFirst().orElse(cause)),
          e);
    }
  }

  private void install(Instrumentation jvm)
      throws ReflectiveOperationException, UnmodifiableClassException {
    jvm.redefineModule(
        Object.class.getModule(),
        Collections.emptySet(),
        Agent.toOwnModule("jdk.internal.vm", "jdk.internal.misc"),
        Agent.toOwnModule("java.lang", "java.util.concurrent", "java.util.concurrent.locks"),
        Collections.emptySet(),
        Collections.emptyMap());
    // Preload the classes that hooks use. Loading one inside a hook would recurse, because class
    // loaders call patched code.
    List<Class<?>> needed = new ArrayList<>(hookClasses);
    needed.addAll(ThreadParts.preloaded());
    needed.addAll(ClassParts.preloaded());
    needed.addAll(JvmParts.preloaded());
    needed.addAll(List.of(Patch.class, Prefixes.class, CopiedClasses.class, Descriptors.class));
    needed.addAll(List.of(Locking.class, Privates.class, ClassFiles.class, Exemption.class));
    needed.add(MockLookups.class);
    for (Class<?> type : needed) {
      Class.forName(type.getName(), true, type.getClassLoader());
    }
    // These calls only preload the classes that they need.
    boolean _ = SharedState.initializesClass();
    Internals.link();
    for (String name : INITIALIZED) {
      Class.forName(name);
    }
    BridgeTargets.install(hooks);
    patches.loadClasses();
    // These calls preload the classes that the transformer and the identity hashes need.
    boolean _ = needsRedirects(Timer.class) && needsRedirects(Objects.class);
    int _ = IdentityHashes.hashCode(Internals.carrier(), Thread.State.NEW);
    JdkAccesses.prepare();
    StoredThrows.prepare();
    JdkProperties.prepare(jvm.getAllLoadedClasses());
    jvm.addTransformer(this, true);
    retransform(jvm, type -> patches.concerns(nameOf(type)) || needsRedirects(type));
    if (patches.refuseIncompleteFacilities()) {
      retransform(jvm, type -> patches.concerns(nameOf(type)));
    }
  }

  /// Retransforms the selected classes. A transformer may itself load classes, and the JVM does not
  /// transform those, so they would keep using the real clock. This method therefore repeats until
  /// it finds no new class to transform.
  private static void retransform(Instrumentation jvm, Predicate<Class<?>> selected)
      throws UnmodifiableClassException {
    // Track classes by name. Hashing a `Class` now would assign it a nondeterministic identity
    // hash.
    Set<String> seen = new TreeSet<>();
    List<Class<?>> affected = new ArrayList<>();
    do {
      boolean isRepeatPass = !seen.isEmpty();
      affected.clear();
      for (Class<?> type : jvm.getAllLoadedClasses()) {
        if ((seen.add(type.getName()) || !isRepeatPass)
            && jvm.isModifiableClass(type)
            && (selected.test(type) || (isRepeatPass && needsRedirects(type)))) {
          affected.add(type);
        }
      }
      Agent.retransform(jvm, affected.toArray(Class<?>[]::new));
    } while (!affected.isEmpty());
  }

  /// Whether the class has calls or field accesses to redirect. Checking its file is much faster
  /// than retransforming it needlessly.
  private static boolean needsRedirects(Class<?> type) {
    List<Redirects.Call> calls = DefinitionHooks.redirectsOf(nameOf(type), type.getClassLoader());
    boolean accesses = JdkAccesses.concerns(nameOf(type), type.getClassLoader());
    boolean ofTest = isOfTest(nameOf(type), type.getClassLoader(), type.getProtectionDomain());
    if (looksUpRealMocks(nameOf(type), type.getClassLoader())) {
      return true;
    } else if (calls.isEmpty() && !accesses && !ofTest) {
      return false;
    }
    try {
      byte[] bytes = ClassFiles.read(type);
      if (bytes == null) {
        return true;
      }
      return Redirected.apply(bytes, calls) != bytes
          || (accesses && JdkAccesses.apply(bytes) != bytes)
          || (ofTest && StoredThrows.apply(bytes) != bytes);
    } catch (UncheckedIOException | IllegalArgumentException _) {
      return true;
    }
  }

  /// The classes of a process are excluded, because their loader adds the same hooks.
  private static boolean isOfTest(
      String name, @Nullable ClassLoader loader, @Nullable ProtectionDomain domain) {
    return loader != null && StoredThrows.concerns(name, domain) && !OwnLoader.covers(loader);
  }

  private static boolean looksUpRealMocks(String name, @Nullable ClassLoader loader) {
    return MockLookups.concerns(name) && !OwnLoader.covers(loader);
  }

  private static String nameOf(Class<?> type) {
    return type.getName().replace('.', '/');
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] original) {
    if (name == null) {
      return null;
    }
    byte[] bytes = patches.concerns(name) ? patches.apply(name, original) : original;
    bytes = JdkAccesses.concerns(name, loader) ? JdkAccesses.apply(bytes) : bytes;
    if (isOfTest(name, loader, domain)) {
      byte[] patched = bytes;
      bytes = Carrier.outside(() -> StoredThrows.apply(patched));
    }
    if (looksUpRealMocks(name, loader)) {
      byte[] patched = bytes;
      bytes = Carrier.outside(() -> MockLookups.apply(name, patched));
    }
    bytes = Redirected.apply(bytes, DefinitionHooks.redirectsOf(name, loader));
    return bytes == original ? null : bytes;
  }
}
