package dev.dcore.cli.script;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.loop.SeedSources;
import dev.dcore.io.internal.loop.StartFailed;
import dev.dcore.io.internal.loop.StateKind;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.script.ScriptFailed;
import dev.dcore.sim.script.ScriptGroup;
import dev.dcore.sim.script.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Runs a simulator script on real sockets and files, for `dcore sim script --real`. Each node has
/// its own event loop in this JVM, and listens on loopback. Pausing a node blocks its loop inside a
/// delivery callback.
public final class RealWorld implements World {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final long POLL_NANOS = 2_000_000;
  private static final String NOT_STARTED = "the node is not running";

  /// The special ticket that pauses a node. (A ticket is a request id, which the node repeats in
  /// its response.) Delivering a response with this ticket blocks the node's event loop until the
  /// node is resumed.
  private static final long PAUSE_TICKET = -1;

  /// The ticket for requests whose responses do not have to be matched by id.
  private static final long ASK_TICKET = 1;

  /// Failure detector settings that are ten times as fast as the default. The suspicion timeout
  /// stays long, so that live nodes are not declared dead when the machine is busy.
  private static final SwimConfig FAST =
      SwimConfig.DEFAULT.faster(10).with(SuspicionConfig.fixed(30));

  private final Path directory;
  private final Map<String, RealNode> nodes = new LinkedHashMap<>();
  private final ScriptGroup group = new ScriptGroup();
  private long lastTicket = ASK_TICKET;

  /// The nodes keep their data in a temporary directory, which [#close] deletes.
  public RealWorld() throws IOException {
    directory = Files.createTempDirectory("dcore-script");
  }

  @Override
  public void start(String name) {
    RealNode node = nodes.computeIfAbsent(name, this::createNode);
    node.start(nodes.values().iterator().next().address);
  }

  @Override
  public void startAlone(String name) {
    nodes.computeIfAbsent(name, this::createNode).start(null);
  }

