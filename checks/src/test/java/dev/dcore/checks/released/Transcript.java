package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.cli.Dcore;
import dev.dcore.cli.Main;
import dev.dcore.cli.released.JsonFields;
import dev.dcore.kernel.released.Promises;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/// Runs commands and HTTP requests, and records the fields of their responses by command and route.
///
/// A call can list fields that appear only eventually, such as a measured round-trip time. It is
/// retried until it has the expected status and includes those fields. Only the final response is
/// recorded.
final class Transcript implements AutoCloseable {
  /// Accepts any exit code. Used for commands whose exit code depends on their findings.
  static final int ANY_EXIT = -1;

  private static final Duration POLL = Duration.ofMillis(200);

  private final Promises seen = new Promises();
  private final CommandLine commands = Main.commandLine();
  private final List<Runnable> endings = new ArrayList<>();
  private final Dcore dcore;

  Transcript(Dcore dcore) {
    this.dcore = dcore;
  }

  /// A command's output or an agent's response.
  record Answer(String text, Set<String> facts) {
    JsonObject json() throws IOException {
      return JsonObject.parse(text);
    }

    String field(String name) throws IOException {
      return String.valueOf(json().get(name));
    }

    /// Returns a field of the first element of a list.
    String first(String list, String name) throws IOException {
      return String.valueOf(json().list(list).getFirst().get(name));
    }
  }

  /// An endless output stream.
  interface Feed {
    /// Waits until the stream contains these facts, then records all facts seen so far.
    void await(String... wanted) throws Exception;
  }

  Path file(String name) {
    return dcore.workDirectory().resolve(name);
  }

  /// Returns the recorded fields. A command's fields are also listed under each of its aliases.
  Promises seen() {
    addAliases(commands.getCommandName(), commands);
    return seen;
  }

  private void addAliases(String typed, CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    if (!typed.equals(name) && seen.subjects().contains(name)) {
      seen.addAll(typed, seen.of(name));
    }
    command.getSubcommands().forEach((word, each) -> addAliases(typed + " " + word, each));
  }

  /// Runs a command with `--json`.
  ///
  /// @param line the arguments, separated by spaces
  Answer run(String line, String... wanted) throws Exception {
    return run(0, line, wanted);
  }

  Answer run(int exitCode, String line, String... wanted) throws Exception {
    return note(
        command(line),
        line,
        wanted,
        () -> {
          Dcore.Ended ended =
              line.contains(" --show ")
                  ? dcore.runWithInput(new byte[0], arguments(line))
                  : dcore.run(arguments(line));
          if (exitCode != ANY_EXIT && ended.exitCode() != exitCode) {
            throw new IOException(ended.toString());
          }
          return new Answer(ended.out(), JsonFields.of(ended.out()));
        });
  }

  /// Runs a command with `--json` and this standard input.
  void feed(String input, String line) throws IOException {
    String out = dcore.runWithInput(input.getBytes(UTF_8), arguments(line)).succeeded().out();
    seen.addAll(command(line), JsonFields.of(out));
  }

  /// Starts a command with `--json` in a subprocess, which [#close] kills.
  Feed start(String line) throws IOException {
    Dcore.Running running = dcore.start(arguments(line));
    endings.add(() -> running.process().destroyForcibly().onExit().join());
    return wanted ->
        note(command(line), line, wanted, () -> lines(Files.readString(running.out())));
  }

  /// The admin API of the agent with this data directory.
  Api api(String directory) {
    return new Api(file(directory));
  }

  /// Requests are written `METHOD TARGET`, or `METHOD TARGET BODY`.
  final class Api {
    private final Path home;

    private Api(Path home) {
      this.home = home;
    }

    AgentFacts facts() throws IOException {
      return AgentFacts.read(home).orElseThrow(() -> new IOException("no agent is in " + home));
    }

    Answer ask(String request, String... wanted) throws Exception {
      return ask(200, request, wanted);
    }

