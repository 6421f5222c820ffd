package dev.dcore.sim.processes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.net.spi.URLStreamHandlerProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Processes that start as with `java -jar`.
@Tag("slow")
final class JarsTest {
  private static final String MAIN = "Main-Class: " + App.class.getName() + "\n";
  private static final String BOOT =
      "Main-Class: org.springframework.boot.loader.launch.JarLauncher\n";

  @TempDir private Path directory;

  /// Answers each of its arguments.
  static final class App {
    static int starts;

    @SuppressWarnings("unchecked")
    public static void main(String[] questions) throws Exception {
      for (String each : questions) {
        Simulated.shared("answers", Consumer.class).accept(answer(each));
      }
    }

    static Object answer(String question) throws Exception {
      Module base = Object.class.getModule();
      return switch (question) {
        case "class" -> App.class;
        case "starts" -> ++starts;
        case "version" -> App.class.getPackage().getImplementationVersion();
        case "source" ->
            Path.of(App.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        case "path" -> System.getProperty("java.class.path");
        case "exported" -> base.isExported("sun.text", App.class.getModule());
        case "open" -> base.isOpen("java.text", App.class.getModule());
        case "open to loaders" ->
            base.isOpen("java.text", new URLClassLoader(new URL[0]).getUnnamedModule());
        case "protocol" -> URI.create("own:thing").toURL().getProtocol();
        case "replace jar handler" -> {
          URL.setURLStreamHandlerFactory(Handler::ofJars);
          yield Collections.list(ClassLoader.getSystemResources("text")).size();
        }
        case "race" -> race();
        default -> resources(question);
      };
    }

    static int race() throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      Thread other = Thread.ofPlatform().start(add);
      add.run();
      other.join();
      return count.get();
    }

    static String resources(String name) throws IOException {
      List<String> all = new ArrayList<>();
      for (URL each : Collections.list(ClassLoader.getSystemResources(name))) {
        try (InputStream in = each.openStream()) {
          all.add(new String(in.readAllBytes(), ISO_8859_1));
        }
      }
      return String.join(" ", all);
    }
  }

  public static final class Protocol extends URLStreamHandlerProvider {
    @Override
    public @Nullable URLStreamHandler createURLStreamHandler(String protocol) {
      return protocol.equals("own") ? new Handler() : null;
    }
  }

  static final class Handler extends URLStreamHandler {
    static @Nullable URLStreamHandler ofJars(String protocol) {
      return protocol.equals("jar") ? new Handler() : null;
    }

    @Override
    protected URLConnection openConnection(URL url) throws IOException {
      throw new IOException("only a name");
    }
  }

  /// @param content has one character for each byte
  private record Entry(String name, String content) {}

