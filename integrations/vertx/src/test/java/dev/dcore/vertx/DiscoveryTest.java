package dev.dcore.vertx;

import static dev.dcore.vertx.Instances.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.test.fakecluster.FakeClusterManager;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks an application that configures the manager only through the class path and properties.
@Tag("real-time")
class DiscoveryTest {
  @TempDir Path directory;

  /// Returns a class loader that provides a `dcore.properties` and hides Vert.x's fake manager.
  private ClassLoader classPath(String... lines) throws IOException {
    Files.write(directory.resolve("dcore.properties"), List.of(lines));
    return new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader()) {
      @Override
      public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> found = Collections.list(super.getResources(name));
        found.removeIf(url -> url.getPath().matches(".*vertx-core-[^/]*-tests\\.jar.*"));
        return Collections.enumeration(found);
      }
    };
  }

  private Future<Vertx> buildClustered(String... lines) throws IOException {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(classPath(lines));
    try {
      return Vertx.builder().buildClustered();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Test
  void theManagerStartsItsMemberAndClosesIt() throws Exception {
    Path data = directory.resolve("data");
    String[] member = {"dcore.expect=1", "dcore.admin=127.0.0.1:0", "dcore.data-directory=" + data};
    Vertx first = buildClustered(member).await();
    try {
      first.sharedData().getAsyncMap("m").await().put("k", "v").await();
    } finally {
      first.close().await();
    }

    Vertx second = buildClustered(member).await(); // The directory must be free again.
    try {
      assertEquals("v", second.sharedData().getAsyncMap("m").await().get("k").await());
    } finally {
      second.close().await();
    }
  }

  @Test
  void aPropertyMakesTheMemberLasting() throws Exception {
    NodeBuilder builder = Node.builder().name("seed").bind("127.0.0.1:0").expect(1);
    try (Node seed = builder.dataDirectory(directory.resolve("seed")).start()) {
      Vertx vertx =
          buildClustered(
                  "dcore.lasting=true",
                  "dcore.name=app",
                  "dcore.expect=1",
                  "dcore.seeds=" + seed.address(),
                  "dcore.bind=127.0.0.1:0",
                  "dcore.data-directory=" + directory.resolve("data"))
              .await();
      try {
        assertEquals(
            List.of("app"),
            seed.members().stream()
                .filter(member -> member.metadata().value("dcore.lasting").equals("true"))
                .map(Member::name)
                .toList());
      } finally {
        vertx.close().await();
      }
    }
  }

  @Test
  void aWrongPropertyFailsTheStartWithItsName() throws Exception {
    String sentence = failure(buildClustered("dcore.vertx.lease=30")).getMessage();

    assertTrue(sentence.startsWith("dcore.vertx.lease is invalid"), sentence);
  }

  @Test
  void anotherManagerOnTheClassPathWins() {
    assertInstanceOf(FakeClusterManager.class, VertxBootstrap.create().init().clusterManager());
  }

  @Test
  void systemPropertiesOverrideVariablesAndThoseTheFile() throws Exception {
    ClassLoader loader =
        classPath(
            "dcore.name=file",
            "dcore.cluster=file",
            "dcore.dataDirectory=${VOLUME}/${UNSET:data}",
            "dcore.tags.zone=a");
    Properties system = new Properties();
    system.setProperty("dcore.name", "system");
    Map<String, String> variables =
        Map.of("DCORE_NAME", "env", "DCORE_CLUSTER", "env", "DCORE_PORT", "1", "VOLUME", "/v");

    StartProperties read = new PropertySources(system, variables, loader).read();

    assertEquals(
        List.of("system", "env", "/v/data", "a"),
        List.of("name", "cluster", "data-directory", "tags.zone").stream()
            .map(read::text)
            .toList());
    assertFalse(read.isClient());
  }

  @Test
  void aMisspeltNameOrAMissingFileIsRefused() throws Exception {
    Properties system = new Properties();
    PropertySources sources = new PropertySources(system, Map.of(), classPath("dcore.seed=a:1"));
    assertTrue(assertThrows(Misconfigured.class, sources::read).problem().contains("dcore.seed"));

    system.setProperty("vertx.dcore.config", "classpath:none");

    assertTrue(assertThrows(Misconfigured.class, sources::read).problem().contains("none"));
  }
}