  /// Creates a node. If the script uses a Raft group, the node must start with the id that the
  /// group expects, so its identity files are written in advance.
  private RealNode createNode(String name) {
    if (group.config() != null) {
      try {
        Path home = Files.createDirectories(directory.resolve(name));
        for (Map.Entry<String, byte[]> file : IdentityFiles.of(group.id(name)).entrySet()) {
          Files.write(home.resolve(file.getKey()), file.getValue());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return new RealNode(name);
  }

  @Override
  public ScriptGroup group() {
    return group;
  }

  @Override
  public Delivery ask(String name, LongFunction<Command.OfGroup> command) {
    return node(name).askGroup(++lastTicket, command);
  }

  @Override
  public void join(String name, String member) {
    node(name).submit(new Command.Join(Invariant.present(node(member).address, NOT_STARTED)));
  }

  @Override
  public void kill(String name) {
    node(name).stop();
  }

  @Override
  public void pause(String name) {
    node(name).pause();
  }

  @Override
  public void resume(String name) {
    node(name).resume();
  }

  @Override
  public void leave(String name) {
    RealNode node = node(name);
    node.submit(new Command.Leave());
    if (!await(() -> node.phase == Phase.DOWN, TIMEOUT)) {
      throw new ScriptFailed(name + " did not stop");
    }
    node.stop();
  }

  @Override
  public void wipe(String name) {
    delete(directory.resolve(name));
  }

  private static void delete(Path directory) {
    try {
      PrivateFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void drain(String name) {
    node(name).submit(new Command.Drain(ASK_TICKET, true));
  }

  @Override
  public void forceLeave(String name, String member) {
    node(name).submit(new Command.ForceLeave(ASK_TICKET, member));
  }

  @Override
  public void tag(String name, String key, String value) {
    RealNode node = node(name);
    node.tags.put(key, value);
    node.submit(new Command.SetMetadata(Metadata.of(node.tags)));
  }

  @Override
  public List<String> awake() {
    return nodes.values().stream()
        .filter(node -> node.loop != null && node.gate == null)
        .map(node -> node.name)
        .toList();
  }

  @Override
  public List<Member> members(String name) {
    return node(name).ask(new Command.ListMembers(ASK_TICKET), Delivery.Members.class).members();
  }

  @Override
  public Delivery.Explained explain(String name, String member) {
    return node(name).ask(new Command.Explain(ASK_TICKET, member), Delivery.Explained.class);
  }

  @Override
  public boolean await(BooleanSupplier condition, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }

  @Override
  public void pass(Duration time) {
    await(() -> false, time);
  }

  @Override
  public Faults faults() {
    return new Faults.None();
  }

  /// Returns an empty list, because a run in real time has no reproducible trace of events.
  @Override
  public List<String> happened() {
    return List.of();
  }

  @Override
  public void close() {
    nodes.values().forEach(RealNode::stop);
    delete(directory);
  }

  private RealNode node(String name) {
    RealNode node = nodes.get(name);
    if (node == null) {
      throw new ScriptFailed(name + " was never started");
    }
    return node;
  }

  private final class RealNode {
    private final String name;
    private final Map<String, String> tags = new TreeMap<>();
    private final BlockingQueue<Delivery> answers = new LinkedBlockingQueue<>();
    private @Nullable Address address;
    private @Nullable NodeLoop loop;
    private volatile Phase phase = Phase.DOWN;
    // The latch that the event loop waits on while the node is paused. Null if it is not paused.
    private volatile @Nullable CountDownLatch gate;
    // Released once the event loop has reached the gate, which means that the pause is in effect.
    private volatile CountDownLatch atGate = new CountDownLatch(1);

    RealNode(String name) {
      this.name = name;
    }

    void start(@Nullable Address seed) {
      phase = Phase.STARTING;
      int port = address == null ? 0 : address.port();
      try {
        NodeLoop started =
            NodeLoop.start(
                new NodeLoop.Options(
                    "scripted",
                    name,
                    Metadata.EMPTY,
                    new SeedSources(seed == null ? List.of() : List.of(seed), List.of(), List.of()),
                    FAST,
                    TransportKind.TCP,
                    null,
                    null,
                    Protection.COMPLETE,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    null,
                    directory.resolve(name),
                    group.config(),
                    "",
                    StateKind.MEMORY,
                    List.of(),
                    Tracer.NONE,
                    this::onDelivery),
                null);
        loop = started;
        address = started.address();
      } catch (StartFailed e) {
        throw new ScriptFailed(name + " did not start: " + e.getMessage());
      }
    }

    void submit(Command command) {
      Invariant.present(loop, NOT_STARTED).submit(command);
    }

    void stop() {
      resume();
      if (loop != null) {
        loop.close();
        loop = null;
      }
    }

    void pause() {
      atGate = new CountDownLatch(1);
      gate = new CountDownLatch(1);
      submit(new Command.ListMembers(PAUSE_TICKET));
      try {
        if (!atGate.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          throw new ScriptFailed(name + " did not pause");
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    void resume() {
      CountDownLatch currentGate = gate;
      gate = null;
      if (currentGate != null) {
        currentGate.countDown();
      }
    }

    <T extends Delivery> T ask(Command command, Class<T> answer) {
      answers.clear();
      submit(command);
      try {
        Delivery delivery = answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (delivery == null) {
          throw new ScriptFailed(name + " does not answer");
        }
        return answer.cast(delivery);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    Delivery askGroup(long ticket, LongFunction<Command.OfGroup> command) {
      submit(command.apply(ticket));
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      try {
        while (true) {
          long remainingNanos = deadline - System.nanoTime();
          Delivery delivery = answers.poll(Math.max(0, remainingNanos), TimeUnit.NANOSECONDS);
          switch (delivery) {
            case null -> throw new ScriptFailed(name + " does not answer");
            case Delivery.GroupAnswered(long responseTicket, var _)
                when responseTicket == ticket -> {
              return delivery;
            }
            case Delivery.Completed(long responseTicket, var _) when responseTicket == ticket -> {
              return delivery;
            }
            default -> {} // A late response to an earlier request.
          }
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    private void onDelivery(Delivery delivery) {
      switch (delivery) {
        case Delivery.Members(long ticket, List<Member> _) -> {
          if (ticket == PAUSE_TICKET) {
            blockUntilResumed();
          } else {
            answers.add(delivery);
          }
        }
        case Delivery.Explained _, Delivery.GroupAnswered _, Delivery.Completed _ ->
            answers.add(delivery);
        case Delivery.PhaseChanged(Phase next, String _) -> phase = next;
        case Delivery.Failed _ -> phase = Phase.DOWN;
        case Delivery.MemberChanged _,
            Delivery.JoinRefused _,
            Delivery.EventHappened _,
            Delivery.Health _,
            Delivery.EventSent _,
            Delivery.Surveyed _,
            Delivery.StoreAnswered _,
            Delivery.LeaderChanged _,
            Delivery.ReplicaSuperseded _,
            Delivery.Drained _,
            Delivery.StableViewChanged _,
            Delivery.ForcedToLeave _ -> {}
      }
    }

    private void blockUntilResumed() {
      CountDownLatch currentGate = gate;
      atGate.countDown();
      try {
        if (currentGate != null) {
          currentGate.await();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
