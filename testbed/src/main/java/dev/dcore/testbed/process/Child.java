package dev.dcore.testbed.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A child process that is killed when this JVM exits. If its main method calls [#serve], [#ask]
/// sends it a one-line request and returns its one-line answer. [#run] runs a command to
/// completion.
///
/// Only one thread at a time may call [#ask]. The other methods are thread-safe.
public final class Child implements AutoCloseable {
  /// The prefix that distinguishes an answer from whatever libraries print.
  private static final String ANSWER = "> ";

  private static final String ERROR = "error: ";

  /// The capacity of the answer queue. It limits how many unread answers, such as those that arrive
  /// after a timeout, can accumulate.
  private static final int ANSWERS_MAX = 16;

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(10);
  private static final int EXCERPT_CHARS_MAX = 300;

  /// Environment variables that add JVM flags. They are removed from the child's environment, so
  /// that benchmarks run with the same flags as a release.
  private static final List<String> JVM_OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");

  private final String name;
  private final Process process;
  private final Path log;
  private final Consumer<String> onLine;
  private final BlockingQueue<String> answers = new ArrayBlockingQueue<>(ANSWERS_MAX);
  private final OnExit onExit = new OnExit(this::kill);

  private Child(String name, Process process, Path log, Consumer<String> onLine) {
    this.name = name;
    this.process = process;
    this.log = log;
    this.onLine = onLine;
  }

  /// Returns the path of a program of this JDK, such as `java`.
  public static String ofJdk(String program) {
    return Path.of(System.getProperty("java.home"), "bin", program).toString();
  }

  /// Starts a child process.
  ///
  /// @param name the name of the process in error messages
  /// @param log the file to which the process's output is appended
  public static Child start(String name, List<String> command, Path log) throws TestbedFailed {
    return start(name, command, log, _ -> {});
  }

  /// Starts a child process, and passes its output to a listener as well as to the log.
  ///
  /// @param onLine receives each line of output, except for the answers to requests
  public static Child start(String name, List<String> command, Path log, Consumer<String> onLine)
      throws TestbedFailed {
    try {
      Files.createDirectories(log.toAbsolutePath().getParent());
      Process process = builder(command).redirectErrorStream(true).start();
      Child child = new Child(name, process, log, onLine);
      // Read on a platform thread. A virtual thread would pin its carrier while blocked on the
      // pipe. The JDK adds spare carriers to compensate, but they exit after 30 idle seconds, so a
      // few readers could then starve all other virtual threads.
      Thread.ofPlatform().daemon().name("read-" + name).start(child::read);
      return child;
    } catch (IOException e) {
      throw new TestbedFailed(name + " cannot be started: " + e.getMessage(), e);
    }
  }

  /// The result of a finished command.
  ///
  /// @param seconds its elapsed time
  public record Ended(int code, String out, String errors, double seconds) {}

  public static Ended run(Duration limit, List<String> command) throws TestbedFailed {
    return run(limit, command, 0, "");
  }

  /// Runs a command to completion.
  ///
  /// @param allowedCode an exit code to accept in addition to 0
  /// @param input the command's standard input, which must fit in a pipe's buffer
  /// @throws TestbedFailed if the command times out or fails. If it fails, the message quotes the
  ///   last line of its standard error
  public static Ended run(Duration limit, List<String> command, int allowedCode, String input)
      throws TestbedFailed {
    String commandLine = String.join(" ", command).replaceFirst("^\\S*/", "");
    String what = commandLine.substring(0, Math.min(commandLine.length(), EXCERPT_CHARS_MAX));
    try {
      Path out = Files.createTempFile("dcore-bench", ".out");
      Path errors = Files.createTempFile("dcore-bench", ".err");
      try {
        ProcessBuilder builder =
            builder(command).redirectOutput(out.toFile()).redirectError(errors.toFile());
        long began = System.nanoTime();
        Process process = builder.start();
        try (Writer in = process.outputWriter(StandardCharsets.UTF_8)) {
          in.write(input);
        }
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
          process.destroyForcibly().waitFor();
          throw new TestbedFailed(what + " did not end within " + limit.toSeconds() + " s");
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        int code = process.exitValue();
        if (code != 0 && code != allowedCode) {
          throw new TestbedFailed(what + " failed: " + lastLine(errors, code));
        }
        String errorText = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8);
        return new Ended(code, Files.readString(out), errorText, seconds);
      } finally {
        Files.delete(out);
        Files.delete(errors);
      }
    } catch (IOException e) {
      throw new TestbedFailed(what + " cannot be run: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TestbedFailed("interrupted during " + what, e);
    }
  }

  private static String lastLine(Path log, int exitCode) throws IOException {
    return Files.readString(log)
        .lines()
        .filter(line -> !line.isBlank())
        .reduce((_, last) -> last)
        .map(line -> line.replaceFirst("^dcore: ", ""))
        .orElse("no error output, exit code " + exitCode);
  }

  private static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("DCORE_") || JVM_OPTION_VARIABLES.contains(name));
    builder.environment().put("DCORE_NO_BUILD", "1");
    return builder;
  }

  /// Handles requests in the child process.
  @FunctionalInterface
  public interface RequestHandler {
    /// Handles one request.
    ///
    /// @return one line, which begins with `error: ` if the request failed
    String answer(String line) throws IOException, InterruptedException;
  }

  /// Runs in the child process. Answers each line of standard input, and then halts the JVM,
  /// because a library may have started threads that are not daemons.
  public static void serve(RequestHandler handler) {
    int code = 0;
    // Saved now, because a library may replace System.out.
    PrintStream out = System.out;
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out.println(ANSWER + answerOrError(handler, line));
        out.flush();
      }
    } catch (IOException e) {
      System.err.println(e);
      code = 1;
    }
    Runtime.getRuntime().halt(code);
  }

  private static String answerOrError(RequestHandler handler, String line) {
    try {
      return handler.answer(line);
    } catch (IOException | InterruptedException | RuntimeException e) {
      return ERROR + e;
    }
  }

  /// Sends a request to the process, and returns its answer.
  ///
  /// @throws TestbedFailed if the process exits, times out or answers with an error
  public String ask(String line, Duration limit) throws TestbedFailed, InterruptedException {
    try {
      answers.clear();
      Writer in = process.outputWriter(StandardCharsets.UTF_8);
      in.write(line + "\n");
      in.flush();
    } catch (IOException e) {
      throw new TestbedFailed(name + " has ended: " + outputTail(), e);
    }
    String answer = answers.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
    if (answer == null) {
      String timedOut = " did not answer \"" + line + "\" in " + limit.toSeconds() + " s: ";
      throw new TestbedFailed(name + timedOut + outputTail());
    }
    if (answer.startsWith(ERROR)) {
      throw new TestbedFailed(name + ": " + answer.substring(ERROR.length()));
    }
    return answer;
  }

  public long pid() {
    return process.pid();
  }

  /// Sends a signal to the process.
  ///
  /// @param signal the signal's name without `SIG`
  public void signal(String signal) throws TestbedFailed {
    run(EXIT_TIMEOUT, List.of("sh", "-c", "kill -" + signal + " " + pid()));
  }

  public void whenEnded(Runnable work) {
    var _ = process.onExit().thenRun(work);
  }

  /// Checks that the process is still running.
  ///
  /// @throws TestbedFailed if the process has exited
  public void requireRunning() throws TestbedFailed {
    if (!process.isAlive()) {
      throw new TestbedFailed(name + " has ended: " + outputTail());
    }
  }

  /// A condition that is polled until it returns a value.
  @FunctionalInterface
  public interface Question<T> {
    /// Returns the value, or empty if there is none yet.
    ///
    /// @throws TestbedFailed if this attempt failed. Polling continues, as for an empty result
    Optional<T> ask() throws TestbedFailed, InterruptedException;
  }

  /// Polls until the question returns a value.
  ///
  /// @param what a description of the awaited event, for the error message
  /// @param running processes that must stay alive. The wait fails if one of them exits
  public static <T> T await(
      String what, Duration limit, Collection<Child> running, Question<T> question)
      throws TestbedFailed, InterruptedException {
    long began = System.nanoTime();
    String last = "";
    while (System.nanoTime() - began < limit.toNanos()) {
      for (Child each : running) {
        each.requireRunning();
      }
      try {
        Optional<T> answer = question.ask();
        if (answer.isPresent()) {
          return answer.get();
        }
      } catch (TestbedFailed e) {
        last = ": " + e.sentence();
      }
      Thread.sleep(POLL);
    }
    throw new TestbedFailed(what + " did not happen in " + limit.toSeconds() + " s" + last);
  }

  /// Kills the process and waits for it to exit.
  @Override
  public void close() {
    onExit.close();
  }

  private void kill() {
    try {
      var _ = process.destroyForcibly().waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private String outputTail() {
    try {
      String output = Files.readString(log).strip();
      return output.substring(Math.max(0, output.length() - EXCERPT_CHARS_MAX));
    } catch (IOException e) {
      return "no output";
    }
  }

  private void read() {
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        Writer file =
            Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        if (line.startsWith(ANSWER)) {
          var _ = answers.offer(line.substring(ANSWER.length()));
        } else {
          file.write(line + "\n");
          file.flush();
          onLine.accept(line);
        }
      }
    } catch (IOException _) {
      // The process has exited.
    }
    var _ = answers.offer(ERROR + "the process has ended: " + outputTail());
  }
}
