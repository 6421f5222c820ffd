package dev.dcore.kernel.internal.store.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.transport.Address;
import org.junit.jupiter.api.Test;

class GuardedCallTest {
  @Test
  void aPipelinedWriteKeepsItsGuardAndItsOrderBetweenNodes() throws MalformedFrame {
    var command = new Operation.Execute(new SessionId(1, 2), 5, 4, new byte[] {9});
    var call = new ClientCall.Guarded(new byte[] {7}, new ClientCall.WriteAfter(command, 4));
    ClientMessage sent = new ClientMessage.Call(1, new Address("127.0.0.1", 1), call);

    var table = ClientMessages.TABLE;
    var received = (ClientMessage.Call) table.decode(table.typeOf(sent), table.encode(sent));

    var guarded = (ClientCall.Guarded) received.what();
    assertArrayEquals(call.guard(), guarded.guard());
    assertEquals(4, ((ClientCall.WriteAfter) guarded.call()).previous());
  }
}
