package dev.dcore.checks.pictures;

import static dev.dcore.kernel.cluster.MemberEvent.Kind.DIED;
import static dev.dcore.kernel.cluster.MemberEvent.Kind.JOINED;
import static dev.dcore.kernel.cluster.MemberEvent.Kind.REAPED;
import static dev.dcore.kernel.cluster.MemberEvent.Kind.REFUTED;
import static dev.dcore.kernel.cluster.MemberEvent.Kind.REVIVED;
import static dev.dcore.kernel.cluster.MemberEvent.Kind.SUSPECTED;
import static dev.dcore.kernel.cluster.MemberState.ALIVE;
import static dev.dcore.kernel.cluster.MemberState.DEAD;
import static dev.dcore.kernel.cluster.MemberState.LEFT;
import static dev.dcore.kernel.cluster.MemberState.SUSPECT;

import dev.dcore.kernel.cluster.MemberEvent.Kind;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import java.time.Duration;

/// Draws the member states and the usual transitions. Each arrow between two states records its
/// transition in an attribute, which `MemberTableTest` checks against the protocol.
final class MemberStates {
  private final Svg svg = new Svg("The states of a member and the changes between them", 400);

  private MemberStates() {}

  static String draw() {
    MemberStates diagram = new MemberStates();
    for (MemberState state : MemberState.values()) {
      diagram.state(state);
    }
    diagram.changes();
    diagram.joiningAndReaping();
    return diagram.svg.toString();
  }

  private void state(MemberState state) {
    switch (state) {
      case ALIVE -> box("up", 160, 135, state.label());
      case SUSPECT -> box("warn", 430, 135, state.label());
      case DEAD -> box("bad", 700, 135, state.label());
      case LEFT -> box("info", 160, 335, state.label());
    }
  }

  private void changes() {
    change(ALIVE, SUSPECTED, SUSPECT, "M220 124H369");
    label("middle", 295, 90, SUSPECTED, "a probe fails");
    change(SUSPECT, REFUTED, ALIVE, "M370 146H221");
    label("middle", 295, 163, REFUTED, "it answers in time");
    change(SUSPECT, DIED, DEAD, "M490 135H639");
    label("middle", 565, 101, DIED, "suspicion times out");
    change(DEAD, REVIVED, ALIVE, "M700 105V72q0 -12 -12 -12H172q-12 0 -12 12V104");
    label("middle", 430, 26, REVIVED, "it announces that it is alive");
    change(ALIVE, Kind.LEFT, LEFT, "M178 165V304");
    label("", 188, 228, Kind.LEFT, "graceful shutdown");
    change(LEFT, JOINED, ALIVE, "M142 305V166");
    label("end", 132, 228, JOINED, "it restarts");
    change(DEAD, Kind.LEFT, LEFT, "M670 165V190q0 12 -12 12H400q-12 0 -12 12V308q0 12 -12 12H221");
    label("", 398, 228, Kind.LEFT, "dcore force-leave");
  }

  private void joiningAndReaping() {
    svg.dot("", 28, 135, 6);
    svg.line("arrow", 28, 135, 99, 135);
    svg.text("bold middle", 62, 118, JOINED.label());
    box("soft dashed", 700, 335, "not listed");
    svg.line("arrow", 712, 165, 712, 304);
    label("end", 702, 228, REAPED, after(SwimConfig.DEFAULT.deadKeptNanos()));
    svg.line("arrow", 220, 346, 639, 346);
    label("middle", 520, 312, REAPED, after(SwimConfig.DEFAULT.leftKeptNanos()));
  }

  private static String after(long nanos) {
    return "after " + Duration.ofNanos(nanos).toHours() + " hours";
  }

  private void box(String style, int x, int y, String name) {
    svg.box(style, x - 60, y - 30, 120, 60);
    svg.text("middle bold large " + style, x, y, name);
  }

  private void change(MemberState from, Kind kind, MemberState to, String path) {
    svg.add("<path class='arrow' data-change='%s %s %s' d='%s'/>", from, kind, to, path);
  }

  private void label(String anchor, int x, int y, Kind kind, String cause) {
    svg.text("bold " + anchor, x, y, kind.label());
    svg.text("soft small " + anchor, x, y + 18, cause);
  }
}
