import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.Scanner;
import java.util.stream.Stream;

/// Runs [KafkaTest] once for each line of its input, all on the same loaded classes. A line is
/// `ACKS synced|unsynced KIND,KIND|ALL SEED`, and is answered by `LINE | VERDICT | HASH | FAULTS`.
class KafkaRuns {
  public static void main(String[] arguments) {
    for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
      String line = input.nextLine();
      String[] words = line.split(" ");
      String settings = words[1].equals("synced") ? KafkaTest.SYNC_EACH_MESSAGE : "";
      Trial trial = new Trial(Long.parseLong(words[3]), 0, faults(words[2]), _ -> {});
      Simulated.Outcome end =
          Simulated.attempt(trial, () -> KafkaTest.sendUnderFaults(words[0], settings));
      String verdict = end.why().isEmpty() ? "passes" : end.why();
      IO.println(String.join(" | ", line, verdict, end.traceHash(), end.faults().toString()));
      System.err.printf("%s: %d events in %.0f s%n", line, end.events(), end.nanos() / 1e9);
      if (!end.why().isEmpty()) {
        System.err.println(end.details() + "\n" + String.join("\n", end.lately()));
      }
    }
  }

  static FaultChoice faults(String names) {
    if (names.equals("ALL")) {
      return FaultChoice.DRAWN;
    }
    List<FaultKind> kinds = Stream.of(names.split(",")).map(FaultKind::valueOf).toList();
    return new FaultChoice(kinds, FaultChoice.Strength.HEAVY);
  }
}
