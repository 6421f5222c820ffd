package dev.dcore.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// A failover scenario for three instances of [JournaledJobs]. It partitions the instance that is
/// in the middle of a run, and later kills the leader during another run.
final class Failover {
  interface Instance {
    /// See [JournaledJobs#command].
    String ask(String command) throws Exception;

    /// Returns once the instance can no longer write.
    void kill() throws Exception;
  }

  private record Line(String event, String instance, long token) {
    boolean is(String wanted) {
      return event.equals(wanted);
    }

    boolean isTick() {
      return event.startsWith("tick@");
    }
  }

  private final Path directory;
  private final Map<String, Instance> instances = new LinkedHashMap<>();

  Failover(Path directory, List<? extends Instance> three) throws Exception {
    this.directory = directory;
    for (Instance each : three) {
      instances.put(each.ask("name"), each);
    }
    assertThat(instances).hasSize(3);
  }

  void run() throws Exception {
    Line cutOff = holdARun();
    askAll("partition " + cutOff.instance());
    confirmHit("cut-off", cutOff);
    awaitSuccessor(cutOff);
    await(0, new Line("interrupted", cutOff.instance(), cutOff.token())::equals);
    askAll("heal");

    Line killed = holdARun();
    confirmHit("killed", killed);
    instances.remove(killed.instance()).kill();
    awaitSuccessor(killed);

    List<Line> journal = journal();
    checkFencedOrder(journal.stream().filter(line -> !line.isTick()).toList());
    assertThat(journal.stream().filter(Line::isTick).map(Line::event)).doesNotHaveDuplicates();
  }

  private void askAll(String command) throws Exception {
    for (Instance each : instances.values()) {
      assertThat(each.ask(command)).isEqualTo("done");
    }
  }

  private Line holdARun() throws Exception {
    for (Instance each : instances.values()) {
      Apps.await("readiness", () -> each.ask("ready").equals("true"));
    }
    await(journal().size(), Line::isTick);
    int from = journal().size();
    Files.createFile(directory.resolve(JournaledJobs.HOLD));
    return await(from, line -> line.is("holding"));
  }

  /// Records a fault and checks that its victim is still blocked in the `held` run.
  private void confirmHit(String fault, Line held) throws IOException {
    JournaledJobs.append(directory, fault + " " + held.instance() + " " + held.token());
    List<Line> runs = journal().stream().filter(line -> !line.isTick()).toList();
    assertThat(runs.get(runs.indexOf(held) + 1))
        .as("the fault hits the instance that runs the method")
        .isEqualTo(new Line(fault, held.instance(), held.token()));
  }

  /// Waits until both scheduled methods have run on other instances.
  private void awaitSuccessor(Line victim) throws Exception {
    int from = journal().indexOf(victim);
    Line next = await(from, line -> line.is("end") && !line.instance().equals(victim.instance()));
    assertThat(next.token()).isGreaterThan(victim.token());
    await(journal().size(), line -> line.isTick() && !line.instance().equals(victim.instance()));
  }

  /// Replays the journal as a fenced resource would see it. Each token must belong to one instance.
  /// Runs with the same token must not overlap, and no run may begin with a stale token. An
  /// instance whose token is stale may only report that it was interrupted.
  private static void checkFencedOrder(List<Line> journal) {
    Map<Long, String> holders = new HashMap<>();
    long highest = 0;
    boolean running = false;
    for (Line line : journal) {
      assertThat(holders.computeIfAbsent(line.token(), _ -> line.instance()))
          .isEqualTo(line.instance());
      if (line.token() < highest) {
        assertThat(line.event()).as("with a stale token: %s", line).isEqualTo("interrupted");
      } else if (line.is("begin")) {
        assertThat(running && line.token() == highest).as("overlaps: %s", line).isFalse();
        highest = line.token();
        running = true;
      } else if (line.is("end") || line.is("interrupted")) {
        running = false;
      }
    }
    assertThat(holders).hasSizeGreaterThanOrEqualTo(3);
  }

  private Line await(int from, Predicate<Line> wanted) throws Exception {
    try {
      Apps.await("a line", () -> journal().stream().skip(from).anyMatch(wanted));
    } catch (Exception e) {
      throw new AssertionError("after line " + from + " of " + journal(), e);
    }
    return journal().stream().skip(from).filter(wanted).findFirst().orElseThrow();
  }

  private List<Line> journal() throws IOException {
    Path file = directory.resolve(JournaledJobs.JOURNAL);
    String text = Files.exists(file) ? Files.readString(file) : "";
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> line.split(" ", -1))
        .map(words -> new Line(words[0], words[1], Long.parseLong(words[2])))
        .toList();
  }
}
