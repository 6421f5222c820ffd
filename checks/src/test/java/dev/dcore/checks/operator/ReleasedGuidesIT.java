package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.guides.Subject;
import dev.dcore.checks.operator.Step.Verb;
import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The plans and models of [GuidesIT] find the unsafe defaults of 0.7.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Needs("git")
class ReleasedGuidesIT {
  private static final int SEEDS_MAX = 300;

  private static final Map<Subject, String> EXPECTED =
      Map.of(
          Subject.LOCK, "the acknowledged increment .* is lost.*",
          Subject.TOPIC, ".*the acknowledged message .* is lost.*",
          Subject.SETTING, ".* uses the default instead of the stored value",
          Subject.CRDT, ".* reads a stored cart as absent");

  /// Voters of 0.7 change by themselves, so these steps could lose data for another reason.
  private static final Set<Verb> RISKY =
      Set.of(Verb.DELETE, Verb.DESTROY, Verb.TAKE_OVER, Verb.RESTORE);

  @Test
  void theUnsafeDefaultsAreFound() throws Exception {
    Map<Subject, String> unfound = new TreeMap<>(EXPECTED);
    try (Stage stage = new Stage(Release.of("0.7"))) {
      for (long seed = 1; seed <= SEEDS_MAX && !unfound.isEmpty(); seed++) {
        // A run ends at its first complaint, so a guide is left out once it has failed.
        Layout layout = Layout.ofManual(false, List.copyOf(unfound.keySet()));
        Complaint complaint = stage.withGuides(layout, seed).orElse(null);
        IO.println("seed " + seed + ": " + (complaint == null ? "passes" : complaint));
        if (complaint != null && isPlain(complaint.plan())) {
          unfound
              .entrySet()
              .removeIf(it -> complaint.text().matches(it.getKey() + ": " + it.getValue()));
        }
      }
    }

    assertEquals(Map.of(), unfound);
  }

  /// A member of 0.7 that names only seeds has a store of its own, which is yet another fault.
  private static boolean isPlain(Plan plan) {
    return plan.steps().stream()
        .noneMatch(
            step ->
                RISKY.contains(step.verb())
                    || (step.verb() == Verb.ADD && step.machine().seedsOnly()));
  }
}
