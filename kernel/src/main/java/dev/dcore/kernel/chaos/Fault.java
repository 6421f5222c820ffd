package dev.dcore.kernel.chaos;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.membership.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A fault that is injected into a running cluster. Every member receives the fault and applies the
/// effects that concern it.
///
/// The text form is what follows `dcore chaos` on the command line:
///
/// ```text
/// partition n1,n2 / n3,n4,n5        no messages pass between the two sides
/// partition n1                      isolates n1 from all other members
/// net n2->n3 --delay 200ms --jitter 50ms --drop 5%
/// net *->n3 --drop 100%             drops all messages to n3
/// disk n1 --slow 500ms              or --full, or --fail-sync
/// pause n4
/// kill n4
/// ```
///
/// The simulator injects the same faults under the same names: see [#kind].
@Api
public sealed interface Fault {
  /// The wildcard that matches all members.
  String ALL = "*";

  /// Returns the simulator's name for this kind of fault.
  String kind();

  /// Returns how this fault degrades the link from one member to another.
  default Link link(String from, String to) {
    return Link.CLEAR;
  }

  /// Returns the member whose process or disk is affected, or an empty string for a network fault.
  default String victim() {
    return "";
  }

  /// Returns the members that this fault names.
  ///
  /// @hidden
  @Internal
  default Set<String> named() {
    return new TreeSet<>(List.of(victim()));
  }

  /// Returns whether the victim's replica stops participating in the store while the fault lasts.
  ///
  /// @hidden
  @Internal
  default boolean stopsReplica() {
    return false;
  }

  /// Parses the text form of a fault.
  ///
  /// @throws IllegalArgumentException if the text is not a valid fault
  static Fault parse(String text) {
    return FaultText.parse(text);
  }

  /// A network partition between two or more sides, or between one side and all other members. With
  /// two or more sides, members that are on no side can reach everyone.
  record Partition(List<Set<String>> sides) implements Fault {
    public Partition {
      sides = sides.stream().<Set<String>>map(TreeSet::new).toList();
      Set<String> seen = new TreeSet<>();
      for (Set<String> side : sides) {
        side.forEach(Fault::requireName);
        if (side.isEmpty() || !side.stream().allMatch(seen::add)) {
          throw new IllegalArgumentException(
              "each side of a partition needs a member, and no member may be on two sides");
        }
      }
      if (sides.isEmpty()) {
        throw new IllegalArgumentException("name the members of a side, like n1,n2 / n3,n4,n5");
      }
    }

    @Override
    public String kind() {
      return "partition";
    }

    @Override
    public Set<String> named() {
      Set<String> named = new TreeSet<>();
      sides.forEach(named::addAll);
      return named;
    }

    @Override
    public Link link(String from, String to) {
      int fromSide = side(from);
      int toSide = side(to);
      return fromSide >= 0 && toSide >= 0 && fromSide != toSide ? Link.CUT : Link.CLEAR;
    }

    // Returns the index of the member's side, or -1 if it is on no side. If only one side is
    // listed, all other members form side 1.
    private int side(String member) {
      for (int i = 0; i < sides.size(); i++) {
        if (sides.get(i).contains(member)) {
          return i;
        }
      }
      return sides.size() == 1 ? 1 : -1;
    }

    @Override
    public String toString() {
      return "partition "
          + String.join(" / ", sides.stream().map(each -> String.join(",", each)).toList());
    }
  }

  /// Degrades the links from some members to others. The reverse direction is unaffected.
  ///
  /// @param from the names of the sending members, or [#ALL]
  /// @param to the names of the receiving members, or [#ALL]
  /// @param trouble the delay and loss to impose on those links
  record Net(Set<String> from, Set<String> to, Link trouble) implements Fault {
    public Net {
      from = new TreeSet<>(from);
      to = new TreeSet<>(to);
      if (from.isEmpty() || to.isEmpty()) {
        throw new IllegalArgumentException("name both ends of the link, like n2->n3");
      }
      from.stream().filter(each -> !each.equals(ALL)).forEach(Fault::requireName);
      to.stream().filter(each -> !each.equals(ALL)).forEach(Fault::requireName);
      if (from.size() == 1 && from.equals(to) && !from.contains(ALL)) {
        throw new IllegalArgumentException("a link needs two different members");
      }
      if (trouble.isClear()) {
        throw new IllegalArgumentException("a net fault needs --delay, --jitter or --drop");
      }
    }

    @Override
    public String kind() {
      return trouble.isCut() ? "one-way cut" : trouble.drop() > 0 ? "loss" : "slow network";
    }

    @Override
    public Set<String> named() {
      Set<String> named = new TreeSet<>(from);
      named.addAll(to);
      named.remove(ALL);
      return named;
    }

    @Override
    public Link link(String sender, String receiver) {
      boolean affected = matches(from, sender) && matches(to, receiver) && !sender.equals(receiver);
      return affected ? trouble : Link.CLEAR;
    }

    private static boolean matches(Set<String> names, String member) {
      return names.contains(ALL) || names.contains(member);
    }

    @Override
    public String toString() {
      return "net " + String.join(",", from) + "->" + String.join(",", to) + " " + trouble;
    }
  }

  /// Adds latency to every operation of a member's disk.
  record SlowDisk(String victim, Duration slow) implements Fault {
    private static final Duration SLOW_MAX = Duration.ofMinutes(1);

    public SlowDisk {
      requireName(victim);
      if (!slow.isPositive() || slow.compareTo(SLOW_MAX) > 0) {
        throw new IllegalArgumentException(
            "--slow must be from 1ms to " + Link.text(SLOW_MAX) + ", not " + Link.text(slow));
      }
    }

    @Override
    public String kind() {
      return "disk stalls";
    }

    @Override
    public String toString() {
      return "disk " + victim + " --slow " + Link.text(slow);
    }
  }

  /// Makes a member's disk appear full, so that writes fail.
  record FullDisk(String victim) implements Fault {
    public FullDisk {
      requireName(victim);
    }

    @Override
    public String kind() {
      return "disk full";
    }

    @Override
    public boolean stopsReplica() {
      return true;
    }

    @Override
    public String toString() {
      return "disk " + victim + " --full";
    }
  }

  /// Makes the syncs of a member's disk fail. After a failed sync it is unknown which data is
  /// durable, so the member's replica stops until the member restarts.
  record FailingDisk(String victim) implements Fault {
    public FailingDisk {
      requireName(victim);
    }

    @Override
    public String kind() {
      return "disk failures";
    }

    @Override
    public boolean stopsReplica() {
      return true;
    }

    @Override
    public String toString() {
      return "disk " + victim + " --fail-sync";
    }
  }

  /// Freezes a member without notifying it.
  record Pause(String victim) implements Fault {
    public Pause {
      requireName(victim);
    }

    @Override
    public String kind() {
      return "pause";
    }

    @Override
    public boolean stopsReplica() {
      return true;
    }

    @Override
    public String toString() {
      return "pause " + victim;
    }
  }

  /// Kills a member's process immediately, like `kill -9`. The process does not restart by itself.
  record Kill(String victim) implements Fault {
    public Kill {
      requireName(victim);
    }

    @Override
    public String kind() {
      return "crash";
    }

    @Override
    public boolean stopsReplica() {
      return true;
    }

    @Override
    public String toString() {
      return "kill " + victim;
    }
  }

  private static void requireName(String member) {
    String _ = MemberName.require("a member's name", member);
  }
}
