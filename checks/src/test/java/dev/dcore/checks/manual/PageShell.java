package dev.dcore.checks.manual;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Programs;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs a page's commands in one shell, as a reader would. Closing the shell stops every process
/// that the commands started.
final class PageShell implements AutoCloseable {
  /// The commands that run tests or benchmarks.
  private static final String NEVER_RUN = "check|test|soak|bench";

  /// `install` would write to the user's Maven repository. A [Clone] has its own repository.
  private static final String ONLY_IN_A_CLONE = "install";

  /// Prepares a process in the shell's directory.
  private interface Launcher {
    ProcessBuilder process(List<String> command) throws IOException;
  }

  private static final Pattern PROGRAM =
      Pattern.compile("(?m)\\b(curl|dig|^etcd|etcdctl|redis-cli) ");
  private static final Pattern PORT =
      Pattern.compile("(?:127\\.0\\.0\\.1:|--dns |--etcd |-p )(\\d+)");

  /// Matches the port of a server that the page assumes the reader has: an OTLP collector, or the
  /// target of a health check.
  private static final Pattern READERS_PORT =
      Pattern.compile("(?<=--otlp http://127\\.0\\.0\\.1:)\\d+|(?<=--port )\\d+(?= --check http)");

  private static final String PREAMBLE =
      """
      set -e
      trap 'echo "failed: $BASH_COMMAND" >&2' ERR
      finish() {
        set +e
        kill $(jobs -p) 2>/dev/null
        wait
        for first in .dcore/n1 */n1; do
          [[ ! -d $first ]] || ./dcore down --data-dir "${first%/n1}"
        done
      }
      trap finish EXIT
      """;

  /// Makes each command's output start on a new line, as it does on a terminal.
  private static final String END_LINES =
      """
      trap '[[ -z $(tail -c 1 "$transcript") ]] || echo >>"$transcript"' DEBUG
      """;

  private final Launcher launcher;
  private final String skipped;
  private final Path transcripts;
  private final Process shell;
  private final List<Process> endless = new ArrayList<>();

  /// Stands in for the reader's servers, and answers every request with 200.
  private final HttpServer readersServer;

