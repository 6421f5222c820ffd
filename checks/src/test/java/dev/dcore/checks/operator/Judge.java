package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Machine.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides whether a release fails a plan. A complaint counts if it breaks a promise, or if an
/// earlier release survives the same steps.
final class Judge implements AutoCloseable {
  /// A release can survive a race by luck, so it counts as surviving only under all of this many
  /// schedules. The judged release gets no second chance.
  private static final int SCHEDULES = 5;

  /// A plan that ends with a complaint that counts.
  ///
  /// @param reason why the complaint counts
  record Failure(Plan plan, long schedule, Complaint complaint, String reason) {
    @Override
    public String toString() {
      return "%s: %s (%s)%n  -Ddcore.operator.schedule=%d -Ddcore.operator.plan='%s'"
          .formatted(complaint.kind(), complaint.text(), reason, schedule, plan);
    }
  }

  private final String judged;
  private final List<String> earlier;
  private final Map<String, Stage> stages = new TreeMap<>();
  private int excused;

  Judge(String judged, List<String> earlier) {
    this.judged = judged;
    this.earlier = earlier;
  }

  Optional<Failure> failure(Plan plan, long schedule, boolean verbose) throws Exception {
    for (Complaint complaint : stage(judged).rehearse(plan, schedule, verbose)) {
      Plan done = plan.first(complaint.steps());
      if (complaint.certain()) {
        return Optional.of(new Failure(done, schedule, complaint, "against a promise"));
      }
      for (String version : earlier) {
        if (isComparable(version, done, complaint.kind())
            && survives(version, done, schedule, complaint.kind())) {
          return Optional.of(new Failure(done, schedule, complaint, version + " survives this"));
        }
      }
      excused++;
    }
    return Optional.empty();
  }

  /// Returns how many complaints did not count, because no earlier release does better.
  int excused() {
    return excused;
  }

  @Override
  public void close() {
    stages.values().forEach(Stage::close);
  }

  /// Release 0.5 would give votes to members that must not have any, which is another cluster.
  /// Release 0.6 needs no take-over only because it guesses that unmarked disks last.
  private static boolean isComparable(String version, Plan plan, Complaint.Kind kind) {
    return switch (version) {
      case "0.5" -> !plan.adds(Kind.TEMPORARY) && !plan.adds(Kind.WITHOUT_REPLICA);
      case "0.6" -> kind != Complaint.Kind.NEEDS_TAKE_OVER;
      default -> true;
    };
  }

  private boolean survives(String version, Plan plan, long schedule, Complaint.Kind kind)
      throws Exception {
    for (int i = 0; i < SCHEDULES; i++) {
      if (stage(version).rehearse(plan, schedule + i, false).stream()
          .anyMatch(each -> each.kind().endsRun() || each.kind() == kind)) {
        return false;
      }
    }
    return true;
  }

  private Stage stage(String version) throws Exception {
    Stage stage = stages.get(version);
    if (stage == null) {
      stage = new Stage(version);
      stages.put(version, stage);
    }
    return stage;
  }
}
