package dev.dcore.node.gossip;

import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.leaderless.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides whose leases this member believes in. It works in rounds: [#begin] says whom to ask, and
/// [#end] takes the answers. Not thread-safe.
///
/// Belief begins only with an owner's [Vouch]. It ends when the owner refuses, leaves, dies or
/// stays silent. Death and silence may be this member's own fault, so it first calls the roll. If
/// it reaches less than half of the cluster, it is *cut off*, and keeps the beliefs that it has.
final class Liveness {
  /// Between two questions to an owner that is believed.
  private static final long PERIOD_NANOS_MIN = Duration.ofSeconds(5).toNanos();

  /// With many owners the period grows, so that an idle member asks ten of them a second.
  private static final long PERIOD_NANOS_PER_OWNER = Duration.ofMillis(100).toNanos();

  /// A vouch outlasts two lost answers.
  private static final int VOUCH_PERIODS = 3;

  /// The digest of an owner that keeps writing may never match. Repair has run by this time.
  private static final long CATCH_UP_NANOS = Duration.ofSeconds(5).toNanos();

  /// A crashed majority looks like a partition, and must not stay healthy for ever.
  private static final long CUT_OFF_NANOS_MAX = Duration.ofMinutes(15).toNanos();

  /// A roll call begins with this many members, or each death would make all members ask all
  /// others.
  private static final int SAMPLE = 16;

  /// If more of the sample stay silent, the next round asks all members.
  private static final int SAMPLE_SILENT_MAX = 2;

  /// The names of the members at one moment.
  ///
  /// @param running alive or suspect
  /// @param gone those that have left, or are dead and forgotten
  /// @param sizeMin the configured size of the cluster
  record Census(Set<String> alive, Set<String> running, Set<String> gone, int sizeMin) {
    static Census of(List<Member> members, Status replica) {
      Set<String> replicas = new TreeSet<>();
      replica.roster().forEach(each -> replicas.add(each.name()));
      Set<String> alive = new TreeSet<>();
      Set<String> running = new TreeSet<>();
      Set<String> gone = new TreeSet<>();
      for (Member each : members) {
        if (each.alive()) {
          alive.add(each.name());
        }
        if (each.state().participates()) {
          running.add(each.name());
        } else if (each.state() == MemberState.LEFT
            || (replica.active() && !replicas.contains(each.name()))) {
          gone.add(each.name());
        }
      }
      gone.removeAll(running);
      return new Census(alive, running, gone, replica.replicasMin());
    }
  }

  /// @param rollCall whether it finds out if this member is cut off
  record Round(long nanos, Census census, Set<String> asked, boolean rollCall) {}

  private record Belief(long run, long untilNanos) {}

  private final String self;
  private final Map<String, Belief> beliefs = new TreeMap<>();

  /// By the owners that vouch for other rows than this member has.
  private final Map<String, Long> behindSinceNanos = new TreeMap<>();

  /// The cluster: the members that have run since this one last was not cut off.
  private final Set<String> counted = new TreeSet<>();

  /// Those that missed the last roll call, while this member is cut off.
  private final Set<String> silent = new TreeSet<>();

  /// Until it has been part of the cluster, a member goes by the configured size.
  private boolean joined;

  /// Whether the last round's sample was inconclusive.
  private boolean unsure;

  private boolean cutOff;
  private long connectedNanos;
  private long askedNanos;
  private long begunNanos;

  Liveness(String self, long nowNanos) {
    this.self = self;
    this.connectedNanos = nowNanos;
    this.askedNanos = nowNanos;
    this.begunNanos = nowNanos;
  }

  boolean cutOff() {
    return cutOff;
  }

  /// Returns the run of each other member that is believed.
  Map<String, Long> runs() {
    Map<String, Long> runs = new TreeMap<>();
    beliefs.forEach((name, belief) -> runs.put(name, belief.run));
    return runs;
  }

  void distrustAll() {
    beliefs.clear();
  }

  /// @param owners the members that have leased rows
  /// @param doubted those of them that must be asked now, even if they are believed
  Round begin(long nowNanos, Census census, Set<String> owners, Set<String> doubted) {
    beliefs.keySet().removeAll(census.gone);
    beliefs.keySet().removeIf(name -> !owners.contains(name) && hasLapsed(name, nowNanos, census));
    counted.addAll(census.running);
    counted.removeAll(census.gone);
    boolean due = nowNanos - askedNanos >= periodNanos(owners.size());
    askedNanos = due ? nowNanos : askedNanos;
    boolean loses =
        !census.running.containsAll(counted)
            || beliefs.keySet().stream().anyMatch(name -> hasLapsed(name, nowNanos, census));
    if (!cutOff && nowNanos - begunNanos >= PERIOD_NANOS_MIN) {
      // This member was paused. What expired meanwhile must not become its last known health.
      beliefs.values().removeIf(belief -> nowNanos - belief.untilNanos >= 0);
    }
    begunNanos = nowNanos;
    boolean rollCall = cutOff ? due : loses;
    Set<String> asked = new TreeSet<>(census.running);
    asked.remove(self);
    List<String> roll =
        asked.stream()
            .sorted(Comparator.comparingLong(name -> Mix.combine(Mix.combine(0, self), name)))
            .limit(!rollCall ? 0 : cutOff || unsure ? asked.size() : SAMPLE)
            .toList();
    asked.retainAll(owners);
    asked.removeIf(name -> !due && beliefs.containsKey(name) && !doubted.contains(name));
    asked.addAll(roll);
    return new Round(nowNanos, census, asked, rollCall);
  }

  /// @param answers lacks the members that did not answer
  /// @param digests of each owner's leased rows, as this member has them
  void end(Round round, Map<String, Vouch> answers, Map<String, Long> digests) {
    Census census = round.census;
    behindSinceNanos.keySet().retainAll(answers.keySet());
    answers.forEach((name, vouch) -> onAnswer(round.nanos, name, vouch, digests));
    unsure =
        round.rollCall
            && !census.running.stream()
                .allMatch(name -> name.equals(self) || round.asked.contains(name))
            && round.asked.size() - answers.size() > SAMPLE_SILENT_MAX;
    if (unsure) {
      return;
    }
    if (round.rollCall) {
      silent.addAll(round.asked);
    }
    silent.removeAll(answers.keySet());
    long reached = census.alive.stream().filter(name -> !silent.contains(name)).count();
    int size = Math.max(counted.size(), joined ? 0 : census.sizeMin - census.gone.size());
    boolean givesUp = cutOff && round.rollCall && round.nanos - connectedNanos >= CUT_OFF_NANOS_MAX;
    cutOff = 2 * reached < size && !givesUp;
    if (!cutOff) {
      joined = true;
      connectedNanos = round.nanos;
      silent.clear();
      if (round.rollCall) {
        counted.retainAll(census.running);
        beliefs.keySet().removeIf(name -> hasLapsed(name, round.nanos, census));
      }
    }
  }

  /// An owner that returns may have withdrawn what this member still has, so the rows must match.
  private void onAnswer(long nowNanos, String name, Vouch vouch, Map<String, Long> digests) {
    Belief before = beliefs.remove(name);
    Long since = behindSinceNanos.remove(name);
    if (!vouch.given()) {
      return;
    }
    if (before != null
        || vouch.equals(Vouch.IMPLIED)
        || vouch.digest() == digests.getOrDefault(name, 0L)
        || (since != null && nowNanos - since >= CATCH_UP_NANOS)) {
      long untilNanos = nowNanos + VOUCH_PERIODS * periodNanos(digests.size());
      beliefs.put(name, new Belief(vouch.run(), untilNanos));
    } else {
      behindSinceNanos.put(name, since == null ? nowNanos : since);
    }
  }

  private boolean hasLapsed(String name, long nowNanos, Census census) {
    Belief belief = beliefs.get(name);
    return belief == null || !census.running.contains(name) || nowNanos - belief.untilNanos >= 0;
  }

  private static long periodNanos(int owners) {
    return Math.max(PERIOD_NANOS_MIN, owners * PERIOD_NANOS_PER_OWNER);
  }
}
