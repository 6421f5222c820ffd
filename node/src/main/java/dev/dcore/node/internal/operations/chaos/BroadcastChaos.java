package dev.dcore.node.internal.operations.chaos;

import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.recipes.Majority;
import dev.dcore.node.Chaos;
import dev.dcore.node.Group;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.store.StoreFeature;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Injects faults on this node, and asks the other members to inject them too. Thread-safe.
public final class BroadcastChaos extends Chaos {
  /// The longest duration of a fault, so that a forgotten one expires.
  private static final Duration DURATION_MAX = Duration.ofHours(1);

  private static final String NAME = "dcore-chaos";
  private static final String HEAL = "heal";
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final NodeContext context;
  private final StoreFeature store;
  private final Messages messages;
  private final @Nullable Faults faults;

  /// @param faults this node's fault injector, or null if fault injection is disabled
  BroadcastChaos(
      NodeContext context, StoreFeature store, Messages messages, @Nullable Faults faults) {
    this.context = context;
    this.store = store;
    this.messages = messages;
    this.faults = faults;
    if (faults != null) {
      messages.onUnordered(
          NAME, (body, _) -> onCommand(faults, new String(body, StandardCharsets.UTF_8)));
    }
  }

  @Override
  public boolean enabled() {
    return faults != null;
  }

  @Override
  public List<Faults.Active> active() {
    return faults == null ? List.of() : faults.active();
  }

  @Override
  public Begun begin(Fault fault, Duration duration) throws InterruptedException {
    Faults localFaults = requireEnabled();
    requireValidDuration(duration);
    requireKnown(fault);
    requireRunning(fault.victim());
    String id = HexFormat.of().toHexDigits(context.scheduler().random().nextInt());
    List<String> missing = broadcast(id + " " + duration.toMillis() + " " + fault);
    context.scheduler().sleep(Faults.SOON); // The other members start after this delay.
    localFaults.begin(id, fault, duration);
    return new Begun(id, missing);
  }

  @Override
  public void join(String id, Fault fault, Duration duration) {
    requireValidDuration(duration);
    requireEnabled().begin(id, fault, duration);
  }

  @Override
  public List<String> heal() throws InterruptedException {
    requireEnabled().heal(); // Heal locally first, so that the broadcast can get through.
    return broadcast(HEAL);
  }

  @Override
  public void healAlone() {
    requireEnabled().heal();
  }

  @Override
  public void killBy(Runnable action) {
    requireEnabled().killBy(action);
  }

  /// Returns whether adding this fault could leave the store without a majority of its voters.
  boolean takesMajority(Fault newFault) throws InterruptedException {
    Group group = store.group().orElse(null);
    if (group == null) {
      return false;
    }
    List<Fault> activeFaults = active().stream().map(Faults.Active::fault).toList();
    Map<NodeId, String> names = new TreeMap<>();
    Set<String> gone = new TreeSet<>();
    Set<String> possiblyDead = new TreeSet<>();
    for (Member member : context.members()) {
      names.put(member.id(), member.name());
      // Do not count a member as dead if an injected partition explains its silence.
      boolean dead =
          !member.alive() && Majority.hearEachOther(context.name(), member.name(), activeFaults);
      if (member.state() == MemberState.LEFT) {
        gone.add(member.name());
      } else if (dead) {
        possiblyDead.add(member.name());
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
    return Majority.mayBeLost(voters, gone, possiblyDead, activeFaults, newFault);
  }

  private static List<NodeId> voters(Group group) throws InterruptedException {
    try {
      return LocalWait.get(group.status(), RESPONSE_TIMEOUT).raft().configuration().all();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("this node cannot currently determine the voters", e);
    }
  }

  private Faults requireEnabled() {
    Faults localFaults = faults;
    if (localFaults == null) {
      throw new IllegalStateException(
          context.name()
              + " has fault injection disabled: start it with `dcore agent --chaos` or"
              + " NodeBuilder.chaos(true)");
    }
    return localFaults;
  }

  private static void requireValidDuration(Duration duration) {
    if (!duration.isPositive() || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          "a fault's duration must be positive, and at most " + DURATION_MAX.toHours() + " hour");
    }
  }

  /// Rejects a fault that targets a dead member, because the fault would be listed but have no
  /// effect. A member that only appears dead because of an injected partition or pause is accepted.
  private void requireRunning(String victim) {
    List<Fault> activeFaults = active().stream().map(Faults.Active::fault).toList();
    boolean dead =
        context.members().stream()
            .anyMatch(each -> each.name().equals(victim) && each.state() == MemberState.DEAD);
    if (dead
        && Majority.hearEachOther(context.name(), victim, activeFaults)
        && activeFaults.stream().noneMatch(each -> each.victim().equals(victim))) {
      throw new IllegalStateException(
          victim + " is down or unreachable: start it with `dcore chaos restart`");
    }
  }

  private void requireKnown(Fault fault) {
    List<String> known = context.members().stream().map(Member::name).toList();
    for (String name : fault.named()) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            context.name()
                + " does not know a member named \""
                + name
                + "\": the members are "
                + String.join(", ", known));
      }
    }
  }

  /// Sends a command to all other members, and returns the names of those that did not respond.
  private List<String> broadcast(String command) throws InterruptedException {
    Map<String, CompletableFuture<byte[]>> responses = new TreeMap<>();
    List<String> missing = new ArrayList<>();
    byte[] request = command.getBytes(StandardCharsets.UTF_8);
    FanOut fanOut = new FanOut(context.scheduler());
    for (Member member : context.members()) {
      if (member.state() == MemberState.DEAD) {
        missing.add(member.name()); // It may be paused, or cut off.
      } else if (member.state().participates() && !member.name().equals(context.name())) {
        String id = member.id().toString();
        responses.put(
            member.name(),
            fanOut.submit(
                () -> messages.request(id, NAME, request, byte[].class, RESPONSE_TIMEOUT)));
      }
    }
    for (var each : responses.entrySet()) {
      try {
        byte[] _ = each.getValue().get();
      } catch (ExecutionException _) {
        missing.add(each.getKey());
      }
    }
    return missing;
  }

  /// Executes another member's command: `heal`, or `ID MILLIS FAULT`.
  private byte[] onCommand(Faults localFaults, String command) {
    if (command.equals(HEAL)) {
      localFaults.heal();
    } else {
      String[] parts = command.split(" ", 3);
      Duration duration = Duration.ofMillis(Long.parseLong(parts[1]));
      requireValidDuration(duration);
      Fault fault = Fault.parse(parts[2]);
      localFaults.beginSoon(parts[0], fault, duration);
    }
    return new byte[0];
  }
}
