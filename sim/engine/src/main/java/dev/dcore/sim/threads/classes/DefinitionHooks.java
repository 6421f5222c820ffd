package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.Redirected;
import dev.dcore.sim.threads.patching.Redirects;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK's class definition and lookup, so that a [RewritingLoader] sees the classes
/// that its simulated program defines and looks up. A hook returns null to let the original JDK
/// method run. See [Patch].
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
public final class DefinitionHooks {
  private static final String FOR_NAME =
      "java/lang/Class.forName0(Ljava/lang/String;ZLjava/lang/ClassLoader;";
  private static final String LOADER = "java/lang/ClassLoader";
  private static final String ACCESS = "java/lang/System$1";
  private static final String RANGE_AND_DOMAIN = "IILjava/security/ProtectionDomain;";

  /// The JVM's flag for a hidden class.
  private static final int HIDDEN = 2;

  private static final Method DEFINE = loaderMethod("defineClass1", 7);
  private static final Method DEFINE_BY_LOOKUP = loaderMethod("defineClass0", 10);
  private static final Method FIND = loaderMethod("findLoadedClass0", 1);

  private DefinitionHooks() {}

  /// Returns the calls to redirect in a class of this loader.
  public static List<Redirects.Call> redirectsOf(String name, @Nullable ClassLoader loader) {
    boolean isJdk = loader == null || ClassLoader.getPlatformClassLoader().equals(loader);
    return !isJdk && OwnLoader.covers(loader) ? Redirects.OF_PROGRAMS : Redirects.of(name, loader);
  }

  private static Method loaderMethod(String name, int parameters) {
    return Privates.method(ClassLoader.class.getName(), name, parameters);
  }

  private static Class<?> call(Method method, @Nullable Object... arguments) {
    return (Class<?>) Objects.requireNonNull(Privates.call(method, null, arguments));
  }

  @Patch(
      value =
          LOADER
              + ".defineClass1(Ljava/lang/ClassLoader;Ljava/lang/String;[B"
              + RANGE_AND_DOMAIN
              + "Ljava/lang/String;)",
      callsIn = {LOADER, ACCESS})
  static @Nullable Class<?> defineFromArray(
      Thread carrier,
      ClassLoader loader,
      @Nullable String name,
      byte[] bytes,
      int offset,
      int length,
      ProtectionDomain domain) {
    RewritingLoader rewriter = RewritingLoader.behind(loader);
    if (rewriter == null) {
      return null;
    }
    return rewriter.define(
        loader,
        length == bytes.length ? bytes : Arrays.copyOfRange(bytes, offset, offset + length),
        false,
        file -> {
          boolean named = name != null && !rewriter.equals(loader);
          byte[] code = named ? file : redirected(file, loader);
          return call(DEFINE, loader, named ? name : null, code, 0, code.length, domain, null);
        });
  }

  /// Rewrites the class so that calls to methods such as `System.nanoTime` go to the simulator's
  /// hooks. The transformer in `Installation` normally does this, but it misses hidden classes and
  /// classes defined without a name.
  private static byte[] redirected(byte[] file, ClassLoader loader) {
    try {
      return Redirected.apply(file, redirectsOf("", loader));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      return file; // The class file is malformed. Let the JVM report the error.
    }
  }

  @Patch(
      value =
          LOADER
              + ".defineClass2(Ljava/lang/ClassLoader;Ljava/lang/String;Ljava/nio/ByteBuffer;"
              + RANGE_AND_DOMAIN
              + "Ljava/lang/String;)",
      callsIn = LOADER)
  static @Nullable Class<?> defineFromBuffer(
      Carrier carrier,
      ClassLoader loader,
      @Nullable String name,
      ByteBuffer buffer,
      int offset,
      int length,
      ProtectionDomain domain) {
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    return defineFromArray(carrier, loader, name, bytes, 0, length, domain);
  }

  /// Rewrites a class that is defined through a `Lookup`. Lambda classes need no rewriting, because
  /// they only forward to a method or constructor, which itself checks that its class is
  /// initialized.
  @Patch(
      value =
          LOADER
              + ".defineClass0(Ljava/lang/ClassLoader;Ljava/lang/Class;Ljava/lang/String;[B"
              + RANGE_AND_DOMAIN
              + "ZILjava/lang/Object;)",
      callsIn = ACCESS)
  static @Nullable Class<?> defineByLookup(
      Thread carrier,
      ClassLoader loader,
      Class<?> host,
      String name,
      byte[] bytes,
      int offset,
      int length,
      ProtectionDomain domain,
      boolean initializes,
      int flags,
      @Nullable Object data) {
    RewritingLoader rewriter = RewritingLoader.behind(loader);
    boolean hidden = (flags & HIDDEN) != 0;
    if (rewriter == null || (hidden && name.endsWith("$$Lambda"))) {
      return null;
    }
    return rewriter.define(
        loader,
        Arrays.copyOfRange(bytes, offset, offset + length),
        hidden,
        file -> {
          byte[] code = redirected(file, loader);
          String definedName = hidden ? name : null;
          return call(
              DEFINE_BY_LOOKUP,
              loader,
              host,
              definedName,
              code,
              0,
              code.length,
              domain,
              initializes,
              flags,
              data);
        });
  }

  /// Adapts `Class.forName` to class loaders that are reused between runs. The JVM initializes a
  /// class only once, so this hook triggers the current run's initialization of the class. It also
  /// hides classes that were generated only by earlier runs, which the JVM would still find.
  @Patch(
      value = FOR_NAME + "Ljava/lang/Class;)" + Patch.OR + FOR_NAME + ")",
      callsIn = "java/lang/Class")
  static @Nullable Class<?> classForName(
      Thread carrier, String name, boolean initializes, ClassLoader loader)
      throws ClassNotFoundException {
    if (RewritingLoader.behind(loader) == null) {
      return null;
    } else if (initializes) {
      Class<?> type = Class.forName(name, false, loader);
      InitializationHooks.requireInitialized(carrier, type);
      Memory.raw().ensureClassInitialized(type);
      return type;
    }
    return loader instanceof RewritingLoader
            && Privates.call(FIND, loader, name) instanceof Class<?> loaded
            && loaded.getClassLoader() instanceof RewritingLoader owner
            && owner.current(loaded) != loaded
        ? loader.loadClass(name)
        : null;
  }

  /// Returns the current run's version of a loaded class. If only earlier runs generated the class,
  /// returns `DONE`, which makes the JDK method return null.
  @Patch(LOADER + ".findLoadedClass(Ljava/lang/String;)")
  static @Nullable Object findLoadedClass(Thread carrier, ClassLoader loader, String name) {
    if (loader instanceof RewritingLoader
        && Privates.call(FIND, loader, name) instanceof Class<?> loaded
        && loaded.getClassLoader() instanceof RewritingLoader owner) {
      Class<?> current = owner.current(loaded);
      return current == null ? Patch.DONE : current;
    }
    return null;
  }
}
