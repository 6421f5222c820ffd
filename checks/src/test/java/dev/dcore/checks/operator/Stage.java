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
import java.util.Optional;
import java.util.function.Consumer;

/// A JVM that rehearses plans on this build or on a mutant. It serves many plans, so that the JIT
/// compiler's work pays off.
final class Stage implements AutoCloseable {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String PASSED = "passed";
  private static final String GUIDES = "guides";

  private final Child child;

  Stage() throws IOException, TestbedFailed {
    this("this-build", CLASS_PATH, Soak.ON);
  }

  /// @param mutant a directory with classes that replace those of this build
  Stage(Path mutant) throws IOException, TestbedFailed {
    this("mutant", mutant + File.pathSeparator + CLASS_PATH, false);
  }

  /// Rehearses on the jars of a release, which must have the API that the plans use.
  Stage(Release release) throws IOException, TestbedFailed, URISyntaxException {
    this(
        "release",
        String.join(
            File.pathSeparator, release.lib() + "/*", source(Server.class), source(Child.class)),
        false);
  }

  private static String source(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  private Stage(String name, String classPath, boolean runsLong) throws IOException, TestbedFailed {
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmn200m", "-Xmx2g", "-Ddcore.races=off"));
    if (!runsLong) {
      command.add("-XX:TieredStopAtLevel=1"); // The optimizing compiler needs minutes to pay off.
    }
    command.addAll(
        List.of("-XX:FreqInlineSize=100", "-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=6"));
    command.addAll(List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true"));
    command.addAll(List.of("-cp", classPath, Server.class.getName()));
    child = Child.start(name, command, Path.of("target", "operator-" + name + ".log"), IO::println);
  }

  /// Lets the [Planner] operate a cluster for each of some consecutive seeds.
  Optional<Complaint> firstComplaint(long firstSeed, int count)
      throws TestbedFailed, InterruptedException {
    Optional<Complaint> complaint = Optional.empty();
    for (int i = 0; i < count && complaint.isEmpty(); i++) {
      complaint = ask(String.valueOf(firstSeed + i));
    }
    return complaint;
  }

  /// Lets the [Planner] operate a cluster that runs the manual's patterns, under random faults.
  Optional<Complaint> withGuides(Layout layout, long seed)
      throws TestbedFailed, InterruptedException {
    return ask(seed + " " + GUIDES + " " + layout);
  }

  /// @param verbose whether to print the steps and the members' events
  Optional<Complaint> rehearse(Plan plan, long schedule, boolean verbose)
      throws TestbedFailed, InterruptedException {
    return ask(schedule + " " + verbose + " " + plan);
  }

  private Optional<Complaint> ask(String request) throws TestbedFailed, InterruptedException {
    return Optional.of(child.ask(request, BUILD_PATIENCE))
        .filter(answer -> !answer.equals(PASSED))
        .map(Complaint::parse);
  }

  @Override
  public void close() {
    child.close();
  }

  /// The program of that JVM.
  static final class Server {
    private Server() {}

    public static void main(String[] arguments) {
      Child.serve(request -> rehearse(request.split(" ", 3)).map(Complaint::line).orElse(PASSED));
    }

    private static Optional<Complaint> rehearse(String[] words) {
      long seed = Long.parseLong(words[0]);
      if (words.length == 1) {
        return Rehearsal.run(Planner.layout(seed), seed, it -> Planner.operate(seed, it), null);
      } else if (words[1].equals(GUIDES)) {
        return Rehearsal.run(
            Layout.parse(words[2]), seed, it -> Planner.operateUnderFaults(seed, it), null);
      }
      Plan plan = Plan.parse(words[2]);
      List<String> diary = new ArrayList<>();
      Consumer<Rehearsal> replay = it -> it.replay(plan.steps());
      Optional<Complaint> complaint =
          Rehearsal.run(
              plan.layout(), seed, replay, Boolean.parseBoolean(words[1]) ? diary::add : null);
      diary.forEach(IO::println);
      return complaint;
    }
  }
}
