package dev.dcore.sim.coordinators;

import dev.dcore.kernel.coordinators.Claim;
import dev.dcore.kernel.coordinators.HolderInput;
import java.nio.charset.StandardCharsets;

/// One claim of a program, from the first request until it has let go.
final class Turn {
  private final Program program;
  private final Holder session;
  private final Claim.Place place;
  private final TurnChecker checker;
  private final Runnable held;
  private final Runnable lost;
  private final Holder claim;
  private boolean over;

  /// @param session that is open
  /// @param held told when it is granted
  /// @param lost told when it has ended without being asked to
  Turn(
      Program program,
      Holder session,
      Claim.Place place,
      TurnChecker checker,
      Runnable held,
      Runnable lost) {
    this.program = program;
    this.session = session;
    this.place = place;
    this.checker = checker;
    this.held = held;
    this.lost = lost;
    this.claim = new Holder(program, new Claim(place, 0), _ -> onHeld(), this::onEnded);
  }

  void begin() {
    checker.begun(this);
    claim.step(new HolderInput.Begin());
  }

  /// Lets go, or gives up.
  void leave() {
    over = true;
    claim.step(new HolderInput.End());
  }

  void lose(String reason) {
    claim.step(new HolderInput.Lost(reason));
  }

  private void onHeld() {
    if (!over) {
      checker.granted(this);
      held.run();
    }
  }

  private void onEnded(String reason) {
    boolean asked = over;
    over = true;
    program.forget(this);
    if (session.ended()) {
      checker.orphaned(this);
    }
    if (!asked) {
      lost.run();
    }
  }

  Claim.Place place() {
    return place;
  }

  /// The fencing token, or 0 before it was granted.
  long token() {
    return claim.number();
  }

  /// Whether its program would say that it holds it, and is not to be excused.
  boolean holds() {
    return !over && token() != 0 && session.lasts() && program.trusted();
  }

  /// Whether its program was not told of an end, and is not to be excused.
  boolean lasts() {
    return !over && program.awake();
  }

  @Override
  public String toString() {
    return new String(place.key(), StandardCharsets.ISO_8859_1) + " of " + program.name();
  }
}
