package dev.dcore.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `dcore agent` options from a file and from environment variables. The agent itself rejects
/// the name `a b`, so an error that quotes the name proves that the option arrived, and shows its
/// source.
@Tag("real-time")
class SettingsTest {
  private static final String REFUSED = ": a member's name must have ";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name = a b",
        "name=a b",
        "name: a b",
        "name a b",
        "--name=a b",
        "--name a b",
        "  NAME =   a b  ",
        "name = \"a b\"",
        "name = 'a b' # the first",
        "name = a b # the first",
        "name\t\"a b\"# the first",
        "\u2014name\u00A0= \u201Ca b\u201D",
      })
  void commonLineSyntaxesAreAccepted(String line) throws Exception {
    agent(file("# One\n\n" + line + "\ndata_dir = n1\n")).is(2, "line 3" + REFUSED);
  }

  @Test
  void aByteOrderMarkAndWindowsLineEndingsAreAccepted() throws Exception {
    String text = "# Löwe\r\nname = a b \r\ndata-dir = n1";
    agent(file(text)).is(2, "line 2" + REFUSED);
    agent(file('\uFEFF' + text)).is(2, "line 2" + REFUSED);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nmae = n1           | unknown option '--nmae', did you mean --name?",
        "expect-nodes = many | \"many\" is not a whole number",
        "log-level = notible | did you mean notable?",
        "quiet = perhaps     | --quiet must be true or false, not 'perhaps'",
        "insecure =          | --insecure must be true or false, not 'nothing'",
        "data-dir =          | the path is empty: name a file or directory",
        "tag = zone          | KEY=VALUE",
        "name = n2           | --name is already set in line 1",
        "config = more.conf  | --config cannot be set in a file",
        "help                | --help cannot be set in a file",
        "[agent]             | write NAME = VALUE, not '[agent]'",
        "join = \"a:1\", b:1 | one pair of quotes",
        "join: [\"a:1\"]     | without brackets and quotes",
        "join = [a:1, b:1]   | without brackets and quotes",
        "bind = \"a:1        | one pair of quotes",
        "bind = localhost    | \"localhost\" is not HOST:PORT",
      })
  void anErrorNamesItsLine(String line, String said) throws Exception {
    boolean another = line.startsWith("data-dir");
    Path file = file("name = n1\n" + line + (another ? "" : "\ndata-dir = n1"));
    Dcore.Ended ended = agent(file);
    ended.is(2, file + ", line 2: ");
    ended.is(2, said);
  }

  @Test
  void aFileThatIsNotUtf8TextIsRefused() throws Exception {
    for (Charset charset : List.of(ISO_8859_1, UTF_16LE, UTF_16BE)) {
      agent(file("data-dir = Löwe", charset)).is(2, "n1.conf: line 1 is not UTF-8 text");
    }
    agent(file("name = n1\1\2")).is(2, "is not a text file");
  }

  @Test
  void anUnusableOptionsFileIsRefused() throws Exception {
    agent(directory.resolve("nope")).is(2, "does not exist");
    agent(directory).is(2, "is not a regular file");
    agent(file("#".repeat(OptionsFile.BYTES_MAX + 1))).is(2, "is larger than 64 KiB");
  }

  @Test
  void argumentsOverrideVariablesWhichOverrideTheFile() throws Exception {
    Path file = file("name = in file\ndata-dir = n1\n");
    Map<String, String> variables = Map.of("DCORE_NAME", "in variable", "DCORE_PORT", "tcp://");
    agent(file).is(2, "line 1" + REFUSED);
    agent(Map.of("DCORE_NAME", " "), "--config=" + file).is(2, "line 1" + REFUSED);
    agent(variables, "--config=" + file).is(2, "dcore: DCORE_NAME" + REFUSED);
    Dcore.Ended typed = agent(variables, "--config=" + file, "--name", "typed name");
    typed.is(2, "dcore" + REFUSED);
    typed.is(2, "\"typed name\"");
  }

  @Test
  void variablesAlone() throws Exception {
    Path file = file("name = a b\ndata-dir = n1\n");
    agent(Map.of("DCORE_CONFIG", file.toString())).is(2, "line 1" + REFUSED);
    agent(Map.of("DCORE_EXPECT_NODES", "many")).is(2, "DCORE_EXPECT_NODES: ");
    agent(Map.of("DCORE_HELP", "true")).is(2, "Missing required");
  }

  @Test
  void commandLineErrorsAreReportedFirst() throws Exception {
    Path file = file("nmae = n1");
    agent(Map.of(), "--config=" + file, "--nam", "x").is(2, "'--nam', did you mean --name?");
    assertEquals(0, agent(Map.of(), "--config=" + file, "--help").exitCode());
  }

  /// Other commands have options with the same names, but must ignore the variables.
  @Test
  void variablesAreForAgentsAlone() {
    Map<String, String> variables = Map.of("DCORE_DATA_DIR", "elsewhere", "DCORE_JSON", "perhaps");
    String home = directory.toString();
    assertEquals(
        CommandLineTest.run("status", "--data-dir", home),
        CommandLineTest.run(variables, "status", "--data-dir", home));
  }

  @Seeds(200)
  void whatIsWrittenIsRead(Run run) throws IOException, CommandFailed {
    Choice draw = run.choices().choice("line");
    StringBuilder text = new StringBuilder();
    List<OptionsFile.Line> written = new ArrayList<>();
    int count = draw.below(20);
    for (int number = 1; number <= count; number++) {
      if (draw.chance(0.2)) {
        text.append(oneOf(draw, "", "  ", "# name = n1", "\t#"));
      } else {
        String value =
            oneOf(draw, "n1", "a:1,b:2", "a b", "k=v#1", "", " x", "# x", "it's", "Löwe");
        String quote = oneOf(draw, "\"", value.matches("|[ #'].*|.*'.*") ? "\"" : "");
        text.append(oneOf(draw, "", "--", " "))
            .append(oneOf(draw, "data-dir", "data_dir", "DATA_DIR", "Data-Dir"))
            .append(oneOf(draw, "=", ":", " = ", ": ", " ", "\t"))
            .append(quote + value + quote)
            .append(oneOf(draw, "", " ", " # why"));
        written.add(new OptionsFile.Line(number, "--data-dir", value));
      }
      text.append(oneOf(draw, "\n", "\r\n"));
    }
    Path file = Files.createTempFile(directory, "options", ".conf");
    Files.writeString(file, oneOf(draw, "", "\uFEFF") + text);
    assertEquals(written, OptionsFile.read(file), text::toString);
  }

  private static String oneOf(Choice draw, String... texts) {
    return texts[draw.below(texts.length)];
  }

  private Path file(String text) throws IOException {
    return file(text, UTF_8);
  }

  private Path file(String text, Charset charset) throws IOException {
    return Files.write(directory.resolve("n1.conf"), text.getBytes(charset));
  }

  private static Dcore.Ended agent(Path file) {
    return agent(Map.of(), "--config", file.toString());
  }

  private static Dcore.Ended agent(Map<String, String> variables, String... typed) {
    return CommandLineTest.run(
        variables, Stream.concat(Stream.of("agent"), Stream.of(typed)).toArray(String[]::new));
  }
}
