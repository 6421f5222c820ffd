package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// The state of a member according to other members. Every report of a state carries the member's
/// incarnation, a counter that the member raises to refute a suspicion. Between two reports with
/// the same incarnation, the order of precedence is `LEFT`, `DEAD`, `SUSPECT`, `ALIVE`.
@Api
public enum MemberState {
  /// The member answers probes, or has refuted the last suspicion.
  ALIVE,
  /// A probe of the member failed. It is declared dead unless it refutes the suspicion in time.
  SUSPECT,
  /// The member did not refute a suspicion in time. It may still be running, for example behind a
  /// partition.
  DEAD,
  /// The member announced that it was shutting down.
  LEFT;

  private final String label = name().toLowerCase(Locale.ROOT);

  /// Returns the name in lower case, as used in messages and JSON.
  public String label() {
    return label;
  }

  /// Returns whether a member in this state is probed and receives gossip.
  public boolean participates() {
    return this == ALIVE || this == SUSPECT;
  }
}
