package dev.dcore.kernel.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallOutboxTest {
  private static final Address OWN = new Address("node", 1);
  private static final Address PEER = new Address("peer", 1);
  private static final byte OFFER = 0x70;
  private static final byte PLAIN = 0x08;
  private static final long GROUP = 7;

  /// The ticket of each frame that was sent.
  private final List<Long> sent = new ArrayList<>();

  private final CallOutbox outbox =
      new CallOutbox(
          FrameRouterTest.wire(
              new Transport() {
                @Override
                public void sendDatagram(Address to, byte[] frame) {}

                @Override
                public void sendStream(Address to, long ticket, byte[] frame) {
                  sent.add(ticket);
                }

                @Override
                public void consumed(long inboundStream, int bytes) {}
              }),
          OWN);

  @Test
  void anOfferHoldsWhileItsProcessRuns() {
    receive(1, OFFER);
    receive(1, PLAIN);
    callTwice();
    outbox.onTurnEnded();
    assertEquals(List.of(CallOutbox.BATCH_TICKET), sent);
  }

  @Test
  void aPeerThatRestartsWithAnEarlierReleaseGetsSingleMessages() {
    receive(1, OFFER);
    callTwice();
    receive(2, PLAIN);
    callTwice();
    outbox.onTurnEnded();
    assertEquals(List.of(1L, 2L, 1L, 2L), sent);
  }

  @Test
  void aClosedStreamLosesTheHeldMessagesAndTheOffer() {
    receive(1, OFFER);
    callTwice();
    outbox.onStreamClosed(PEER);
    callTwice();
    outbox.onTurnEnded();
    assertEquals(List.of(1L, 2L), sent);
  }

  @Test
  void messagesOfTwoGroupsShareNoFrame() {
    receive(1, OFFER);
    callTwice();
    outbox.send(PEER, call(3), GROUP + 1);
    outbox.onTurnEnded();
    assertEquals(List.of(CallOutbox.BATCH_TICKET, 3L), sent);
  }

  private void receive(long boot, byte firstTag) {
    Slice body = Slice.of(new byte[] {firstTag, 1});
    outbox.onReceived(PEER, new Frame(120, 0, 0, new NodeId(1, 2), boot, 0, body), call(1));
  }

  private void callTwice() {
    outbox.send(PEER, call(1), GROUP);
    outbox.send(PEER, call(2), GROUP);
  }

  private static ClientMessage call(long number) {
    return new ClientMessage.Call(number, OWN, new ClientCall.Query(new byte[1], true));
  }
}
