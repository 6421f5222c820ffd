package dev.dcore.node;

import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.chaos.Majority;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Faults of the network, disks and processes of a running cluster, to see what it does about them.
/// Only nodes that were started with [NodeBuilder#chaos] take part. Thread-safe.
///
/// ```java
/// node.chaos().begin(Fault.parse("partition n1 / n2,n3"), Duration.ofSeconds(30));
/// node.chaos().heal();
/// ```
///
/// A fault is told to all members, and each ends its own part by itself when the time is over.
public final class Chaos {
  /// Time that a fault lasts where none is given.
  public static final Duration LASTS = Duration.ofSeconds(60);

  /// One that goes on for longer is forgotten by people.
  private static final Duration LASTS_MAX = Duration.ofHours(1);

  private static final String NAME = "dcore-chaos";
  private static final String HEAL = "heal";
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  private final Node node;
  private final @Nullable Faults faults;

  /// Boot numbers of members whose replica stopped with their disk: it stays so until the member
  /// starts again.
  private final Map<String, Long> broken = new ConcurrentHashMap<>();

  /// @param faults null when the node was started without chaos
  Chaos(Node node, Messages messages, @Nullable Faults faults) {
    this.node = node;
    this.faults = faults;
    if (faults != null) {
      faults.killBy(node::halt);
      messages.onBeside(NAME, (body, _) -> obey(faults, new String(body, StandardCharsets.UTF_8)));
    }
  }

  /// Whether the node was started with [NodeBuilder#chaos].
  public boolean enabled() {
    return faults != null;
  }

  /// The faults that are under way, the oldest first.
  public List<Faults.Active> active() {
    return faults == null ? List.of() : faults.active();
  }

  /// A fault that has begun.
  ///
  /// @param id for [#join]
  /// @param missing members that did not take part, because they cannot be reached or were started
  ///   without chaos
  public record Begun(String id, List<String> missing) {}

  /// Begins a fault at all members.
  ///
  /// @throws IllegalArgumentException when it lasts too long, or names a member that is not known
  /// @throws IllegalStateException when this node was started without chaos, or when too many
  ///   faults are under way
  public Begun begin(Fault fault, Duration lasts) throws InterruptedException {
    Faults own = own();
    requireTime(lasts);
    requireKnown(fault);
    requireRunning(fault.victim());
    remember(fault);
    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    List<String> missing = tell(id + " " + lasts.toMillis() + " " + fault);
    Thread.sleep(Faults.SOON); // The others begin now.
    own.begin(id, fault, lasts);
    return new Begun(id, missing);
  }

  private void remember(Fault fault) {
    if (fault instanceof Fault.FailingDisk) {
      node.members().stream()
          .filter(member -> member.name().equals(fault.victim()))
          .forEach(member -> broken.put(member.name(), Incarnation.boot(member.incarnation())));
    }
  }

  /// Begins a fault here alone that others have begun, and could not tell this node.
  ///
  /// @throws IllegalArgumentException as [#begin]
  /// @throws IllegalStateException as [#begin]
  public void join(String id, Fault fault, Duration lasts) {
    requireTime(lasts);
    own().begin(id, fault, lasts);
  }

  /// Ends all faults at all members.
  ///
  /// @return members that could not be told: their faults end when their time is over
  /// @throws IllegalStateException when this node was started without chaos
  public List<String> heal() throws InterruptedException {
    own().heal(); // First, so that the others can be reached.
    return tell(HEAL);
  }

  /// Ends all faults here alone.
  ///
  /// @throws IllegalStateException when this node was started without chaos
  public void healAlone() {
    own().heal();
  }

  /// How this node ends when a fault kills it: by [Node#halt] unless given.
  public void killBy(Runnable how) {
    own().killBy(how);
  }

