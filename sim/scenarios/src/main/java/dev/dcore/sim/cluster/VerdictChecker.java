package dev.dcore.sim.cluster;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.runtime.SimProcess;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Checks that a node has evidence whenever SWIM declares a member suspect or dead (a *verdict*).
/// There are two rules:
///
/// - Before a node declares a live member dead, it must have suspected that incarnation for the
///   minimum timeout, by its own clock. This applies only with the `skeptical` setting, which makes
///   a node verify a gossiped death. The rule does not cover members that the node did not know, or
///   already considered gone.
/// - A verdict names an *accuser*, the node whose probe failed. The accuser must have seen the
///   accused incarnation at some time, even if that was before its own restart.
final class VerdictChecker {
  /// The suspicions that a node has had since its last start. The arrays are indexed by the numbers
  /// that [MembershipChecker] assigns to members.
  private static final class Suspicions {
    final SeenIncarnations seenBy;

    /// For each member, the incarnation that was last suspected, or 0 if none was.
    long[] suspected = new long[16];

    /// When that suspicion began, by the node's clock.
    long[] sinceNanos = new long[16];

    /// The number of live members in the node's view.
    int participants;

    Suspicions(SeenIncarnations seenBy) {
      this.seenBy = seenBy;
    }

    void reserve(int number) {
      if (number >= suspected.length) {
        int length = Math.max(number + 1, 2 * suspected.length);
        suspected = Arrays.copyOf(suspected, length);
        sinceNanos = Arrays.copyOf(sinceNanos, length);
      }
    }
  }

  /// The highest incarnation of each member that one node has seen, including before its restarts.
  private static final class SeenIncarnations {
    long[] incarnations = new long[16];

    long of(int number) {
      return number < incarnations.length ? incarnations[number] : 0;
    }

    void see(int number, long incarnation) {
      if (number >= incarnations.length) {
        incarnations = Arrays.copyOf(incarnations, Math.max(number + 1, 2 * incarnations.length));
      }
      incarnations[number] = Math.max(incarnations[number], incarnation);
    }
  }

  private final Map<SimProcess, Suspicions> byProcess = new LinkedHashMap<>();

  /// Maps a node's name, and each id that the node has had, to the incarnations that it has seen.
  private final Map<String, SeenIncarnations> seenByNode = new LinkedHashMap<>();

  private final BiConsumer<SimProcess, String> violations;

  /// Creates a checker.
  ///
  /// @param violations a callback that receives the offending node and a description of each
  ///   violation
  VerdictChecker(BiConsumer<SimProcess, String> violations) {
    this.violations = violations;
  }

  void started(SimProcess process) {
    byProcess.put(
        process,
        new Suspicions(seenByNode.computeIfAbsent(process.name(), _ -> new SeenIncarnations())));
  }

  void stopped(SimProcess process) {
    byProcess.remove(process);
  }

  /// Registers a node's id as an alias of its name. An event identifies the accuser by id if the
  /// reporting node does not know the accuser's name.
  void registerId(SimProcess process, String id) {
    seenByNode.put(id, seenBy(process.name()));
  }

  /// Records that a node has heard of this incarnation, although the member is not in the node's
  /// view.
  void sawIncarnation(SimProcess process, int number, long incarnation) {
    seenBy(process.name()).see(number, incarnation);
  }

  /// Checks one event that a node delivers.
  ///
  /// @param number the number of the member that the event is about
  /// @param previousState the member's previous state in this node's view, or null
  void check(
      SimProcess observer, int number, MemberEvent event, @Nullable MemberState previousState) {
    Suspicions suspicions =
        Invariant.present(
            byProcess.get(observer), "an event came from a node that has not started");
    Member member = event.member();
    suspicions.reserve(number);
    boolean wasLive = previousState != null && previousState.participates();
    suspicions.participants += oneIf(member.state().participates());
    suspicions.participants -= oneIf(wasLive);
    boolean accuserSawIt = checkAccuser(observer, number, event);
    suspicions.seenBy.see(number, member.incarnation());
    if (event.kind() == MemberEvent.Kind.REAPED) {
      suspicions.suspected[number] = 0;
      return;
    }
    if (event.kind() == MemberEvent.Kind.DIED && wasLive && accuserSawIt) {
      checkTimeout(suspicions, observer, number, member);
    }
    if (member.state() == MemberState.SUSPECT
        && suspicions.suspected[number] != member.incarnation()) {
      suspicions.suspected[number] = member.incarnation();
      suspicions.sinceNanos[number] = observer.clockNanos();
    }
  }

  /// Checks, and returns, whether the accuser had seen the incarnation that it accuses.
  private boolean checkAccuser(SimProcess observer, int number, MemberEvent event) {
    Member member = event.member();
    if (member.state() != MemberState.SUSPECT && member.state() != MemberState.DEAD) {
      return true;
    }
    SeenIncarnations accuser = seenByNode.get(event.accuser());
    if (accuser == null || accuser.of(number) >= member.incarnation()) {
      return true;
    }
    violations.accept(
        observer,
        "heard "
            + event.accuser()
            + " accuse "
            + member.name()
            + " in incarnation "
            + member.incarnation()
            + ", but the accuser had seen only "
            + accuser.of(number));
    return false;
  }

  /// Checks that a death follows a suspicion that has lasted for the minimum timeout.
  private void checkTimeout(Suspicions suspicions, SimProcess observer, int number, Member member) {
    SwimConfig config = observer.config().swim();
    if (!config.suspicion().skeptical()) {
      return;
    }
    String verdict = "declared " + member.name() + " dead in incarnation " + member.incarnation();
    if (suspicions.suspected[number] != member.incarnation()) {
      violations.accept(observer, verdict + ", which it had not suspected");
      return;
    }
    // The timeout grows with the cluster's size. `participants` no longer includes the dead member,
    // so `min` cannot exceed the timeout that the node actually used.
    long min = config.suspicionMinNanos(suspicions.participants);
    long waited = observer.clockNanos() - suspicions.sinceNanos[number];
    if (waited < min) {
      violations.accept(
          observer,
          verdict
              + String.format(
                  Locale.ROOT,
                  " %.3f s after the suspicion began, but the minimum is %.3f",
                  waited / 1e9,
                  min / 1e9));
    }
  }

  private SeenIncarnations seenBy(String name) {
    return Invariant.present(seenByNode.get(name), "the node has never started");
  }

  private static int oneIf(boolean condition) {
    return condition ? 1 : 0;
  }
}
