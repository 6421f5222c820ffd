package dev.dcore.cli.applications;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Main;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.Application;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ApplicationFilesTest {
  private static final String GREETER =
      """
      public class Greeter implements dev.dcore.node.Application {
        public dev.dcore.kernel.applications.ApplicationSpec spec() {
          return dev.dcore.kernel.applications.ApplicationSpec.of("greeter");
        }

        public dev.dcore.node.ApplicationRun start(dev.dcore.node.ApplicationContext context) {
          return () -> {};
        }
      }
      """;

  @TempDir private Path directory;

  private List<Application> load(Path given) throws CommandFailed {
    return ApplicationFiles.load(List.of(given), directory.resolve("data"), 3).applications();
  }

  private String refusal(Path given) {
    return String.valueOf(assertThrows(CommandFailed.class, () -> load(given)).getMessage());
  }

  private Path source(String text) throws IOException {
    Path folder = Files.createDirectories(directory.resolve("greeter"));
    return Files.writeString(folder.resolve("Greeter.java"), text).getParent();
  }

  @Test
  void aProjectOfAppNewRuns() throws Exception {
    Path project = directory.resolve("visits");
    assertEquals(0, Main.commandLine().execute("app", "new", project.toString()));
    assertEquals("visits", load(project).getFirst().spec().name());
    assertEquals(1, Main.commandLine().execute("app", "new", project.toString()));
  }

  @Test
  void sourcesAreCompiledWithTheFilesBesideThem() throws Exception {
    Path folder = source(GREETER);
    Files.writeString(folder.resolve("page.html"), "hello");
    Application greeter = load(folder).getFirst();
    assertEquals("greeter", greeter.spec().name());
    assertTrue(greeter.getClass().getResource("page.html") != null);
    assertEquals("greeter", load(folder.resolve("Greeter.java")).getFirst().spec().name());
  }

  @Test
  void aProtocolIsWhatItsSimulateStartsOrItsOnlyPublicService() throws Exception {
    String imports = "import dev.dcore.kernel.service.*; import dev.dcore.sim.service.*; ";
    String helper = "class Part implements Service {} ";
    String simulate =
        "class Main { static void simulate(Trial trial) {"
            + " trial.start(java.util.Collections.nCopies(trial.nodes(), (Service.Factory) _ -> new Part())"
            + ".toArray(Service.Factory[]::new)); throw new AssertionError(); } }";
    String main = "public class Main implements Service { Main(Host host) {} }";
    Path data = directory.resolve("data");

    assertEquals(
        4,
        ApplicationFiles.load(List.of(source(imports + helper + simulate)), data, 4)
            .services()
            .size());
    assertEquals(
        1,
        ApplicationFiles.load(List.of(source(imports + helper + main)), data, 4).services().size());
    assertTrue(refusal(source(imports + helper)).startsWith("greeter does not say which services"));
  }

  @Test
  void anApplicationDoesNotDisplaceAProtocol() throws Exception {
    String imports = "import dev.dcore.kernel.service.*; import dev.dcore.sim.service.*; ";
    String cell =
        "class Cell implements Service { record Read() implements Question<Long> {} Cell(Host host) {} }";
    String machine =
        "class Test { static void simulate(Trial trial) { throw new AssertionError(); } }";
    Path data = directory.resolve("data");

    var both = ApplicationFiles.load(List.of(source(imports + GREETER + cell)), data, 4);

    assertEquals(1, both.applications().size());
    assertEquals(1, both.services().size());
    assertEquals("Read", both.questions().getFirst().getSimpleName());
    assertEquals(
        List.of(),
        ApplicationFiles.load(List.of(source(imports + GREETER + machine)), data, 4).services());
  }

  @Test
  void aJarIsCopied() throws Exception {
    Path classes = ApplicationFiles.keep(source(GREETER), directory.resolve("applications"));
    Path jar = directory.resolve("greeter.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        out.putNextEntry(
            new JarEntry(classes.relativize(file).toString().replace(File.separatorChar, '/')));
        Files.copy(file, out);
      }
    }
    Application greeter = load(jar).getFirst();
    Files.delete(jar);
    assertEquals("greeter", greeter.spec().name());
  }

  @Test
  void aCopyIsNamedByItsContent() throws Exception {
    Path folder = directory.resolve("applications");
    Path first = ApplicationFiles.keep(source(GREETER), folder);
    assertEquals(first, ApplicationFiles.keep(source(GREETER), folder));
    assertEquals(first, ApplicationFiles.keep(first, folder));
    assertNotEquals(first, ApplicationFiles.keep(source(GREETER + "\n"), folder));
  }

  @Test
  void anInvalidApplicationIsRefusedWithAReason() throws Exception {
    String wrong = refusal(source("public class Greeter {\n  String text = 1;\n}\n"));
    assertTrue(wrong.startsWith("Greeter.java:2: incompatible types"), wrong);
    assertTrue(refusal(source("public class Greeter {}")).contains("has no application"));
    assertTrue(refusal(directory.resolve("nothing")).startsWith("there is no application"));
    Path empty = Files.createDirectories(directory.resolve("empty"));
    assertTrue(refusal(empty).contains("is not an application"));
    Path text = Files.writeString(directory.resolve("notes.jar"), "no jar");
    assertTrue(refusal(text).contains("has no application"));
  }
}
