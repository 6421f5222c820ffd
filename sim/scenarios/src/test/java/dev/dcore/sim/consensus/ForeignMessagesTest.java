package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.DroppedMessages.Reason;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Frames;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.wire.MessageDraws;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.Endpoint;
import dev.dcore.sim.transport.NetworkTap;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/// Sends a replicated store messages from nodes outside its group, and impossible messages from its
/// own voters. Every message type of its protocols is sent with random, observed and extreme
/// values. The store must still accept writes, including after all its nodes restart.
@Tag("soak")
final class ForeignMessagesTest {
  private static final int SEEDS = 6;

  /// How many messages of each type are sent, each to a random node.
  private static final int TIMES = 12;

  /// The size of the group number that is appended to each message.
  private static final int MARK_BYTES = 9;

  /// Higher than any term that real elections could reach.
  private static final long HIGHEST_TERMS = 1L << 41;

  private static final NodeId STRANGER = new NodeId(9, 9);
  private static final Address OUTSIDE = new Address("outside", 7946);

  @Seeds(SEEDS)
  void storeGoesOnWhateverStrangersSay(long seed) {
    Told told = new Told(seed);
    told.begin();
    told.say(STRANGER, false);
    told.say(told.client, false);
    told.expectWrites("after strangers");
    told.expectDropped(Reason.STRANGER);
    told.restart(() -> told.say(STRANGER, false));
    told.expectWrites("after a start among strangers");
  }

  @Seeds(SEEDS)
  void storeGoesOnWhateverImpossibleThingsItsOwnVotersSay(long seed) {
    Told told = new Told(seed);
    told.begin();
    for (int voter = 1; voter <= 3; voter++) {
      told.say(SimulatedGroup.id(voter), true);
    }
    told.expectWrites("after impossible messages");
    told.expectDropped(Reason.FUTURE_TERM);
    told.restart(() -> told.say(SimulatedGroup.id(2), true));
    told.expectWrites("after a start among impossible messages");
  }

  @Seeds(SEEDS)
  void storeGoesOnWhateverItsClientsAsk(long seed) {
    Told told = new Told(seed);
    told.begin();
    told.askNonsense();
    told.expectWrites("after nonsense");
    told.restart(told::askNonsense);
    told.expectWrites("after a start with nonsense");
  }

  /// One simulated run, which also acts as the endpoint that sends the forged messages.
  private static final class Told implements NetworkTap, Endpoint, Observer {
    private final SimulatedGroup group;
    private final MessageDraws draws;
    private final Choice choice;
    private final Transport transport;
    private final Set<Reason> dropped = EnumSet.noneOf(Reason.class);
    private NodeId client = NodeId.NONE;
    private byte[] mark = {};
    private int label;
    private long cluster;
    private long counter = 1L << 40;
    private int writes;

    Told(long seed) {
      group = new SimulatedGroup(seed, 4, 3);
      Choices choices = Choices.seeded(seed, "foreign");
      draws = new MessageDraws(choices.choice("message"));
      choice = choices.choice("what");
      group.simulation.network().tap(this);
      group.simulation.observe(Observer.both(group, this));
      transport = group.simulation.network().open(this);
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof RaftTrace.Dropped(var _, Reason reason, long _)) {
        dropped.add(reason);
      }
    }

    /// Shows that the messages reached the replicas.
    void expectDropped(Reason reason) {
      assertTrue(dropped.contains(reason), "dropped only for " + dropped);
    }

    void begin() {
      group.startAll();
      SimProcess outside = group.client();
      client = SimulatedGroup.id(1 + outside.index());
      group.runFor(5);
      expectWrites("at first");
    }

    /// Observes the Raft traffic between the real nodes.
    @Override
    public void streamFrame(int from, int to, byte[] bytes) {
      try {
        Frame frame = Frame.ofStreamFrame(bytes);
        if (from != index() && RaftMessages.TABLE.knows(frame.type())) {
          byte[] body = frame.body().copy();
          label = frame.label();
          cluster = frame.cluster();
          mark = Arrays.copyOfRange(body, body.length - MARK_BYTES, body.length);
          draws.hear(frame.type(), Arrays.copyOf(body, body.length - MARK_BYTES));
        }
      } catch (MalformedFrame e) {
        throw new AssertionError(e);
      }
    }

