package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.kernel.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// This build passes random plans. A failure is shrunk, and prints the options that replay it with
/// the members' events. `-Ddcore.operator.seeds=N` sets the number of plans.
@Tag("slow")
@Tag("soak")
class RandomOperatorIT {
  private static final int SEEDS = Soak.size("dcore.operator.seeds", 20, 500);

  @Test
  void plansPass() throws Exception {
    try (Stage stage = new Stage()) {
      String replayed = System.getProperty("dcore.operator.plan");
      long schedule = Long.getLong("dcore.operator.schedule", 1);

      assertEquals(
          Optional.empty(),
          replayed == null
              ? shrunkComplaint(stage)
              : stage.rehearse(Plan.parse(replayed), schedule, true));
    }
  }

  @Test
  void plansThatOnceFailedPass() throws Exception {
    Path file = ProjectRoot.find().resolve("checks/src/test/resources/operator/plans.txt");
    try (Stage stage = new Stage()) {
      for (String line : Files.readAllLines(file)) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] words = line.split(" ", 2);
          assertEquals(
              Optional.empty(),
              stage.rehearse(Plan.parse(words[1]), Long.parseLong(words[0]), false));
        }
      }
    }
  }

  private static Optional<Complaint> shrunkComplaint(Stage stage) throws Exception {
    Optional<Complaint> complaint = stage.firstComplaint(Soak.FRESH_SEED, SEEDS);
    IO.println(complaint.map(Complaint::toString).orElse(SEEDS + " plans pass"));
    return complaint.isEmpty() ? complaint : Optional.of(Shrinker.shrink(stage, complaint.get()));
  }
}
