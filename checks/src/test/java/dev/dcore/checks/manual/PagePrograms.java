package dev.dcore.checks.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.cli.Dcore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// Compiles `java` blocks and runs them in this JVM.
///
/// They run as shown, with two exceptions: their files go into a test directory, and a seeded test
/// runs a tenth of its seeds. `soak` multiplies that number by ten.
public final class PagePrograms implements AutoCloseable {
  private static final Pattern CLASS =
      Pattern.compile("^(?:public |final )*(?:class|record|interface) (\\w+)", Pattern.MULTILINE);

  /// Detects a compact source file, whose class is named after the file.
  private static final Pattern COMPACT = Pattern.compile("^void main\\(", Pattern.MULTILINE);

  private static final Pattern TEST = Pattern.compile("@Test\n|@Seeds\\(|@SimulatedTest");
  private static final Pattern SEEDS =
      Pattern.compile("(?<=@Seeds\\(|@SimulatedTest\\(seeds = )\\d+");
  private static final String RELATIVE_PATH = "Path.of(\"";

  /// The working directory of the program on this thread.
  private static final InheritableThreadLocal<Path> DIRECTORY = new InheritableThreadLocal<>();

  private final URLClassLoader loader;

  /// Compiles all programs in one compiler run, which is hardly slower than compiling one.
  PagePrograms(List<Block> programs, Path classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    arguments.addAll(List.of("-encoding", "UTF-8"));
    for (Block program : programs) {
      Path folder = Files.createDirectories(classes.resolve(identifier(program) + ".source"));
      Path file = folder.resolve(className(program) + ".java");
      arguments.add(Files.writeString(file, source(program)).toString());
    }
    if (!programs.isEmpty()) {
      javac(arguments);
    }
    loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
  }

  static void javac(List<String> arguments) {
    ByteArrayOutputStream complaints = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, complaints, complaints, arguments.toArray(String[]::new));
    assertEquals(0, exitCode, () -> complaints.toString(UTF_8));
  }

  /// The compiled programs call this to find their working directory.
  public static Path directory() {
    return DIRECTORY.get();
  }

  /// Whether the program may share files with the commands on its page.
  static boolean sharesFiles(Block program) {
    return program.code().contains(RELATIVE_PATH);
  }

  static boolean isTest(Block program) {
    return TEST.matcher(program.code()).find();
  }

  /// Whether the program connects to agents that the commands on its page start.
  static boolean needsAgents(Block program) {
    return program.code().contains(RELATIVE_PATH + ".dcore");
  }

  /// Returns the file name by which the page passes the program to `dcore sim run`, or empty if the
  /// page does not simulate it.
  static Optional<String> simulatedAs(Block program, ManualPage page) {
    String file = className(program) + ".java";
    return Optional.of(file).filter(_ -> page.text().contains("./dcore sim run " + file));
  }

  /// Saves the programs that the page's commands run in the simulator, as its reader would.
  static void saveSimulated(ManualPage page, Path directory) throws IOException {
    for (Block program : page.blocks(ManualPage.Kind.JAVA)) {
      Optional<String> file = simulatedAs(program, page);
      if (file.isPresent()) {
        Files.writeString(directory.resolve(file.get()), program.code());
      }
    }
  }

  private static String source(Block program) {
    String directory = PagePrograms.class.getName() + ".directory()";
    String source =
        program
            .code()
            .replace(RELATIVE_PATH, directory + ".resolve(\"")
            .replace("createTempDirectory(", "createTempDirectory(" + directory + ", ");
    return SEEDS
        .matcher(source)
        .replaceAll(seeds -> String.valueOf(Math.ceilDiv(Integer.parseInt(seeds.group()), 10)));
  }

  private static String className(Block program) {
    Matcher declared = CLASS.matcher(program.code());
    return !COMPACT.matcher(program.code()).find() && declared.find()
        ? declared.group(1)
        : identifier(program);
  }

  private static String identifier(Block program) {
    return program.page().replaceAll("\\W", "_") + "_" + program.line();
  }

  /// Runs the program's tests or `main` method, if any, and checks its standard output.
  void run(Block program, Path directory) throws ClassNotFoundException {
    Class<?> type = loader.loadClass(className(program));
    Dcore.Ended ended =
        Dcore.execute(
            InputStream.nullInputStream(),
            () -> {
              DIRECTORY.set(directory);
              Thread.currentThread().setContextClassLoader(loader);
              if (isTest(program)) {
                runTests(type);
              } else {
                runMain(type);
              }
              return 0;
            });
    program.compare(ended.out());
  }

  private static void runMain(Class<?> type) throws ReflectiveOperationException {
    for (Method main :
        Stream.of(type.getDeclaredMethods()).filter(m -> m.getName().equals("main")).toList()) {
      Object instance = null;
      if (!Modifier.isStatic(main.getModifiers())) {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        instance = constructor.newInstance();
      }
      main.setAccessible(true);
      main.invoke(
          instance, main.getParameterCount() == 0 ? new Object[0] : new Object[] {new String[0]});
    }
  }

  /// Runs the tests without the configuration and listeners of the enclosing JUnit run.
  private static void runTests(Class<?> type) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create(
            LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enableLauncherSessionListenerAutoRegistration(false)
                .build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .enableImplicitConfigurationParameters(false)
                .selectors(selectClass(type))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    if (!summary.getFailures().isEmpty()) {
      throw new AssertionError(type + " fails", summary.getFailures().getFirst().getException());
    }
    assertTrue(summary.getTestsSucceededCount() > 0, type + " ran no test");
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