  /// The test is skipped if a program that the page needs is missing.
  private PageShell(ManualPage page, Path directory, Launcher launcher, String skipped)
      throws IOException {
    for (Block block : page.blocks()) {
      if (block.kind() != Kind.JAVA && block.kind() != Kind.HOSTS) {
        PROGRAM.matcher(block.code()).results().forEach(name -> Programs.path(name.group(1)));
        requireFreePorts(block);
      }
    }
    this.launcher = launcher;
    this.skipped = skipped;
    transcripts = Files.createTempDirectory(directory, ".transcripts");
    readersServer =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    readersServer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, -1);
          }
        });
    readersServer.start();
    shell = start(transcripts.resolve("shell"), "bash");
    type(PREAMBLE);
  }

  /// Opens a shell in which `./dcore` runs the jars of the current build.
  static PageShell inEmptyDirectory(ManualPage page, Path directory) throws IOException {
    for (String entry : List.of("dcore", "examples")) {
      Files.createSymbolicLink(directory.resolve(entry), ManualPage.ROOT.resolve(entry));
    }
    Dcore dcore = new Dcore(directory, Map.of("no_proxy", "*"));
    return new PageShell(page, directory, dcore::process, NEVER_RUN + "|" + ONLY_IN_A_CLONE);
  }

  /// Opens a shell in which `./dcore` builds the clone.
  static PageShell in(Clone clone, ManualPage page) throws IOException {
    return new PageShell(page, clone.root(), clone::process, NEVER_RUN);
  }

  /// Whether the block has a command that runs in an empty directory.
  static boolean runs(Block block) {
    return block.kind() != Kind.JAVA
        && block.kind() != Kind.HOSTS
        && !commands(block, NEVER_RUN + "|" + ONLY_IN_A_CLONE).isBlank();
  }

  private static String commands(Block block, String skipped) {
    return block
        .code()
        .lines()
        .filter(line -> !line.matches("\\./dcore (" + skipped + ")\\b.*"))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /// Fails if one of the block's ports is in use, because the commands would talk to an unrelated
  /// server.
  private static void requireFreePorts(Block block) throws IOException {
    String own = READERS_PORT.matcher(block.code()).replaceAll("");
    for (MatchResult port : PORT.matcher(own).results().toList()) {
      try {
        new ServerSocket(Integer.parseInt(port.group(1)), 1, InetAddress.getLoopbackAddress())
            .close();
      } catch (BindException e) {
        throw new AssertionError(block.place() + " needs the port " + port.group(1), e);
      }
    }
  }

  /// @return the block's standard output
  /// @throws AssertionError if a command fails
  String run(Block block) throws Exception {
    String port = String.valueOf(readersServer.getAddress().getPort());
    String commands = READERS_PORT.matcher(commands(block, skipped)).replaceAll(port);
    Path output = Files.createFile(transcripts.resolve(block.line() + ".out"));
    if (block.kind() == Kind.ENDLESS || block.kind() == Kind.BACKGROUND) {
      return runEndless(block, commands, output);
    }
    Path script =
        Files.writeString(transcripts.resolve(block.line() + ".sh"), END_LINES + commands);
    Path done = transcripts.resolve(block.line() + ".done");
    type(
        """
        transcript='%s'
        source '%s' >>"$transcript" 2>'%s' </dev/null
        : >'%s'
        """
            .formatted(output, script, errors(output), done));
    await(block, shell, output, () -> Files.exists(done));
    return read(output);
  }

  private String runEndless(Block block, String command, Path output) throws Exception {
    Process process = start(output, "bash", "-c", "exec " + command);
    endless.add(process);
    await(
        block,
        process,
        output,
        () -> {
          String soFar = read(output);
          return block.shown().isPresent()
              ? block.shown().get().matches(soFar)
              : !(soFar + read(errors(output))).isEmpty();
        });
    String printed = read(output);
    if (block.kind() == Kind.ENDLESS) {
      assertTrue(interrupt(process), () -> block.place() + " does not end well on Ctrl-C");
    }
    return printed;
  }

  private static void await(Block block, Process process, Path output, Callable<Boolean> condition)
      throws Exception {
    long deadline = System.nanoTime() + BUILD_PATIENCE.toNanos();
    while (!condition.call()) {
      if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        String how = process.isAlive() ? " takes too long" : " ended with " + process.exitValue();
        throw new AssertionError(
            block.place() + how + ", and printed:\n" + read(output) + read(errors(output)));
      }
    }
  }

  private boolean interrupt(Process process) throws IOException, InterruptedException {
    start(transcripts.resolve("kill"), "bash", "-c", "kill -INT " + process.pid()).waitFor();
    return ends(process) && (process.exitValue() == 0 || process.exitValue() == 130);
  }

  private static boolean ends(Process process) throws InterruptedException {
    if (process.waitFor(PATIENCE)) {
      return true;
    }
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    return false;
  }

  private Process start(Path output, String... command) throws IOException {
    return launcher
        .process(List.of(command))
        .redirectOutput(output.toFile())
        .redirectError(errors(output).toFile())
        .start();
  }

  private static Path errors(Path output) {
    return Path.of(output + ".errors");
  }

  private void type(String text) throws IOException {
    shell.getOutputStream().write(text.getBytes(UTF_8));
    shell.getOutputStream().flush();
  }

  /// Decodes leniently, because a process may have written only part of a multi-byte character.
  private static String read(Path output) throws IOException {
    return new String(Files.readAllBytes(output), UTF_8);
  }

  @Override
  public void close() throws IOException {
    try {
      for (Process process : endless) {
        if (process.isAlive()) {
          interrupt(process);
        }
      }
      // A command that hangs would keep the shell from stopping the agents.
      shell.children().forEach(ProcessHandle::destroy);
      shell.getOutputStream().close();
      ends(shell);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      readersServer.stop(0);
    }
  }
}
