package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.guides.Subject;
import dev.dcore.kernel.testing.Soak;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The manual's patterns do what their readers expect, under random faults and a random operator.
/// `-Ddcore.guides.seeds=N` sets the number of seeds. A failure prints the options with which
/// [RandomOperatorIT] replays it.
@Tag("slow")
@Tag("soak")
class GuidesIT {
  private static final int SEEDS = Soak.size("dcore.guides.seeds", Subject.SEEDS_FOR_ALL, 300);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // For any number of seeds. Each has its own limit.
  void seedsPass() throws Exception {
    List<Long> failed = new ArrayList<>();
    try (Stage stage = new Stage()) {
      for (long seed = Soak.FRESH_SEED; seed < Soak.FRESH_SEED + SEEDS; seed++) {
        Layout layout = Layout.ofManual(seed % 2 == 0, Subject.of(seed));
        Complaint complaint = stage.withGuides(layout, seed).orElse(null);
        if (complaint != null) {
          failed.add(seed);
          IO.println("seed " + seed + ": " + complaint);
        }
      }
    }
    IO.println(SEEDS - failed.size() + " of " + SEEDS + " seeds pass");

    assertEquals(List.of(), failed);
  }
}
