package dev.dcore.sim.script;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.ports.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the directives (commands) of a [Script] in a [World], on real or simulated nodes.
///
/// A directive can name a node by its role:
///
/// - `@leader`: the leader of the replicated store;
/// - `@awake`: the first node that is running and not paused;
/// - `@follower`: the first such node other than the leader;
/// - `@gone`: the node that was last killed or paused.
///
/// An `await` for a member's state can also compare the member with what the previous `await` for
/// it saw. The keyword `newer` requires a higher incarnation number, and the keyword `other`
/// requires a different node id.
final class ScriptRun {
  /// A member's id and incarnation when the last `await` for it succeeded.
  private record AwaitedMember(String id, long incarnation) {}

  private final World world;
  private final StoreDirectives store;
  private final Set<String> started = new TreeSet<>();
  private final Set<String> running = new TreeSet<>();
  private @Nullable String lastKilledOrPaused;
  private final Map<String, AwaitedMember> lastAwaited = new TreeMap<>();

  ScriptRun(World world) {
    this.world = world;
    this.store = new StoreDirectives(world);
  }

  /// Executes one directive.
  ///
  /// @return its output: the resolved roles, the trace events, and its result
  List<String> perform(String directive) {
    Directive parsed = Directive.of(directive);
    List<String> words = Directive.words(directive);
    List<String> roles = new ArrayList<>();
    List<String> arguments = resolve(words.subList(1, words.size()), roles);
    List<String> answer =
        switch (parsed) {
          case START, RESTART -> each(arguments, node -> start(node, world::start));
          case START_ALONE -> each(arguments, node -> start(node, world::startAlone));
          case KILL -> each(arguments, node -> stop(node, world::kill));
          case POWER_LOSS -> each(arguments, node -> stop(node, faults(directive)::losePower));
          case LEAVE -> each(arguments, this::leave);
          case PAUSE -> each(arguments, node -> pause(requireRunning(node)));
          case RESUME -> each(arguments, node -> world.resume(requireRunning(node)));
          case WIPE -> each(arguments, node -> world.wipe(requireStopped(node)));
          case DRAIN -> each(arguments, node -> world.drain(requireAwake(node)));
          case JOIN ->
              runWithoutOutput(
                  () ->
                      world.join(
                          requireAwake(arguments.getFirst()), requireRunning(arguments.getLast())));
          case FORCE_LEAVE ->
              runWithoutOutput(
                  () -> world.forceLeave(requireAwake(arguments.getLast()), arguments.getFirst()));
          case TAG ->
              runWithoutOutput(
                  () -> tag(requireAwake(arguments.getFirst()), arguments.getLast().split("=", 2)));
          case PASS -> runWithoutOutput(() -> world.pass(duration(arguments.getFirst())));
          case AWAIT_STATE, AWAIT_COUNT, AWAIT_LEADER, AWAIT_VALUE ->
              runWithoutOutput(() -> await(parsed, directive, arguments));
          case MEMBERS -> members(requireAwake(arguments.getFirst()));
          case EXPLAIN -> explain(requireAwake(arguments.getLast()), arguments.getFirst());
          case VOTERS -> runWithoutOutput(() -> setVoters(arguments));
          case PUT, GET, CAS, DELETE, GRANT, KEEP_ALIVE, REVOKE -> {
            String _ = requireAwake(arguments.getFirst());
            yield List.of(store.perform(parsed, arguments));
          }
          case TRANSFER, RECONFIGURE -> List.of(store.perform(parsed, arguments));
          case SPLIT -> runWithoutOutput(() -> faults(directive).split(arguments));
          case CUT ->
              runWithoutOutput(
                  () -> faults(directive).cut(arguments.getFirst(), arguments.getLast()));
          case HEAL -> runWithoutOutput(() -> faults(directive).heal());
        };
    List<String> output = new ArrayList<>(roles);
    output.addAll(world.happened());
    output.addAll(answer);
    return output.isEmpty() ? List.of("ok") : output;
  }

