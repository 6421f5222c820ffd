package dev.dcore.kernel.errors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.messaging.RequestMessage;
import dev.dcore.kernel.messaging.RequestMessages;
import dev.dcore.kernel.store.ClientMessage;
import dev.dcore.kernel.store.ClientMessages;
import dev.dcore.kernel.store.ClientReply;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalTest {
  /// A message that means `STORE_FULL` in release 0.2. Most tests here pair it with another code.
  private static final String FULL = "the store is full: it holds 9 of at most 8 bytes";

  /// [RequestMessage.Reply] as release 0.2 reads and writes it.
  private record ReleasedReply(long id, boolean accepted, byte[] body, String reason) {
    static final RecordCodec<ReleasedReply> CODEC = RecordCodec.plain("reply", ReleasedReply.class);
  }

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
  void aReleasedNodeReadsTheSentence() throws MalformedFrame {
    byte[] bytes = RequestMessages.TABLE.encode(reply(new Refusal(ErrorCode.TIMEOUT, "late")));

    assertEquals("late", ReleasedReply.CODEC.decode(bytes).reason());
  }

  @Test
  void theSentencesOfAReleasedNodeGetTheirCodes() throws MalformedFrame {
    assertEquals(ErrorCode.STORE_FULL, fromReleased(FULL));
    assertEquals(ErrorCode.UNSUPPORTED, fromReleased("no handler for \"census\""));
    assertEquals(ErrorCode.UNSUPPORTED, fromReleased("a command cannot be read: type 77"));
    assertEquals(ErrorCode.TIMEOUT, fromReleased("a new voter did not catch up: repeat this"));
    assertEquals(ErrorCode.FAILED_PRECONDITION, fromReleased("anything else"));
  }

  /// With [ErrorCode#UNAVAILABLE] a client would give up, although another node may lead.
  @Test
  void aReleasedNodeWithoutAStoreSendsTheClientOn() throws MalformedFrame {
    record NotLeader(String reason, NodeId leader) {}
    record Reply(long call, byte[] reply) {}
    NotLeader sent = new NotLeader("the replicated store has not begun: it waits", NodeId.NONE);
    byte[] typed =
        Bytes.joined(new byte[] {3}, RecordCodec.plain("", NotLeader.class).encode(sent));
    byte[] bytes = RecordCodec.plain("", Reply.class).encode(new Reply(1, typed));

    ClientReply reply = ((ClientMessage.Reply) ClientMessages.TABLE.decode(121, bytes)).reply();
    assertEquals(new Refusal(ErrorCode.FAILED_PRECONDITION, sent.reason()), reply.refusal());
  }

  @Test
  void aCodeOfALaterReleaseIsStillARefusal() {
    assertEquals(new Refusal(ErrorCode.FAILED_PRECONDITION, FULL), Refusal.received(999, FULL));
  }

  private static RequestMessage.Reply reply(Refusal why) {
    return new RequestMessage.Reply(1, false, new byte[0], why.packed());
  }

  private static ErrorCode fromReleased(String sentence) throws MalformedFrame {
    byte[] bytes = ReleasedReply.CODEC.encode(new ReleasedReply(1, false, new byte[0], sentence));
    int type = RequestMessages.TABLE.typeOf(reply(Refusal.NONE));
    return ((RequestMessage.Reply) RequestMessages.TABLE.decode(type, bytes)).refusal().code();
  }

  private static <M> M overTheWire(MessageTable<M> table, M message) throws MalformedFrame {
    return table.decode(table.typeOf(message), table.encode(message));
  }
}