    /// Sends every type of Raft message to the nodes of the group.
    ///
    /// @param impossible whether to send only messages that no correct node would send
    void say(NodeId from, boolean impossible) {
      for (int type : draws.types()) {
        for (int i = 0; i < TIMES && RaftMessages.TABLE.knows(type); i++) {
          byte[] drawn = draws.next(type);
          byte[] body = i % 3 == 0 ? inHighestTerm(drawn) : drawn;
          if (!impossible || isImpossible(type, body)) {
            send(from, type, body);
          }
          if (choice.chance(0.1)) {
            group.simulation.runFor(Duration.ofMillis(20).toNanos());
          }
        }
      }
    }

    /// Overrides the term by appending the field again, since the last occurrence wins.
    private static byte[] inHighestTerm(byte[] body) {
      ByteBuffer out = ByteBuffer.allocate(body.length + 10).put(body).put((byte) (1 << 3));
      for (long left = RaftMessage.NUMBERS_END - 1; left != 0; left >>>= 7) {
        out.put((byte) (left > 0x7F ? left | 0x80 : left));
      }
      return Arrays.copyOf(out.array(), out.position());
    }

    private static boolean isImpossible(int type, byte[] body) {
      try {
        return RaftMessages.TABLE.decode(type, body).term() > HIGHEST_TERMS;
      } catch (MalformedFrame _) {
        return true;
      }
    }

    /// Sends well-formed client calls that carry nonsensical requests.
    void askNonsense() {
      List<Long> numbers = List.of(1L, 2L, 1L << 40, Long.MAX_VALUE - 1, Long.MAX_VALUE);
      for (int i = 0; i < 10 * TIMES; i++) {
        byte[] nonsense = new byte[choice.below(40)];
        for (int at = 0; at < nonsense.length; at++) {
          nonsense[at] = (byte) (choice.chance(0.5) ? choice.below(12) : choice.bits());
        }
        long first = numbers.get(choice.below(numbers.size()));
        long session = numbers.get(choice.below(numbers.size()));
        Operation operation =
            new Operation.Execute(new SessionId(session, 3), first, first, nonsense);
        ClientCall call =
            switch (choice.below(4)) {
              case 0 -> new ClientCall.Write(Operation.Execute.once(nonsense));
              case 1 -> new ClientCall.Write(operation);
              case 2 -> new ClientCall.Query(nonsense, choice.chance(0.5));
              default -> new ClientCall.AskLeader(nonsense);
            };
        ClientMessage message = new ClientMessage.Call(i + 1L, OUTSIDE, call);
        send(client, ClientMessages.TABLE.typeOf(message), ClientMessages.TABLE.encode(message));
        SimProcess any = group.node(1 + choice.below(4));
        if (any.running()) {
          long _ = group.ask(any, new GroupRequest.Watch(nonsense));
        }
      }
    }

    private void send(NodeId from, int type, byte[] body) {
      byte[] marked = Arrays.copyOf(body, body.length + mark.length);
      System.arraycopy(mark, 0, marked, body.length, mark.length);
      sendRaw(from, type, marked);
    }

    private void sendRaw(NodeId from, int type, byte[] body) {
      Frame frame = new Frame(type, label, cluster, from, 1, ++counter, Slice.of(body));
      Address to = group.node(1 + choice.below(4)).address();
      transport.sendStream(to, 0, Frames.onStream(frame).toStreamFrame());
    }

    void expectWrites(String when) {
      for (int node = 1; node <= 4; node++) {
        group.put(group.node(node), "key", when + ++writes);
      }
      for (int node = 1; node <= 4; node++) {
        assertEquals("", group.status(group.node(node)).stopped(), when);
      }
    }

    /// Restarts all nodes.
    ///
    /// @param meanwhile runs before a leader has been elected
    void restart(Runnable meanwhile) {
      group.simulation.processes().stream().filter(SimProcess::running).forEach(SimProcess::kill);
      group.startAll();
      group.simulation.runFor(Duration.ofMillis(300).toNanos());
      meanwhile.run();
      group.runFor(8);
    }

    @Override
    public Address address() {
      return OUTSIDE;
    }

    @Override
    public int index() {
      return 99;
    }

    @Override
    public boolean alive() {
      return true;
    }

    @Override
    public void receive(TransportEvent event) {}
  }
}
