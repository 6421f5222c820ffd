package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// The observations that led one node to its verdict on a member, such as that the member is dead.
/// They explain the verdict to operators, and do not affect the protocol.
///
/// @param state the member's state in that node's view
/// @param accuser the member whose probe of `target` failed, or [NodeId#NONE]
/// @param accuserName the accuser's name, or an empty string
/// @param steps the observations, oldest first
public record Evidence(
    NodeId target,
    String name,
    long incarnation,
    MemberState state,
    NodeId accuser,
    String accuserName,
    List<Step> steps) {
  /// The maximum number of steps that a node keeps per member. Evidence with more steps is
  /// malformed.
  static final int STEPS_MAX = 32;

  /// @throws IllegalArgumentException when it has too many steps
  public Evidence {
    steps = List.copyOf(steps);
    if (steps.size() > STEPS_MAX) {
      throw new IllegalArgumentException("the evidence has too many steps: " + steps.size());
    }
  }

  /// One observation.
  ///
  /// @param agoNanos how long before this report the observation was made. A timestamp would not
  ///   work, because the clocks of two nodes are not comparable
  /// @param via the name of the other node involved, or empty
  public record Step(long agoNanos, Kind kind, String via, String detail) {
    private static final int TEXT_MAX = 512;

    public Step {
      via = via.length() <= TEXT_MAX ? via : via.substring(0, TEXT_MAX);
      detail = detail.length() <= TEXT_MAX ? detail : detail.substring(0, TEXT_MAX);
    }
  }

  /// The kinds of steps.
  public enum Kind {
    PING_SENT,
    PING_TIMED_OUT,
    /// The member in `via` was asked for an indirect ping.
    RELAY_ASKED,
    /// The fallback ping over TCP was sent.
    STREAM_TRIED,
    STREAM_FAILED,
    /// The probe failed on every path.
    NO_ANSWER,
    /// This node began the suspicion.
    SUSPECTED,
    /// This node learned of another member's suspicion.
    SUSPICION_HEARD,
    SUSPICION_EXPIRED,
    /// This node learned of the death from another member.
    DEATH_HEARD,
    REFUTED,
    LEFT,
    /// Another member's probe failed too.
    CONFIRMED,
    /// A node reported that most of its direct pings to the member fail.
    DOUBTED,
    /// An operator forced the member to leave. `via` names the node that received the command.
    FORCED_TO_LEAVE,
    /// The state was restored from the snapshot after a restart, without its evidence.
    REMEMBERED;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /// Returns the name in kebab case, as used in scripts and JSON.
    public String label() {
      return label;
    }
  }

  /// The steps that led to the latest verdict about one member. A new suspicion starts a new log.
  static final class Log {
    private record Entry(long atNanos, Kind kind, String via, String detail) {}

    private final List<Entry> entries = new ArrayList<>();

    void add(long nowNanos, Kind kind, String via, String detail) {
      if (entries.size() < STEPS_MAX) {
        entries.add(new Entry(nowNanos, kind, via, detail));
      }
    }

    /// Adds the steps of a probe, keeping the log in chronological order.
    void addAll(Log probe) {
      entries.addAll(probe.entries);
      entries.sort(Comparator.comparingLong(Entry::atNanos));
      while (entries.size() > STEPS_MAX) {
        entries.removeLast();
      }
    }

    boolean endsWith(Kind kind) {
      return !entries.isEmpty() && entries.getLast().kind == kind;
    }

    List<Step> steps(long nowNanos) {
      List<Step> steps = new ArrayList<>();
      for (Entry entry : entries) {
        steps.add(new Step(nowNanos - entry.atNanos, entry.kind, entry.via, entry.detail));
      }
      return steps;
    }
  }
}
