package dev.dcore.kernel.errors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.MessageTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalTest {
  private static final String FULL = "the store is full: it holds 9 of at most 8 bytes";

  @Test
  void aReleasedProgramSeesOnlyTheSentence() {
    Outcome coded = new Outcome.Rejected(ErrorCode.NOT_FOUND, "no such thing");

    assertTrue(coded instanceof Outcome.Rejected(String why) && why.equals("no such thing"));
    assertEquals(new Outcome.Rejected("no such thing"), coded);
    assertEquals(new Outcome.Rejected("no such thing").hashCode(), coded.hashCode());
    assertEquals("Rejected[reason=no such thing]", coded.toString());
  }

  @Test
  void theNumbersOfTheCodesArePinned() {
    String pinned =
        "INVALID_ARGUMENT UNAUTHENTICATED PERMISSION_DENIED NOT_FOUND CONFLICT FAILED_PRECONDITION"
            + " COMPACTED LIMIT_EXCEEDED STORE_FULL UNSUPPORTED OVERLOADED UNAVAILABLE TIMEOUT"
            + " INDETERMINATE";

    assertEquals(
        pinned,
        IntStream.rangeClosed(1, 14)
            .mapToObj(number -> ErrorCode.numbered(number).orElseThrow().name())
            .collect(Collectors.joining(" ")));
  }

  @Test
  void everyCodeReachesAnotherNodeWhateverTheSentence() throws MalformedFrame {
    for (ErrorCode code : ErrorCode.values()) {
      for (String sentence : List.of("reworded", FULL, "\uFDD3 as a user wrote it")) {
        Refusal sent = new Refusal(code, sentence);
        for (ClientReply reply :
            List.of(
                new ClientReply.Rejected(code, sentence),
                new ClientReply.Stopped(code, sentence, true),
                new ClientReply.NotLeader(code, sentence, NodeId.NONE))) {
          var arrived = overTheWire(ClientMessages.TABLE, new ClientMessage.Reply(1, reply));
          assertEquals(sent, ((ClientMessage.Reply) arrived).reply().refusal());
        }
        var arrived = overTheWire(RequestMessages.TABLE, reply(sent));
        assertEquals(sent, ((RequestMessage.Reply) arrived).refusal());
      }
    }
  }

  @Test
  void aCodeOfALaterReleaseIsStillARefusal() {
    assertEquals(new Refusal(ErrorCode.FAILED_PRECONDITION, FULL), Refusal.received(999, FULL));
  }

  private static RequestMessage.Reply reply(Refusal why) {
    return new RequestMessage.Reply(1, false, new byte[0], why);
  }

  private static <M> M overTheWire(MessageTable<M> table, M message) throws MalformedFrame {
    return table.decode(table.typeOf(message), table.encode(message));
  }
}
