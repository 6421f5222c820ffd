package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildModulesTest {
  @Test
  void onlyWhatTheBuildHasCompiledCounts(@TempDir Path home) throws IOException {
    for (String file :
        List.of(
            "pom.xml",
            "target/classes/shop/OfAnotherBuild.class",
            "shop/.git/HEAD",
            "shop/pom.xml",
            "shop/app/pom.xml",
            "shop/app/target/classes/shop/Orders.class",
            "shop/app/target/dependency/shop/Unpacked.class",
            "shop/parts/core/build.gradle",
            "shop/parts/core/build/classes/kotlin/main/shop/Visits.class")) {
      Files.createDirectories(home.resolve(file).getParent());
      Files.createFile(home.resolve(file));
    }
    BuildModules modules = new BuildModules(home.resolve("shop/app").toFile());

    assertEquals(
        List.of("shop.Orders", "shop.Visits"),
        Stream.of("shop.Orders", "shop.Visits", "shop.Unpacked", "shop.OfAnotherBuild", "Orders")
            .filter(modules::hasCompiled)
            .toList());
  }
}
