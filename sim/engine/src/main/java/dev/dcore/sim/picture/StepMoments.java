package dev.dcore.sim.picture;

import dev.dcore.sim.check.Step;
import dev.dcore.sim.picture.Moment.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Converts a run of the model checker, which has steps instead of times, to timeline entries for
/// [RunPage]. A message becomes an arrow from the step that sent it to the step that delivered it.
/// Messages that are still in flight at the end are not drawn.
final class StepMoments {
  /// Each step occupies one second of the page's time axis.
  static final long STEP_NANOS = 1_000_000_000;

  /// The page groups timeline entries by protocol name. Entries in this special group are printed
  /// as text below the timeline.
  private static final String OUTPUT = "Output";

  private static final String STEPS = "Steps";
  private static final String MESSAGES = "Messages";

  /// Matches routine notes: that a node sent a message to itself, or made a random choice. These
  /// are not printed below the timeline, where they would crowd out more useful notes.
  private static final Pattern ROUTINE = Pattern.compile("tells itself |draws ");

  private final List<Moment> moments = new ArrayList<>();
  private final Map<Integer, Moment> down = new TreeMap<>();
  private long now;

  private StepMoments() {}

  /// Converts a run to timeline entries, sorted by start time.
  static List<Moment> of(List<Step> run, String violation) {
    StepMoments converter = new StepMoments();
    run.forEach(converter::add);
    converter
        .down
        .values()
        .forEach(each -> converter.moments.add(each.until(converter.now + STEP_NANOS)));
    converter.moments.add(converter.moment(Kind.BROKEN, Moment.NO_NODE, "", violation));
    converter.moments.sort(Comparator.comparingLong(Moment::fromNanos));
    return converter.moments;
  }

  private void add(Step step) {
    now += STEP_NANOS;
    int node = step.node() - 1;
    String protocol = STEPS;
    switch (step.kind()) {
      case DELIVERY, DUPLICATE, LOSS -> moments.add(arrow(step));
      case TIMER, QUESTION, SUSPICION, REVIVAL, PAUSE -> protocol = OUTPUT;
      case CRASH -> down.put(node, moment(Kind.DOWN, node, "", "is down"));
      case RESTART -> {
        Moment crashed = down.remove(node);
        if (crashed != null) {
          moments.add(crashed.until(now));
        }
      }
      case START, SAVE -> {}
    }
    String cause = step.cause().replaceFirst("^n" + step.node() + "('s)? ", "");
    moments.add(moment(Kind.NOTABLE, node, protocol, cause));
    for (String note : step.notes()) {
      moments.add(
          moment(Kind.NOTABLE, node, ROUTINE.matcher(note).lookingAt() ? STEPS : OUTPUT, note));
    }
  }

  /// Returns the arrow for the message that this step delivers or loses.
  private Moment arrow(Step step) {
    long sent = (step.sentIn() + 1) * STEP_NANOS;
    Moment arrow =
        new Moment(
            Kind.MESSAGE, step.peer() - 1, step.node() - 1, sent, now, MESSAGES, step.what());
    return step.kind() == Step.Kind.LOSS ? arrow.lost() : arrow;
  }

  private Moment moment(Kind kind, int node, String protocol, String text) {
    return new Moment(kind, node, Moment.NO_NODE, now, now, protocol, text);
  }
}
