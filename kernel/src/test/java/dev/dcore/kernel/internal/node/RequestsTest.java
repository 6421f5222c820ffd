package dev.dcore.kernel.internal.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RequestsTest {
  private static final Address SELF = new Address("self", 1);
  private static final Address PEER = new Address("peer", 2);
  private static final Address OTHER = new Address("other", 3);
  private static final NodeId SELF_ID = new NodeId(0, 1);
  private static final NodeId PEER_ID = new NodeId(0, 2);
  private static final NodeId OTHER_ID = new NodeId(0, 3);
  private static final byte[] BODY = {1};

  /// Wraps `Requests` with ids that start at 1, and records the messages sent and the outcomes.
  private static final class Node {
    final List<RequestMessage> sent = new ArrayList<>();
    final List<RequestMessage> control = new ArrayList<>();
    final List<Address> to = new ArrayList<>();
    final List<Outcome> outcomes = new ArrayList<>();
    long nowNanos;
    long ids;
    final Requests requests =
        new Requests(
            SELF,
            () -> nowNanos,
            () -> ++ids,
            (_, _, message) -> control.add(message),
            (address, _, message) -> {
              to.add(address);
              sent.add(message);
            },
            Runnable::run);

    void call(NodeId id, Address address) {
      requests.call(id, address, "subject", BODY, 50, outcomes::add);
    }

    void wake(long now) {
      nowNanos = now;
      requests.onWoken();
    }
  }

  private static RequestMessage reply(boolean accepted) {
    return new RequestMessage.Reply(1, accepted, BODY, Refusal.received(0, "no"));
  }

  @Test
  void requestsAndRepliesOfAJoinShareTheProtocolsStream() {
    Node node = new Node();
    node.requests.call(NodeId.NONE, SELF, "secrets", BODY, 50, _ -> {});
    node.requests.onMessage(
        NodeId.NONE, SELF_ID, new RequestMessage.Request(1, "secrets", SELF, BODY, 1));
    assertEquals(2, node.control.size());
    assertEquals(List.of(), node.sent);
  }

  @Test
  void aCallIsSentOnceAndTimed() {
    Node node = new Node();
    node.nowNanos = 100;
    node.call(PEER_ID, PEER);

    assertEquals(List.of(PEER), node.to);
    assertEquals(List.of(new RequestMessage.Request(1, "subject", SELF, BODY, 2)), node.sent);
    assertEquals(150, node.requests.deadlineNanos());
    node.wake(149);
    assertEquals(List.of(), node.outcomes);
    node.wake(150);
    assertEquals(List.of(new Outcome.Indeterminate("no answer in time")), node.outcomes);
  }

  /// Tries every ordered pair of events that can complete a call, while a second call is pending.
  @Test
  void eachCallHasTheOutcomeOfWhatComesFirst() {
    List<Consumer<Node>> ends =
        List.of(
            node -> node.requests.onMessage(PEER_ID, SELF_ID, reply(true)),
            node -> node.requests.onMessage(PEER_ID, SELF_ID, reply(false)),
            node -> node.requests.onStreamFull(PEER, 1),
            node -> node.requests.onStreamClosed(PEER, "reset"),
            node -> node.wake(50));
    List<Class<? extends Outcome>> expected =
        List.of(
            Outcome.Ok.class,
            Outcome.Rejected.class,
            Outcome.Rejected.class,
            Outcome.Indeterminate.class,
            Outcome.Indeterminate.class);
    for (int first = 0; first < ends.size(); first++) {
      for (int second = 0; second < ends.size(); second++) {
        Node node = new Node();
        node.call(PEER_ID, PEER);
        node.nowNanos = 1;
        node.call(OTHER_ID, OTHER);
        ends.get(first).accept(node);
        ends.get(second).accept(node);

        assertEquals(1, node.outcomes.size());
        assertInstanceOf(expected.get(first), node.outcomes.getFirst());
        node.wake(51);
        assertEquals(2, node.outcomes.size());
      }
    }
  }

  @Test
  void aLocalCallTimesOutToo() {
    Node node = new Node();
    List<Consumer<Outcome>> late = new ArrayList<>();
    assertTrue(node.requests.serve("slow", (_, _, answer) -> late.add(answer)));
    node.requests.callSelf(PEER_ID, "slow", BODY, 50, node.outcomes::add);
    node.wake(50);
    late.getFirst().accept(new Outcome.Ok(BODY));

    assertEquals(List.of(new Outcome.Indeterminate("no answer in time")), node.outcomes);
    assertEquals(List.of(), node.sent);
  }

  @Test
  void onlyTheNodeThatWasAskedMayAnswer() {
    Node node = new Node();
    node.call(PEER_ID, PEER);
    node.requests.onMessage(OTHER_ID, SELF_ID, reply(true));
    assertEquals(List.of(), node.outcomes);
    node.requests.onMessage(PEER_ID, SELF_ID, reply(true));
    assertEquals(1, node.outcomes.size());
  }

  @Test
  void aCallAboveTheLimitIsRejectedAndNotSent() {
    Node node = new Node();
    for (int i = 0; i <= Requests.PENDING_MAX; i++) {
      node.call(PEER_ID, PEER);
    }
    assertEquals(List.of(new Outcome.Rejected("10000 requests are pending")), node.outcomes);
    assertEquals(Requests.PENDING_MAX, node.sent.size());
  }

  @Test
  void aRequestIsAnsweredAtItsReplyAddress() {
    Node node = new Node();
    assertTrue(
        node.requests.serve("known", (_, body, answer) -> answer.accept(new Outcome.Ok(body))));
    node.requests.onMessage(
        PEER_ID, SELF_ID, new RequestMessage.Request(5, "known", OTHER, BODY, 1));
    node.requests.onMessage(
        PEER_ID, SELF_ID, new RequestMessage.Request(6, "unknown", PEER, BODY, 1));

    assertEquals(List.of(OTHER, PEER), node.to);
    RequestMessage.Reply served = (RequestMessage.Reply) node.sent.getFirst();
    assertTrue(served.id() == 5 && served.accepted());
    assertArrayEquals(BODY, served.body());
    RequestMessage.Reply refused = (RequestMessage.Reply) node.sent.getLast();
    assertTrue(refused.id() == 6 && refused.refusal().sentence().contains("unknown"));
  }

  @Test
  void whatIsSentToAnEarlierNodeAtTheSameAddressIsNotServed() {
    Node sender = new Node();
    for (NodeId to : List.of(OTHER_ID, PEER_ID)) {
      sender.requests.call(to, PEER, "subject", new byte[] {(byte) to.low()}, 50, _ -> {});
      sender.requests.tell(to, PEER, "subject", new byte[] {(byte) to.low()});
    }
    Node peer = new Node();
    List<Long> served = new ArrayList<>();
    assertTrue(peer.requests.serve("subject", (_, body, _) -> served.add((long) body[0])));

    sender.sent.forEach(message -> peer.requests.onMessage(SELF_ID, PEER_ID, message));

    assertEquals(List.of(PEER_ID.low(), PEER_ID.low()), served);
  }
}