    Answer ask(int status, String request, String... wanted) throws Exception {
      String subject =
          status < 400 || request.contains("/health/") ? route(request) : "status " + status;
      return note(subject, request, wanted, () -> answer(send(request, token()), status));
    }

    /// Sends a request with the given token instead of the agent's own, and expects an error.
    void refuses(int status, String request, String token) throws Exception {
      note("status " + status, request, new String[0], () -> answer(send(request, token), status));
    }

    /// Opens a stream.
    Feed open(String request) throws IOException {
      HttpURLConnection connection = send(request, token());
      InputStream in = connection.getInputStream();
      endings.add(connection::disconnect);
      StringBuilder text = new StringBuilder();
      return wanted ->
          note(
              route(request),
              request,
              wanted,
              () -> {
                for (int count = in.available(); count > 0; count = in.available()) {
                  text.append(new String(in.readNBytes(count), UTF_8));
                }
                return lines(text.toString());
              });
    }

    private String token() throws IOException {
      return AdminClient.of(facts(), home).token();
    }

    private HttpURLConnection send(String request, String token) throws IOException {
      String[] words = request.split(" ", 3);
      URI target = URI.create("http://" + facts().admin() + words[1]);
      var connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout((int) PATIENCE.toMillis());
      connection.setRequestMethod(words[0]);
      connection.setRequestProperty("Authorization", "Bearer " + token);
      if (words.length == 3) {
        connection.setDoOutput(true);
        // One character is one byte, so that a body can be binary.
        connection.getOutputStream().write(words[2].getBytes(ISO_8859_1));
      }
      return connection;
    }
  }

  @Override
  public void close() {
    endings.forEach(Runnable::run);
  }

  private static Answer answer(HttpURLConnection connection, int expected) throws IOException {
    int status = connection.getResponseCode();
    try (InputStream in =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      String text = new String(in.readAllBytes(), UTF_8);
      if (status != expected) {
        throw new IOException(status + " " + text);
      }
      String type = connection.getContentType().replaceFirst(";.*", "");
      Set<String> facts = new TreeSet<>(Set.of("answers " + status + " with " + type));
      if (type.equals("application/json")) {
        facts.addAll(JsonFields.of(text));
      }
      return new Answer(text, facts);
    }
  }

  /// Parses the complete lines of a stream, ignoring a partial last line.
  private static Answer lines(String text) throws IOException {
    return new Answer(text, JsonFields.of(text.substring(0, text.lastIndexOf('\n') + 1)));
  }

  private Answer note(String subject, String call, String[] wanted, Callable<Answer> attempt)
      throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      String last;
      try {
        Answer answer = attempt.call();
        if (!answer.facts().isEmpty()
            && List.of(wanted).stream()
                .allMatch(each -> answer.facts().contains(each) || answer.text().contains(each))) {
          seen.addAll(subject, answer.facts());
          return answer;
        }
        last = answer.text();
      } catch (IOException e) {
        last = e.toString();
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError(call + " does not show " + List.of(wanted) + ": " + last);
      }
      Thread.sleep(POLL);
    }
  }

  /// Returns the command's qualified name, such as `dcore kv put`.
  private String command(String line) {
    CommandLine command = commands;
    for (String word : line.split(" ", -1)) {
      if (!command.getSubcommands().containsKey(word)) {
        break;
      }
      command = command.getSubcommands().get(word);
    }
    return command.getCommandSpec().qualifiedName();
  }

  private String[] arguments(String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add(command(line).split(" ", -1).length - 1, "--json");
    return words.toArray(String[]::new);
  }

  /// Returns the route as it is registered, without query parameters or a trailing path parameter.
  private static String route(String request) {
    return request
        .replaceFirst("(?s)^(\\w+ [^? ]+).*", "$1")
        .replaceFirst("(?<= /v1/services/| /dashboard/).+", "");
  }
}
