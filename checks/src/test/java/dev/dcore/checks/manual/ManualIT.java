package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every command of the manual runs, and every program of it compiles and runs, page by page in an
/// empty directory. How a block is marked says how it is run: [ManualPage.Kind].
/// `-Ddcore.pages=store|log` runs only these pages.
@Tag("slow")
@Order(1)
class ManualIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final int PAGE_SECONDS = 300;
  private static final int AT_ONCE = 3;

  /// A compact source file has no class declaration at its top.
  private static final Pattern CLASS =
      Pattern.compile("^(?:public |final )*(?:class|record|interface) (\\w+)", Pattern.MULTILINE);

  private static final Pattern MAIN = Pattern.compile("\\bvoid main\\(");

  /// `endless COMMAND` interrupts it as Ctrl-C does once it has printed something. A shell's
  /// background job would ignore that signal.
  private static final String PREAMBLE =
      """
      set -e
      trap 'echo "failed: $BASH_COMMAND"' ERR
      trap './dcore down || true' EXIT
      endless() {
        env --default-signal=INT bash -c "exec $1" >said 2>&1 &
        for i in {1..600}; do
          [[ ! -s said ]] && kill -0 $! || break
          sleep 0.05
        done
        kill -INT $! && wait $! || [[ $? == 130 ]]
        test -s said
      }
      """;

  private static final Map<String, CompletableFuture<String>> said = new HashMap<>();
  private static final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);

  @TempDir private static Path classes;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path scratch;

  static Stream<ManualPage> pages() throws IOException {
    List<ManualPage> pages = new ArrayList<>();
    try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".md")).sorted().toList()) {
        pages.add(ManualPage.read(file));
      }
    }
    pages.add(ManualPage.read(ROOT.resolve("README.md")));
    String chosen = System.getProperty("dcore.pages", ".*");
    return pages.stream().filter(page -> page.runs() && page.name().matches(chosen));
  }

  /// They mostly wait for clusters, so some run beside each other.
  @BeforeAll
  static void startAll() throws IOException {
    compile();
    for (ManualPage page : pages().toList()) {
      said.put(page.name(), CompletableFuture.supplyAsync(() -> run(page), threads));
    }
  }

  @AfterAll
  static void endAll() {
    threads.shutdownNow();
  }

  /// All at once, which takes the compiler little longer than one.
  private static void compile() throws IOException {
    Path sources = Files.createDirectory(classes.resolve("sources"));
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    for (ManualPage page : pages().toList()) {
      for (Block block : page.blocks()) {
        if (block.kind() == Kind.JAVA) {
          Path folder = sources.resolve(page.name() + page.blocks().indexOf(block));
          Path file = folder.resolve(className(page, block) + ".java");
          Files.createDirectories(folder);
          arguments.add(Files.writeString(file, block.code()).toString());
        }
      }
    }
    ByteArrayOutputStream complaints = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, complaints, complaints, arguments.toArray(String[]::new));
    assertEquals(0, exitCode, () -> complaints.toString(StandardCharsets.UTF_8));
  }

  private static String className(ManualPage page, Block block) {
    Matcher declared = CLASS.matcher(block.code());
    boolean compact =
        Pattern.compile("^void main\\(", Pattern.MULTILINE).matcher(block.code()).find();
    return !compact && declared.find()
        ? declared.group(1)
        : page.name().replace('-', '_') + page.blocks().indexOf(block);
  }

  @ParameterizedTest
  @MethodSource("names")
  void whatAPageShowsRuns(String page) {
    assertEquals("", said.get(page).join());
  }

  static Stream<String> names() throws IOException {
    return pages().map(ManualPage::name);
  }

  /// @return what the page's commands printed, if one failed
  private static String run(ManualPage page) {
    try {
      Path directory = Files.createDirectory(scratch.resolve(page.name()));
      Files.createSymbolicLink(directory.resolve("dcore"), ROOT.resolve("dcore"));
      Path script = Files.writeString(directory.resolve(".page"), script(page));
      Path output = directory.resolve(".output");
      ProcessBuilder builder =
          new ProcessBuilder("bash", script.toString())
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      builder.environment().put("DCORE_NO_BUILD", "1");
      Process process = builder.start();
      boolean ended = process.waitFor(PAGE_SECONDS, TimeUnit.SECONDS);
      if (!ended) {
        process.destroy();
      }
      return ended && process.exitValue() == 0 ? "" : "it failed: " + Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String script(ManualPage page) {
    StringBuilder script = new StringBuilder(PREAMBLE);
    for (Block block : page.blocks()) {
      switch (block.kind()) {
        case SHELL -> script.append(block.code());
        case ENDLESS -> block.commands().forEach(line -> script.append("endless '" + line + "'\n"));
        case LONG, HOSTS -> {}
        case JAVA -> {
          boolean test = block.code().contains("@Test\n") || block.code().contains("@Seeds(");
          if (test || MAIN.matcher(block.code()).find()) {
            script.append("\"$JAVA_HOME/bin/java\" --enable-native-access=ALL-UNNAMED ");
            // Most programs are over before anything else pays off.
            script.append(test ? "-cp '" : "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '");
            script.append(classes + ":" + System.getProperty("java.class.path") + "' ");
            script.append(test ? PageTests.class.getName() + " " : "");
            script.append(className(page, block)).append('\n');
          }
        }
      }
    }
    return script.toString();
  }
}
