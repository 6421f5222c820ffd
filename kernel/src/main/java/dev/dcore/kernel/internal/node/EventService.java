package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.events.EventMessage;
import dev.dcore.kernel.internal.membership.events.EventMessages;
import dev.dcore.kernel.internal.membership.events.Events;
import dev.dcore.kernel.internal.membership.events.EventsEffect;
import dev.dcore.kernel.internal.membership.events.EventsInput;
import dev.dcore.kernel.internal.membership.events.UserEvent;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.transport.Address;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Connects the [Events] protocol to the network, a timer and the application. That protocol
/// gossips the application's events to all members.
///
/// Invariant: events are sent only while the node is up or draining. A reply over a stream is sent
/// only to the address of a known member.
final class EventService implements Part {
  private final Loop loop;
  private final Swim swim;
  private final FrameRouter router;
  private final Events events;

  /// When the next gossip round is due, or `Long.MAX_VALUE` if none is scheduled.
  private long roundNanos = Long.MAX_VALUE;

  EventService(Loop loop, Swim swim, FrameRouter router) {
    this.loop = loop;
    this.swim = swim;
    this.router = router;
    this.events =
        new Events(
            new Events.Peers() {
              @Override
              public int size() {
                return swim.size();
              }

              @Override
              public List<Address> pick(int count) {
                return swim.pickPeers(count);
              }
            });
    router.add(
        new FrameRouter.Family<>(
            EventMessages.TABLE,
            EventMessages::isDatagram,
            code -> !EventMessages.isDatagram(code),
            (frame, from, message) -> onMessage(frame.sender(), from, message)));
  }

  @Override
  public long deadlineNanos() {
    return roundNanos;
  }

  @Override
  public void start(NodeIdentity identity) {
    step(new EventsInput.Start(identity));
  }

  void onSend(Command.SendEvent send) {
    if (swim.phase() != Phase.UP && swim.phase() != Phase.DRAINING) {
      String why = "the node is " + swim.phase().name().toLowerCase(Locale.ROOT) + ", not up";
      loop.deliver(new Delivery.EventSent(send.ticket(), why, 0));
      return;
    }
    step(new EventsInput.Send(send.ticket(), send.name(), send.payload(), send.coalesced()));
  }

  private void onMessage(NodeId sender, Address from, EventMessage message) {
    // A datagram's source can be forged, so replies over a stream go to the member's address.
    Address replyTo =
        switch (message) {
          case EventMessage.Spread _, EventMessage.AskTime _, EventMessage.TimeIs _ -> from;
          case EventMessage.Recent _, EventMessage.Have _, EventMessage.Missed _ ->
              memberAddress(sender);
        };
    if (replyTo != null) {
      step(new EventsInput.Received(replyTo, message));
    }
  }

  private @Nullable Address memberAddress(NodeId sender) {
    @Nullable Member member = swim.member(sender);
    return member == null ? null : member.address();
  }

  @Override
  public void onWoken() {
    if (loop.nowNanos() >= roundNanos) {
      roundNanos = Long.MAX_VALUE;
      step(new EventsInput.RoundDue());
    }
  }

  private void step(EventsInput input) {
    events.step(loop.nowNanos(), input, this::execute);
  }

  private void execute(EventsEffect effect) {
    // Skip the effect if the node has halted. The simulator may also inject a crash here.
    if (loop.stopsHere()) {
      return;
    }
    switch (effect) {
      case EventsEffect.SendDatagram(Address to, EventMessage message) ->
          router.datagram(to, EventMessages.TABLE, message);
      case EventsEffect.SendStream(Address to, EventMessage message) ->
          router.stream(to, 0, EventMessages.TABLE, message);
      case EventsEffect.SetRound(long deadline) -> roundNanos = deadline;
      case EventsEffect.Happened(UserEvent event) ->
          loop.deliver(new Delivery.EventHappened(event, nameOf(event.origin())));
      case EventsEffect.Sent(long ticket, String refused, long time) ->
          loop.deliver(new Delivery.EventSent(ticket, refused, time));
      case EventsEffect.Trace(var event) -> loop.trace(event);
    }
  }

  /// Returns a member's name, or its id if it is not in the member list.
  private String nameOf(NodeId origin) {
    @Nullable Member member = swim.member(origin);
    return member == null ? origin.toString() : member.name();
  }
}