  /// Replaces each role, such as `@leader`, with the name of its node.
  ///
  /// @param roles an output list, to which a line such as `@leader is n1` is added for each role
  private List<String> resolve(List<String> words, List<String> roles) {
    List<String> resolved = new ArrayList<>();
    for (String word : words) {
      String node =
          switch (word) {
            case "@leader" -> store.leader();
            case "@follower" -> store.follower();
            case "@gone" ->
                role(lastKilledOrPaused == null ? List.of() : List.of(lastKilledOrPaused), word);
            case "@awake" -> role(world.awake(), word);
            default -> word;
          };
      if (!node.equals(word)) {
        roles.add(word + " is " + node);
      }
      resolved.add(node);
    }
    return resolved;
  }

  private static String role(List<String> nodes, String word) {
    if (nodes.isEmpty()) {
      throw new ScriptFailed("no node matches " + word);
    }
    return nodes.getFirst();
  }

  private World.Faults.All faults(String directive) {
    if (world.faults() instanceof World.Faults.All faults) {
      return faults;
    }
    throw new ScriptFailed("\"" + directive + "\" can only be done in the simulator");
  }

  private void start(String node, Consumer<String> operation) {
    if (running.contains(node)) {
      throw new ScriptFailed(node + " is already running");
    }
    operation.accept(node);
    started.add(node);
    running.add(node);
  }

  private void stop(String node, Consumer<String> operation) {
    operation.accept(requireRunning(node));
    running.remove(node);
    lastKilledOrPaused = node;
  }

  private void leave(String node) {
    world.leave(requireRunning(node));
    running.remove(node);
  }

  private void pause(String node) {
    world.pause(node);
    lastKilledOrPaused = node;
  }

  private void setVoters(List<String> nodes) {
    if (!started.isEmpty()) {
      throw new ScriptFailed("name the voters before the first start");
    }
    if (new TreeSet<>(nodes).size() < nodes.size()) {
      throw new ScriptFailed("name each voter once");
    }
    world.group().setVoters(nodes);
  }

  /// Returns the name unchanged, or throws if the node is not running.
  private String requireRunning(String node) {
    if (!running.contains(node)) {
      throw new ScriptFailed(requireStopped(node) + " is not running: start it first");
    }
    return node;
  }

  /// Returns the name unchanged, or throws if the node is stopped or paused.
  private String requireAwake(String node) {
    if (!world.awake().contains(requireRunning(node))) {
      throw new ScriptFailed(node + " is paused: resume it first");
    }
    return node;
  }

  private String requireStopped(String node) {
    if (running.contains(node)) {
      throw new ScriptFailed(node + " is still running: stop it first");
    }
    if (!started.contains(node)) {
      throw new ScriptFailed(node + " was never started");
    }
    return node;
  }

  private static List<String> runWithoutOutput(Runnable action) {
    action.run();
    return List.of();
  }

  private static List<String> each(List<String> nodes, Consumer<String> action) {
    nodes.forEach(action);
    return List.of();
  }

  private void tag(String node, String[] pair) {
    world.tag(node, pair[0], pair[1]);
  }

  private void await(Directive parsed, String directive, List<String> arguments) {
    int withinKeywordIndex = arguments.size() - 2;
    if (parsed == Directive.AWAIT_LEADER || parsed == Directive.AWAIT_VALUE) {
      awaitStoreCondition(parsed, directive, arguments);
      return;
    }
    String subject = arguments.get(2);
    List<String> wanted = arguments.subList(3, withinKeywordIndex);
    if (parsed != Directive.AWAIT_COUNT && wanted.size() > 1 && !lastAwaited.containsKey(subject)) {
      throw new ScriptFailed(
          "newer and other compare with an earlier await of "
              + subject
              + ", but there is none: "
              + directive);
    }
    BooleanSupplier condition =
        parsed == Directive.AWAIT_COUNT
            ? () ->
                observers(arguments.getFirst(), "").stream()
                    .allMatch(each -> seesAliveCount(each, subject))
            : () ->
                observers(arguments.getFirst(), subject).stream()
                    .allMatch(observer -> hasState(find(observer, subject), wanted));
    if (!world.await(condition, duration(arguments.getLast()))) {
      throw new ScriptFailed("timed out: " + directive + "; views: " + views());
    }
    for (String observer : observers(arguments.getFirst(), subject)) {
      Member member = find(observer, subject);
      if (member != null) {
        lastAwaited.put(subject, new AwaitedMember(member.id().toString(), member.incarnation()));
      }
    }
  }

