package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.rocksdb.RocksBytes;
import dev.dcore.cli.Main;
import dev.dcore.cli.released.Promises;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.node.Node;
import dev.dcore.sim.runtime.Simulation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Programs written against a released API compile and link with this one.
class ReleasedApiTest {
  private static final String FILE = "api.txt";

  /// One class of each published module.
  private static final List<Class<?>> MODULES =
      List.of(
          Disk.class,
          WriteAheadLog.class,
          Simulation.class,
          Node.class,
          EtcdDoor.class,
          RocksBytes.class,
          Main.class);

  @Test
  void everyReleasedTypeAndMemberIsKept() throws Exception {
    PublicApi today = today();
    today.promises().recordIfAsked(FILE);

    for (Map.Entry<String, Promises> release : Promises.released(FILE).entrySet()) {
      List<String> breaks = today.breaks(release.getValue());
      for (String withdrawn : Promises.withdrawn(release.getKey())) {
        Predicate<String> covered =
            Pattern.compile(Pattern.quote(withdrawn) + "[$: ].*").asMatchPredicate();
        assertTrue(breaks.removeIf(covered), withdrawn + " is kept: delete it from withdrawn.txt");
      }
      assertEquals(
          "",
          String.join("\n", breaks),
          "programs written for "
              + release.getKey()
              + " rely on these: keep them, deprecated if need be");
    }
  }

  static PublicApi today() throws Exception {
    List<Class<?>> exported = new ArrayList<>();
    for (Class<?> module : MODULES) {
      Path place = Path.of(module.getProtectionDomain().getCodeSource().getLocation().toURI());
      exported.addAll(ExportedClasses.of(place, module.getClassLoader()));
    }
    return new PublicApi(exported);
  }
}