  /// Whether this fault would take the majority from the voters of the replicated store, if there
  /// is one and they may have it now.
  ///
  /// @throws IllegalStateException when this node cannot tell
  public boolean takesMajority(Fault another) throws InterruptedException {
    Group group = node.group().orElse(null);
    if (group == null) {
      return false;
    }
    List<Fault> now = active().stream().map(Faults.Active::fault).toList();
    Map<NodeId, String> names = new TreeMap<>();
    Set<String> gone = new TreeSet<>();
    Set<String> doubtful = new TreeSet<>();
    for (Member member : node.members()) {
      names.put(member.id(), member.name());
      // One that is cut off from here may be well.
      boolean dead = !member.alive() && Majority.hearEachOther(node.name(), member.name(), now);
      long boot = Incarnation.boot(member.incarnation());
      if (member.state() == MemberState.LEFT || broken.getOrDefault(member.name(), -1L) == boot) {
        gone.add(member.name());
      } else if (dead) {
        doubtful.add(member.name());
      }
    }
    List<String> voters = new ArrayList<>();
    for (NodeId id : voters(group)) {
      String name = names.getOrDefault(id, id.toString());
      voters.add(name);
      if (!names.containsKey(id)) {
        gone.add(name);
      }
    }
    return Majority.mayBeLost(voters, gone, doubtful, now, another);
  }

  private static List<NodeId> voters(Group group) throws InterruptedException {
    try {
      return group
          .status()
          .get(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
          .raft()
          .configuration()
          .all();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("this node does not know the voters now", e);
    }
  }

  private Faults own() {
    Faults own = faults;
    if (own == null) {
      throw new IllegalStateException(
          node.name()
              + " takes part in no chaos: start it with `dcore agent --chaos` or"
              + " NodeBuilder.chaos(true)");
    }
    return own;
  }

  private static void requireTime(Duration lasts) {
    if (!lasts.isPositive() || lasts.compareTo(LASTS_MAX) > 0) {
      throw new IllegalArgumentException("a fault lasts up to " + LASTS_MAX.toHours() + " hour");
    }
  }

  /// A dead member would take no part, and be listed with a fault all the same. One that is cut off
  /// or paused only seems dead.
  private void requireRunning(String victim) {
    List<Fault> now = active().stream().map(Faults.Active::fault).toList();
    boolean dead =
        node.members().stream()
            .anyMatch(each -> each.name().equals(victim) && each.state() == MemberState.DEAD);
    if (dead
        && Majority.hearEachOther(node.name(), victim, now)
        && now.stream().noneMatch(each -> each.victim().equals(victim))) {
      throw new IllegalStateException(
          victim + " does not run, or cannot be reached: start it with `dcore chaos restart`");
    }
  }

  private void requireKnown(Fault fault) {
    List<String> known = node.members().stream().map(Member::name).toList();
    for (String name : fault.named()) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            node.name()
                + " knows no member \""
                + name
                + "\": there are "
                + String.join(", ", known));
      }
    }
  }

  /// @return the names of those that did not answer
  private List<String> tell(String order) throws InterruptedException {
    Map<String, CompletableFuture<byte[]>> asked = new TreeMap<>();
    List<String> missing = new ArrayList<>();
    for (Member member : node.members()) {
      if (member.state() == MemberState.DEAD) {
        missing.add(member.name()); // It may be paused, or cut off.
      } else if (member.state().participates() && !member.name().equals(node.name())) {
        asked.put(
            member.name(),
            node.messages()
                .request(
                    member.id().toString(),
                    NAME,
                    order.getBytes(StandardCharsets.UTF_8),
                    byte[].class,
                    ANSWER_MAX));
      }
    }
    for (var each : asked.entrySet()) {
      try {
        byte[] _ = each.getValue().get();
      } catch (ExecutionException _) {
        missing.add(each.getKey());
      }
    }
    return missing;
  }

  /// Does what another member tells: `heal`, or `ID MILLIS FAULT`.
  private byte[] obey(Faults own, String order) {
    if (order.equals(HEAL)) {
      own.heal();
    } else {
      String[] parts = order.split(" ", 3);
      Duration lasts = Duration.ofMillis(Long.parseLong(parts[1]));
      requireTime(lasts);
      Fault fault = Fault.parse(parts[2]);
      remember(fault);
      own.beginSoon(parts[0], fault, lasts);
    }
    return new byte[0];
  }
}