  private static Entry code(String prefix, Class<?> type) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    try (InputStream in = type.getResourceAsStream("/" + name)) {
      return new Entry(prefix + name, new String(in.readAllBytes(), ISO_8859_1));
    }
  }

  private static String jar(String manifest, Entry... entries) throws IOException {
    List<Entry> all = new ArrayList<>(List.of(entries));
    all.addFirst(new Entry("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\n" + manifest));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (Entry each : all) {
        ZipEntry entry = new ZipEntry(each.name);
        entry.setTime(0);
        zip.putNextEntry(entry);
        zip.write(each.content.getBytes(ISO_8859_1));
      }
    }
    return bytes.toString(ISO_8859_1);
  }

  private static String bootJar(String text) throws IOException {
    return jar(
        BOOT + "Start-Class: " + App.class.getName() + "\nImplementation-Version: 7\n",
        new Entry("BOOT-INF/lib/z.jar", jar("", new Entry("text", "first"))),
        new Entry("BOOT-INF/lib/a.jar", jar("", new Entry("text", "second"))),
        new Entry("BOOT-INF/classes/text", text),
        new Entry("META-INF/root", "root"),
        code("BOOT-INF/classes/", App.class));
  }

  private Path save(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content, ISO_8859_1).toRealPath();
  }

  private static List<Object> ask(long seed, Path jar, String... questions) {
    List<Object> answers = new ArrayList<>();
    Trials.assertPassed(
        Trials.attempt(
            seed,
            new FaultChoice(List.of(), FaultChoice.Strength.NONE),
            _ -> {
              Simulated.share("answers", (Consumer<Object>) answers::add);
              Simulated.machine("one").startJar(jar.toString(), questions).awaitExit();
            }));
    return answers;
  }

  static final class Asserting {
    void main(String[] arguments) {
      assert arguments.length > 0 : "the books differ";
    }
  }

  @Test
  void assertionsThatAreOffGetAWarningWhoseAdviceWorks() throws IOException {
    Path jar =
        save(
            "a.jar",
            jar(
                "Main-Class: " + Asserting.class.getName() + "\n",
                code("", Asserting.class),
                code("", JarsTest.class)));
    for (String options : List.of("", "-Xmx1g -ea", "")) {
      Simulated.Outcome end =
          Trials.calmly(
              _ -> {
                Simulated.machine("one")
                    .environment("JAVA_TOOL_OPTIONS", options)
                    .startJar(jar.toString())
                    .awaitExit();
                throw new AssertionError(World.current().warnings());
              });
      assertTrue(
          end.why().contains(options.isEmpty() ? "assertions are off" : "the books differ"),
          end.why());
    }
  }

  @Test
  void aRebuiltJarOrLibraryIsReadAgain() throws IOException {
    String manifest = MAIN + "Class-Path: a+b%20[1].jar\nImplementation-Version: ";
    Path library = save("a+b [1].jar", jar("", new Entry("text", "old")));
    Path app = save("app.jar", jar(manifest + "1\n", code("", App.class)));
    assertEquals(List.of("1", "old"), ask(1, app, "version", "text"));

    Files.delete(app);
    save("app.jar", jar(manifest + "22\n", code("", App.class)));
    assertEquals(List.of("22", "old"), ask(1, app, "version", "text"));

    Files.delete(library);
    save("a+b [1].jar", jar("", new Entry("text", "newer")));
    assertEquals(List.of("22", "newer"), ask(1, app, "version", "text"));
  }

  @Test
  void theManifestAloneGivesTheClassPath() throws IOException {
    String versions =
        "Implementation-Version: 1\n\nName: dev/dcore/sim/processes/\nImplementation-Version: 2\n";
    Path library =
        save(
            "my lib/a.jar",
            jar(
                "Multi-Release: true\n" + versions,
                code("META-INF/versions/21/", App.class),
                new Entry("text", "old"),
                new Entry("META-INF/versions/21/text", "new"),
                new Entry("META-INF/versions/999/text", "future")));
    Path app = save("app.jar", jar(MAIN + "Class-Path: missing.jar my%20lib/a.jar\n"));

    assertEquals(
        List.of("new", "2", library, app.toString(), ""),
        ask(1, app, "text", "version", "source", "path", "org/junit/jupiter/api/Test.class"));
  }

  @Test
  void aManifestOpensPackagesToItsOwnProcessOnly() throws IOException {
    String access =
        "Add-Opens: no/such java.base/none odd  java.base/java.text\nAdd-Exports: java.base/sun.text\n";
    Path open = save("open.jar", jar(MAIN + access, code("", App.class)));
    Path closed = save("closed.jar", jar(MAIN, code("", App.class)));
    String[] questions = {"exported", "open", "open to loaders"};

    assertEquals(List.of(true, true, true), ask(1, open, questions));
    assertEquals(List.of(false, false, false), ask(1, closed, questions));
  }

  @Test
  void aLauncherBringsItsOwnProtocol() throws IOException {
    Entry service =
        new Entry(
            "META-INF/services/" + URLStreamHandlerProvider.class.getName(),
            Protocol.class.getName());
    Path app =
        save(
            "app.jar",
            jar(
                MAIN,
                service,
                code("", App.class),
                code("", Protocol.class),
                code("", Handler.class)));

    assertEquals(List.of("own"), ask(1, app, "protocol"));
    assertThrows(IOException.class, () -> App.answer("protocol"));
  }

  @Test
  void aBootJarHasItsLaunchersOrderAlsoAfterAScript() throws IOException {
    Path app = save("app.jar", "#!/bin/sh\n" + bootJar("own"));

    assertEquals(
        List.of("own first second", "root", "7"), ask(1, app, "text", "META-INF/root", "version"));
  }

  @Test
  void aBootJarsClassesAreReusedAndPreempted() throws IOException {
    Path app = save("app.jar", bootJar("own"));
    Object first = ask(1, app, "class", "starts").getFirst();
    List<Object> again = ask(2, app, "class", "starts");

    assertSame(first, again.getFirst());
    assertEquals(1, again.getLast());
    assertTrue(LongStream.range(1, 100).anyMatch(seed -> ask(seed, app, "race").contains(1)));
  }

  @Test
  void aBootJarsPathsDependOnItsContentAndNotOnItsPlace() throws IOException {
    List<Object> here = ask(1, save("app.jar", bootJar("own")), "path", "source");

    assertEquals(here, ask(1, save("far/away/app.jar", bootJar("own")), "path", "source"));
    assertNotEquals(here, ask(1, save("next/app.jar", bootJar("new")), "path", "source"));
  }

  @Test
  void aLaunchersHandlerOfJarsDoesNotReachLaterProcesses() throws IOException {
    save("a.jar", jar("", new Entry("text", "intact")));
    Path app =
        save(
            "app.jar",
            jar(MAIN + "Class-Path: a.jar\n", code("", App.class), code("", Handler.class)));

    assertEquals(List.of(1), ask(1, app, "replace jar handler"));
    assertEquals(List.of("intact"), ask(1, app, "text"));
  }

  @Test
  void aQuarkusJarNeedsItsLauncherOnlyForAnUnknownLayout() throws IOException {
    Path app = save("run.jar", jar("Main-Class: io.quarkus.bootstrap.runner.QuarkusEntryPoint\n"));
    save("quarkus/transformed-bytecode.jar", jar("", new Entry("text", "1")));
    save("quarkus/generated-bytecode.jar", jar("", new Entry("text", "2"), code("", App.class)));
    save("app/a.jar", jar("", new Entry("text", "3")));
    save("lib/main/a.jar", jar("", new Entry("text", "4")));
    Path index = directory.resolve("quarkus/quarkus-application.dat");
    try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(index))) {
      out.writeLong(0xf0315432_00000002L);
      out.writeUTF(App.class.getName());
      out.writeShort(4);
    }

    assertEquals(List.of("1 2 3 4"), ask(1, app, "text"));
    save("lib/main/unlisted.jar", jar(""));
    refused(app, "QuarkusEntryPoint is neither");
  }

  @Test
  void aJarThatCannotStartGetsItsReason() throws IOException {
    refused(directory.resolve("none.jar"), "does not exist");
    refused(directory, "is a directory");
    refused(save("text.jar", "text"), "not a readable jar");
    refused(save("plain.jar", jar("")), "has no Main-Class");
    refused(save("boot.jar", jar(BOOT)), "has no Start-Class");
    refused(save("empty.jar", jar(MAIN)), "neither in the jar nor in its libraries");
    refused(save("agent.jar", jar(MAIN + "Launcher-Agent-Class: A\n")), "Launcher-Agent-Class");
    refused(save("torn.jar", bootJar("intact").replace("intact", "broken")), "text is damaged");
  }

  private static void refused(Path jar, String reason) {
    String why = Trials.calmly(_ -> Simulated.machine("one").startJar(jar.toString())).why();

    assertTrue(why.contains("one cannot start " + jar) && why.contains(reason), why);
  }
}
