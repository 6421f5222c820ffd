package dev.dcore.checks.operator;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;

import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A JVM that rehearses plans on one release. It serves many plans, so that the JIT compiler's work
/// pays off.
final class Stage implements AutoCloseable {
  static final String THIS_BUILD = "this-build";

  private final Child child;

  /// @param version a release, or [#THIS_BUILD]
  Stage(String version) throws IOException, TestbedFailed, URISyntaxException {
    this(version, classPathOf(version));
  }

  private Stage(String version, String classPath) throws IOException, TestbedFailed {
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmn200m", "-Xmx2g", "-Ddcore.races=off"));
    if (!Soak.ON || !version.equals(THIS_BUILD)) {
      command.add("-XX:TieredStopAtLevel=1"); // The optimizing compiler needs minutes to pay off.
    }
    command.addAll(
        List.of("-XX:FreqInlineSize=100", "-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=6"));
    command.addAll(List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true"));
    command.addAll(List.of("-cp", classPath, Server.class.getName()));
    child =
        Child.start(
            version, command, Path.of("target", "operator-" + version + ".log"), IO::println);
  }

  /// Returns a stage for this build, with some of its classes replaced by those in a directory.
  static Stage ofMutant(Path classes) throws IOException, TestbedFailed, URISyntaxException {
    return new Stage("mutant", classes + File.pathSeparator + classPathOf(THIS_BUILD));
  }

  /// @param verbose whether to print the steps and the members' events
  List<Complaint> rehearse(Plan plan, long schedule, boolean verbose)
      throws TestbedFailed, InterruptedException {
    String answer = child.ask(schedule + " " + verbose + " " + plan, BUILD_PATIENCE);
    return Stream.of(answer.split("\t")).skip(1).map(Complaint::parse).toList();
  }

  @Override
  public void close() {
    child.close();
  }

  private static String classPathOf(String version)
      throws IOException, TestbedFailed, URISyntaxException {
    return version.equals(THIS_BUILD)
        ? System.getProperty("java.class.path")
        : String.join(
            File.pathSeparator,
            Release.of(version).root().resolve("cli/target/lib/*").toString(),
            locationOf(Stage.class),
            locationOf(Child.class));
  }

  private static String locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  /// The program of that JVM.
  static final class Server {
    private Server() {}

    public static void main(String[] arguments) {
      Child.serve(Server::answer);
    }

    private static String answer(String request) {
      String[] words = request.split(" ", 3);
      List<String> diary = new ArrayList<>();
      List<Complaint> complaints =
          Rehearsal.run(
              Plan.parse(words[2]),
              Long.parseLong(words[0]),
              Boolean.parseBoolean(words[1]) ? diary::add : null);
      diary.forEach(IO::println);
      return "done"
          + complaints.stream().map(each -> "\t" + each.line()).collect(Collectors.joining());
    }
  }
}
