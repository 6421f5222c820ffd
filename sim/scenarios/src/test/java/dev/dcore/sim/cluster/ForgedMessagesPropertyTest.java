package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.membership.swim.Claim;
import dev.dcore.kernel.internal.membership.swim.Profile;
import dev.dcore.kernel.internal.membership.swim.Rumors;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Frames;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.wire.MessageDraws;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.Endpoint;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends a running cluster every type of membership, event, request and stable view message, with
/// random and extreme field values. No node may stop, and the cluster must keep working.
@Tag("soak")
final class ForgedMessagesPropertyTest {
  private static final int NODES = 4;
  private static final int EACH = 12;

  /// Higher type codes belong to consensus.
  private static final int LAST_TYPE = 95;

  private static final long PACE_NANOS = Duration.ofMillis(20).toNanos();

  /// The sender has never joined the cluster.
  @Seeds(4)
  void strangersChangeNothing(long seed) {
    Run run = new Run(seed);
    run.forge(run.stranger, run.choice.bits());

    for (SimProcess node : run.nodes) {
      assertEquals(run.names(), run.names(node, false), node::name);
    }
    run.assertWorks();
  }

  /// The sender uses the identity of a real member.
  @Seeds(4)
  void membersStopNoOther(long seed) {
    forgedByAMember(seed).assertWorks();
  }

  /// This is not a guarantee, because members are trusted not to lie. The seeds are fixed because a
  /// forged profile persists if its incarnation happens to equal the owner's.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void whatAMemberForgedIsRefuted(long seed) {
    Run run = forgedByAMember(seed);
    for (SimProcess node : run.nodes) {
      assertTrue(
          run.names(node, true).containsAll(run.names()), () -> node.name() + run.members(node));
    }
    run.assertWorks();
  }

  private static Run forgedByAMember(long seed) {
    Run run = new Run(seed);
    SimProcess member = run.nodes.removeFirst();
    run.forge(run.members(member).getFirst().id(), run.real.cluster());
    run.nodes.addFirst(member);
    run.pass(180);
    return run;
  }

  /// The forged incarnation has no boot number, which the stable view cannot represent.
  @Seeds(4)
  void aMemberThatNeverBootedStopsNoOther(long seed) {
    Run run = new Run(seed);
    Profile profile = new Profile("ghost", run.address(), Metadata.EMPTY);
    Claim ghost = new Claim(run.stranger, 1, false, SwimMessages.PROFILE.encode(profile));
    SwimMessage gossip = new SwimMessage.Gossip(new Rumors(List.of(ghost), List.of(), List.of()));
    NodeId member = run.members(run.nodes.getLast()).getFirst().id();
    int type = SwimMessages.TABLE.typeOf(gossip);

    run.send(
        member, run.real.cluster(), type, SwimMessages.TABLE.encode(gossip), run.nodes.getFirst());

    run.pass(3);
    assertTrue(run.names(run.nodes.getFirst(), false).contains("ghost"));
    run.pass(60);
    run.assertWorks();
  }

  private static final class Run implements Observer, NetworkTap, Endpoint {
    final Simulation simulation;
    final List<SimProcess> nodes = new ArrayList<>();
    final Choice choice;
    final NodeId stranger;
    private final MessageDraws draws;
    private final Transport transport;
    private final List<String> stopped = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private List<Member> members = List.of();
    private boolean streamed;
    private Frame real = new Frame(1, 0, 0, NodeId.NONE, 1, 1, Slice.of(new byte[0]));

    Run(long seed) {
      simulation = new Simulation(seed, RunChoices.plain(), false);
      choice = simulation.choices("test").choice("forger");
      stranger = new NodeId(choice.bits(), choice.bits());
      draws = new MessageDraws(simulation.choices("test").choice("messages"));
      simulation.observe(this);
      simulation.network().tap(this);
      for (int i = 1; i <= NODES; i++) {
        SimProcess node = simulation.add("test", "n" + i, List.of("n1"));
        nodes.add(node);
        node.start();
      }
      transport = simulation.network().open(this);
      pass(20);
      nodes.getFirst().command(new Command.SendEvent(1, "before", new byte[3], false));
      pass(20);
    }

    void forge(NodeId sender, long cluster) {
      for (int round = 0; round < EACH; round++) {
        for (int type : draws.types()) {
          if (type <= LAST_TYPE) {
            forge(sender, cluster, type);
            simulation.runFor(PACE_NANOS);
          }
        }
      }
      assertEquals(List.of(), stopped);
    }

    private void forge(NodeId sender, long cluster, int type) {
      send(sender, cluster, type, draws.next(type), nodes.get(choice.below(nodes.size())));
    }

    void send(NodeId sender, long cluster, int type, byte[] body, SimProcess receiver) {
      Frame frame =
          new Frame(
              type, real.label(), cluster, sender, real.boot(), choice.bits(), Slice.of(body));
      Address to = receiver.address();
      if (frame.body().length() <= Frame.DATAGRAM_BODY_BYTES_MAX) {
        transport.sendDatagram(to, Frames.datagram(frame).toDatagram());
      }
      transport.sendStream(to, 0, Frames.onStream(frame).toStreamFrame());
    }

    void assertWorks() {
      assertTrue(streamed, "no node has accepted a stream from the forger");
      assertEquals(List.of(), stopped);
      heard.clear();
      nodes.getLast().command(new Command.SendEvent(2, "after", new byte[3], false));
      pass(20);
      for (SimProcess node : nodes) {
        assertEquals(Phase.UP, node.phase());
        assertTrue(heard.contains(node.name() + " after"), () -> node.name() + " missed an event");
      }
      assertEquals(List.of(), stopped);
    }

    void pass(int seconds) {
      simulation.runFor(Duration.ofSeconds(seconds).toNanos());
    }

    List<String> names() {
      return nodes.stream().map(SimProcess::name).toList();
    }

    List<String> names(SimProcess node, boolean alive) {
      return members(node).stream()
          .filter(member -> !alive || member.alive())
          .map(Member::name)
          .sorted()
          .toList();
    }

    List<Member> members(SimProcess process) {
      process.command(new Command.ListMembers(0));
      return members;
    }

    @Override
    public void stopped(SimProcess process) {
      stopped.add(process.name());
    }

    @Override
    public void delivered(SimProcess process, Delivery delivery) {
      switch (delivery) {
        case Delivery.Members answer -> members = answer.members();
        case Delivery.Failed(String reason) -> stopped.add(process.name() + ": " + reason);
        case Delivery.EventHappened happened ->
            heard.add(process.name() + " " + happened.event().name());
        default -> {}
      }
    }

    @Override
    public void datagram(int from, byte[] frame) {
      if (from != index()) {
        try {
          hear(Frame.ofDatagram(frame));
        } catch (MalformedFrame e) {
          throw new AssertionError(e);
        }
      }
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      streamed |= from == index();
      if (from != index()) {
        try {
          hear(Frame.ofStreamFrame(frame));
        } catch (MalformedFrame e) {
          throw new AssertionError(e);
        }
      }
    }

    private void hear(Frame frame) {
      real = frame;
      draws.hear(frame.type(), frame.body().copy());
    }

    @Override
    public Address address() {
      return Simulation.address("forger");
    }

    @Override
    public int index() {
      return NODES + 1;
    }

    @Override
    public boolean alive() {
      return true;
    }

    @Override
    public void receive(TransportEvent event) {
      if (event instanceof TransportEvent.StreamReceived received) {
        transport.consumed(received.inboundStream(), received.frame().length);
      }
    }
  }
}
