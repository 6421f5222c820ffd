package dev.dcore.sim.mutants;

import dev.dcore.sim.base.Ending;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/// Loads a separate copy of the product and the simulator with some classes replaced, so that the
/// run uses the mutated classes. Only the thread scheduler is shared with the test, because a JVM
/// can be patched only once.
final class MutantLoader extends ClassLoader {
  static {
    registerAsParallelCapable();
  }

  private final Map<String, byte[]> replaced;

  MutantLoader(Map<String, byte[]> replaced) {
    super(MutantLoader.class.getClassLoader());
    this.replaced = replaced;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    boolean ofThreads =
        name.startsWith("dev.dcore.sim.threads.") || name.equals(Ending.class.getName());
    if (!name.startsWith("dev.dcore.") || ofThreads) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        byte[] bytes = bytes(name);
        loaded = defineClass(name, bytes, 0, bytes.length);
      }
      return loaded;
    }
  }

  private byte[] bytes(String name) throws ClassNotFoundException {
    byte[] bytes = replaced.get(name);
    if (bytes != null) {
      return bytes;
    }
    try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      return file.readAllBytes();
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
