package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Runs a cluster test script in the simulator, with one seed. The only faults are those that the
/// script asks for. All trace events that would interest an operator are recorded.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class SimulatedWorld implements World, World.Faults.All {
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private final Simulation simulation;
  private final Map<String, SimProcess> processes = new LinkedHashMap<>();
  private final Map<String, Map<String, String>> tags = new LinkedHashMap<>();
  private final List<String> traceLines = new ArrayList<>();
  private final ScriptGroup group = new ScriptGroup();

  public SimulatedWorld(long seed) {
    simulation = new Simulation(seed, RunChoices.plain(), false);
    simulation.observe(
        new Observer() {
          @Override
          public void traced(SimProcess process, TraceEvent event) {
            if (event.level().compareTo(TraceEvent.Level.NOTABLE) >= 0) {
              traceLines.add(simulation.line(process.name(), TraceText.of(event)));
            }
          }
        });
  }

  @Override
  public void startAlone(String node) {
    add(node, List.of()).start();
  }

  @Override
  public void join(String node, String member) {
    process(node).command(new Command.Join(process(member).address()));
  }

  @Override
  public void start(String node) {
    SimProcess process = processes.get(node);
    if (process == null) {
      String first = processes.isEmpty() ? node : processes.keySet().iterator().next();
      process = add(node, List.of(first));
    }
    process.start();
  }

  private SimProcess add(String node, List<String> seeds) {
    SimProcess process = simulation.add("scripted", node, seeds);
    GroupConfig config = group.config();
    if (config != null) {
      process.configure(process.config().withGroup(config));
      process.disk().load(IdentityFiles.of(group.id(node)));
    }
    processes.put(node, process);
    return process;
  }

  @Override
  public void kill(String node) {
    process(node).kill();
  }

  @Override
  public void losePower(String node) {
    process(node).losePower();
  }

  @Override
  public void pause(String node) {
    process(node).pause();
  }

  @Override
  public void resume(String node) {
    process(node).resume();
  }

  @Override
  public void leave(String node) {
    process(node).command(new Command.Leave());
    if (!await(() -> !process(node).running(), LEAVE_TIMEOUT)) {
      throw new ScriptFailed(node + " did not stop in time");
    }
  }

  @Override
  public void wipe(String node) {
    process(node).disk().wipe();
  }

  @Override
  public void drain(String node) {
    // The request id is 0 because the response is not needed.
    process(node).command(new Command.Drain(0, true));
  }

  @Override
  public void forceLeave(String node, String member) {
    process(node).command(new Command.ForceLeave(0, member));
  }

  @Override
  public void tag(String node, String key, String value) {
    Map<String, String> nodeTags = tags.computeIfAbsent(node, name -> new LinkedHashMap<>());
    nodeTags.put(key, value);
    process(node).command(new Command.SetMetadata(Metadata.of(nodeTags)));
  }

  @Override
  public List<String> awake() {
    return processes.values().stream()
        .filter(process -> process.running() && !process.paused())
        .map(SimProcess::name)
        .toList();
  }

  @Override
  public List<Member> members(String node) {
    return process(node).members();
  }

  @Override
  public Delivery.Explained explain(String node, String member) {
    return (Delivery.Explained) answer(node, requestId -> new Command.Explain(requestId, member));
  }

  @Override
  public ScriptGroup group() {
    return group;
  }

  @Override
  public Delivery ask(String node, LongFunction<Command.OfGroup> command) {
    return answer(node, command);
  }

  private Delivery answer(String node, LongFunction<? extends Command> command) {
    AtomicReference<@Nullable Delivery> answer = new AtomicReference<>();
    process(node).ask(command, answer::set);
    if (!await(() -> answer.get() != null, ANSWER_TIMEOUT)) {
      throw new ScriptFailed(node + " does not answer");
    }
    return Objects.requireNonNull(answer.get());
  }

  @Override
  public boolean await(BooleanSupplier condition, Duration limit) {
    long until = simulation.queue().nowNanos() + limit.toNanos();
    return simulation.queue().runUntil(condition, until);
  }

  @Override
  public void pass(Duration time) {
    simulation.runFor(time.toNanos());
  }

  @Override
  public World.Faults faults() {
    return this;
  }

  @Override
  public void split(List<String> side) {
    BitSet indices = new BitSet();
    side.forEach(node -> indices.set(process(node).index()));
    simulation.network().split(indices);
  }

  @Override
  public void cut(String from, String to) {
    simulation.network().cut(process(from).index(), process(to).index());
  }

  @Override
  public void heal() {
    simulation.network().healAll();
  }

  /// Returns the trace lines recorded since the last call, and clears them.
  @Override
  public List<String> happened() {
    List<String> lines = List.copyOf(traceLines);
    traceLines.clear();
    return lines;
  }

  @Override
  public void close() {
    // A simulation holds no external resources.
  }

  private SimProcess process(String node) {
    SimProcess process = processes.get(node);
    if (process == null) {
      throw new ScriptFailed(node + " was never started");
    }
    return process;
  }
}
