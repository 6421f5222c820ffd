package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.adapters.rocksdb.RocksBytes;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.node.Node;
import dev.dcore.sim.runtime.Simulation;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Programs written against the released API compile and run with this one.
class ReleasedApiTest {
  private static final Path RECORDED = Path.of("src/test/resources/released/api.txt");

  /// Where programs begin. A name that ends with a dot stands for all packages below it.
  private static final List<String> FRONT =
      List.of(
          "dev.dcore.node",
          "dev.dcore.io.persistence",
          "dev.dcore.kernel.persistence.",
          "dev.dcore.adapters.rocksdb",
          "dev.dcore.sim.");

  /// One class of each module in which these packages are.
  private static final List<Class<?>> MODULES =
      List.of(Node.class, WriteAheadLog.class, Disk.class, RocksBytes.class, Simulation.class);

  /// `-Ddcore.released.api=FILE` writes today's API to the file: what the next release promises.
  @Test
  void nothingReleasedIsGone() throws Exception {
    List<String> now = api();
    String target = System.getProperty("dcore.released.api");
    if (target != null) {
      Files.write(Path.of(target), now);
    }
    List<String> gone = new ArrayList<>(Files.readAllLines(RECORDED));
    gone.removeAll(new TreeSet<>(now));
    assertEquals(
        "",
        String.join("\n", gone),
        "programs use these: keep them as they are, and put the better form beside them");
  }

  private static List<String> api() throws Exception {
    List<Class<?>> front = new ArrayList<>();
    for (Class<?> module : MODULES) {
      for (String name : classNames(module)) {
        if (isFront(name.substring(0, name.lastIndexOf('.')))) {
          front.add(Class.forName(name, false, module.getClassLoader()));
        }
      }
    }
    return new PublicApi(front).lines();
  }

  private static boolean isFront(String packageName) {
    return FRONT.stream()
        .anyMatch(
            each ->
                each.endsWith(".")
                    ? (packageName + ".").startsWith(each)
                    : packageName.equals(each));
  }

  /// All classes that stand where this one does: in a folder, or in a jar.
  private static List<String> classNames(Class<?> module) throws Exception {
    Path place = Path.of(module.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(place)) {
      return classNames(place);
    }
    try (FileSystem jar = FileSystems.newFileSystem(URI.create("jar:" + place.toUri()), Map.of())) {
      return classNames(jar.getPath("/"));
    }
  }

  private static List<String> classNames(Path root) throws Exception {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(file -> file.endsWith(".class") && file.startsWith("dev"))
          .map(file -> file.substring(0, file.length() - ".class".length()).replace('/', '.'))
          .filter(name -> !name.endsWith(".package-info"))
          .sorted()
          .toList();
    }
  }
}