  private void awaitStoreCondition(Directive parsed, String directive, List<String> arguments) {
    BooleanSupplier condition =
        parsed == Directive.AWAIT_LEADER
            ? () -> store.leaderOrNull() != null
            : () ->
                observers(arguments.getFirst(), "").stream()
                    .allMatch(node -> store.reads(node, arguments.get(2), arguments.get(3)));
    if (!world.await(condition, duration(arguments.getLast()))) {
      throw new ScriptFailed("timed out: " + directive + "; " + store.views());
    }
  }

  /// Returns the nodes on which an `await` checks its condition.
  ///
  /// @param selector a node's name, or `all` for every running, unpaused node
  /// @param subject a node to exclude from `all`, or an empty string to exclude none
  private List<String> observers(String selector, String subject) {
    return selector.equals("all")
        ? world.awake().stream().filter(node -> !node.equals(subject)).toList()
        : List.of(requireAwake(selector));
  }

  private boolean seesAliveCount(String observer, String count) {
    return world.members(observer).stream().filter(member -> state(member).equals("alive")).count()
        == Long.parseLong(count);
  }

  private boolean hasState(@Nullable Member member, List<String> wanted) {
    if (member == null || !state(member).equals(wanted.getFirst())) {
      return false;
    }
    AwaitedMember previous = lastAwaited.get(member.name());
    for (String condition : wanted.subList(1, wanted.size())) {
      boolean holds =
          previous != null
              && switch (condition) {
                case "newer" -> member.incarnation() > previous.incarnation;
                case "other" -> !member.id().toString().equals(previous.id);
                default ->
                    throw new ScriptFailed("expected newer or other, not \"" + condition + "\"");
              };
      if (!holds) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Member find(String observer, String name) {
    return world.members(observer).stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  private List<String> members(String node) {
    return world.members(node).stream().map(ScriptRun::row).toList();
  }

  private List<String> explain(String node, String member) {
    Delivery.Explained explained = world.explain(node, member);
    Evidence localEvidence = explained.own();
    if (localEvidence == null) {
      throw new ScriptFailed(node + " knows no member named " + member);
    }
    List<String> lines = new ArrayList<>();
    lines.addAll(steps(node, localEvidence));
    Evidence accuser = explained.accuser();
    if (accuser != null) {
      lines.addAll(steps(localEvidence.accuserName(), accuser));
    }
    if (!explained.note().isEmpty()) {
      lines.add(explained.note());
    }
    return lines;
  }

  private static List<String> steps(String reporter, Evidence evidence) {
    List<String> lines = new ArrayList<>();
    lines.add(
        reporter
            + " knows: "
            + evidence.name()
            + " "
            + evidence.state().name().toLowerCase(Locale.ROOT));
    for (Evidence.Step step : evidence.steps()) {
      lines.add(
          String.format(
                  Locale.ROOT,
                  "  %.3fs ago %s %s %s",
                  step.agoNanos() / 1e9,
                  step.kind().label(),
                  step.via(),
                  step.detail())
              .stripTrailing());
    }
    return lines;
  }

  private String views() {
    List<String> views = new ArrayList<>();
    for (String node : world.awake()) {
      views.add(node + " " + members(node));
    }
    return String.join("; ", views);
  }

  private static String row(Member member) {
    StringBuilder row = new StringBuilder(member.name() + " " + state(member));
    if (member.phase() == Phase.DRAINING) {
      row.append(" draining");
    }
    row.append(" incarnation=").append(member.incarnation());
    member
        .metadata()
        .asMap()
        .forEach((key, value) -> row.append(' ').append(key).append('=').append(value));
    return row.toString();
  }

  private static String state(Member member) {
    return member.state().name().toLowerCase(Locale.ROOT);
  }

  static Duration duration(String text) {
    Duration time =
        TypedSpan.duration(text)
            .orElseThrow(
                () ->
                    new ScriptFailed(
                        "expected a duration such as 30s or 500ms, not \"" + text + "\""));
    if (time.compareTo(TypedSpan.MAX) >= 0) {
      throw new ScriptFailed(
          "a duration must be less than " + TypedSpan.MAX.toDays() + " days, not \"" + text + "\"");
    }
    return time;
  }
}
