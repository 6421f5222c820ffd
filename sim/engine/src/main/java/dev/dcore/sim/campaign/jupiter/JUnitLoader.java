package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.loading.ClassPath;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

/// Loads JUnit from a user's class path, together with a copy of our classes that use JUnit. Under
/// `dcore sim run`, it takes the place of a build's class loader.
final class JUnitLoader extends URLClassLoader {
  static {
    registerAsParallelCapable();
  }

  private JUnitLoader(ClassPath path) {
    super(
        path.files().stream().map(ClassPath::url).toArray(URL[]::new),
        JUnitLoader.class.getClassLoader());
  }

  /// Calls [Targets#of] in a new loader, which stays open for the tests' runs.
  static List<ProgramTarget> discover(ClassPath path, List<String> classNames) {
    ClassLoader previous = Thread.currentThread().getContextClassLoader();
    ClassLoader loader = new JUnitLoader(path);
    Thread.currentThread().setContextClassLoader(loader);
    try {
      Method targets =
          loader
              .loadClass(JUnitLoader.class.getPackageName() + ".Targets")
              .getMethod("of", ClassPath.class, List.class);
      List<?> found = (List<?>) targets.invoke(null, path, classNames);
      return found.stream().map(ProgramTarget.class::cast).toList();
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(String.valueOf(e.getCause()), e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    } finally {
      Thread.currentThread().setContextClassLoader(previous);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("dev.dcore.sim.junit.")
        && !name.startsWith("dev.dcore.sim.campaign.jupiter.")) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : copyOf(name);
    }
  }

  private Class<?> copyOf(String name) throws ClassNotFoundException {
    try (InputStream file = getResourceAsStream(name.replace('.', '/').concat(".class"))) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = file.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
