package dev.dcore.sim.picture;

import dev.dcore.sim.check.Step;
import dev.dcore.sim.picture.Moment.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Lays out a run of the model checker, which has steps instead of times. A message becomes an
/// arrow from the step that sent it to the step that delivered it; the others are still in flight,
/// and are not drawn.
final class StepMoments {
  /// The page takes a second for a step.
  static final long STEP_NANOS = 1_000_000_000;

  /// The page writes the text of this protocol below the lanes.
  private static final String WRITTEN = "Output";

  private static final String STEPS = "Steps";
  private static final String MESSAGES = "Messages";

  private final List<Moment> moments = new ArrayList<>();
  private final List<Moment> inFlight = new ArrayList<>();
  private final Map<Integer, Moment> down = new TreeMap<>();
  private long now;

  private StepMoments() {}

  /// In the order of their beginnings.
  static List<Moment> of(List<Step> run, String violation) {
    StepMoments all = new StepMoments();
    run.forEach(all::add);
    all.down.values().forEach(each -> all.moments.add(each.until(all.now + STEP_NANOS)));
    all.moments.add(all.moment(Kind.BROKEN, Moment.NO_NODE, Moment.NO_NODE, "", violation));
    all.moments.sort(Comparator.comparingLong(Moment::fromNanos));
    return all.moments;
  }

  private void add(Step step) {
    now += STEP_NANOS;
    int node = step.node() - 1;
    String protocol = WRITTEN;
    switch (step.kind()) {
      case DELIVERY, DUPLICATE, LOSS -> {
        arrive(step);
        protocol = STEPS; // its arrow has a label
      }
      case START -> protocol = STEPS;
      case CRASH -> down.put(node, moment(Kind.DOWN, node, Moment.NO_NODE, "", "is down"));
      case RESTART -> {
        Moment crashed = down.remove(node);
        if (crashed != null) {
          moments.add(crashed.until(now));
        }
      }
      case TIMER, SAVE, QUESTION, SUSPICION, REVIVAL, PAUSE -> {}
    }
    String cause = step.cause().replaceFirst("^n" + step.node() + "('s)? ", "");
    moments.add(moment(Kind.NOTABLE, node, Moment.NO_NODE, protocol, cause));
    for (String note : step.notes()) {
      moments.add(moment(Kind.NOTABLE, node, Moment.NO_NODE, WRITTEN, note));
    }
    for (Step.Sent sent : step.sent()) {
      inFlight.add(moment(Kind.MESSAGE, node, sent.to() - 1, MESSAGES, sent.message()));
    }
  }

  /// Of equal messages, the oldest arrives.
  private void arrive(Step step) {
    for (int i = 0; i < inFlight.size(); i++) {
      Moment sent = inFlight.get(i);
      if (sent.node() == step.peer() - 1
          && sent.peer() == step.node() - 1
          && sent.text().equals(step.what())) {
        moments.add(step.kind() == Step.Kind.LOSS ? sent.lost() : sent.until(now));
        if (step.kind() != Step.Kind.DUPLICATE) {
          inFlight.remove(i);
        }
        return;
      }
    }
  }

  private Moment moment(Kind kind, int node, int peer, String protocol, String text) {
    return new Moment(kind, node, peer, now, now, protocol, text);
  }
}
