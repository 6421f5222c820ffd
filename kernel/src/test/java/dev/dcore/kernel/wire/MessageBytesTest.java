package dev.dcore.kernel.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.WireFormat;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.events.EventMessages;
import dev.dcore.kernel.internal.membership.stable.StableMessage;
import dev.dcore.kernel.internal.membership.stable.StableMessages;
import dev.dcore.kernel.internal.membership.swim.Profile;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks wire compatibility: old messages stay readable forever, and fields added by a newer
/// version are skipped.
class MessageBytesTest {
  private static final int UNKNOWN_FIELD = 31;
  private static final int LARGEST_FIELD = (1 << 29) - 1;

  static List<Sample<?>> samples() {
    return Samples.all();
  }

  @Test
  void everyMessageTypeHasASample() {
    List<Integer> codes =
        IntStream.range(-1, 300)
            .filter(
                code ->
                    SwimMessages.TABLE.knows(code)
                        || RequestMessages.TABLE.knows(code)
                        || EventMessages.TABLE.knows(code)
                        || StableMessages.TABLE.knows(code)
                        || RaftMessages.TABLE.knows(code))
            .boxed()
            .toList();
    List<Integer> sampled = new ArrayList<>();
    Samples.swim().forEach(each -> sampled.add(SwimMessages.TABLE.typeOf(each.message())));
    Samples.requests().forEach(each -> sampled.add(RequestMessages.TABLE.typeOf(each.message())));
    Samples.events().forEach(each -> sampled.add(EventMessages.TABLE.typeOf(each.message())));
    StableSamples.messages()
        .forEach(each -> sampled.add(StableMessages.TABLE.typeOf(each.message())));
    RaftSamples.all().forEach(each -> sampled.add(RaftMessages.TABLE.typeOf(each.message())));
    Collections.sort(sampled);
    assertEquals(codes, sampled);
  }

  @ParameterizedTest
  @MethodSource("samples")
  void bytesArePinned(Sample<?> sample) throws Exception {
    Golden.check(sample.name(), sample.bytes());
    byte[] golden = Golden.read(sample.name());
    assertArrayEquals(golden, sample.canonical(golden));
  }

  /// Omits messages that contain byte arrays. The test above compares those by their encoding.
  static List<Sample<?>> comparable() {
    return Samples.all().stream().filter(sample -> !hasBytes(sample.message())).toList();
  }

  private static boolean hasBytes(Object message) {
    return message instanceof RequestMessage
        || message instanceof StableMessage.WholeView
        || message instanceof RaftMessage.Append
        || message instanceof RaftMessage.AskChunk
        || message instanceof RaftMessage.Chunk;
  }

  @ParameterizedTest
  @MethodSource("comparable")
  void whatIsWrittenIsReadAgain(Sample<?> sample) throws Exception {
    assertEquals(sample.message(), sample.decode(sample.bytes()));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void unknownFieldsOfEveryWireTypeAreSkippedAtEveryLevel(Sample<?> sample) throws Exception {
    List<Fields.Extra> extras =
        List.of(
            out -> out.writeUInt64(UNKNOWN_FIELD, -1),
            out -> out.writeFixed64(UNKNOWN_FIELD, 1),
            out -> out.writeFixed32(UNKNOWN_FIELD, 1),
            out -> out.writeByteArray(UNKNOWN_FIELD, new byte[300]),
            out -> out.writeString(LARGEST_FIELD, "from a newer version"));
    for (Fields.Extra extra : extras) {
      byte[] newer = Fields.withEverywhere(sample.bytes(), sample.shape(), extra);
      assertArrayEquals(sample.bytes(), sample.canonical(newer));
    }
  }

  /// A known field number with a different wire type counts as an unknown field, because no version
  /// ever changes a field's type.
  @ParameterizedTest
  @MethodSource("samples")
  void aKnownNumberWithAnotherTypeIsSkipped(Sample<?> sample) throws Exception {
    byte[] newer =
        Fields.withEverywhere(sample.bytes(), sample.shape(), out -> out.writeFixed32(1, 77));
    assertArrayEquals(sample.bytes(), sample.canonical(newer));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void groupsAreRefusedAtEveryLevel(Sample<?> sample) {
    for (int type : List.of(WireFormat.WIRETYPE_START_GROUP, WireFormat.WIRETYPE_END_GROUP)) {
      byte[] grouped =
          Fields.withEverywhere(
              sample.bytes(), sample.shape(), out -> out.writeTag(UNKNOWN_FIELD, type));
      assertThrows(MalformedFrame.class, () -> sample.decode(grouped));
    }
  }

  /// Pins the required fields. All other fields default to zero, empty or none, so a later version
  /// may omit them.
  @Test
  void theFieldsThatMustBeThereArePinned() {
    TreeSet<String> required = new TreeSet<>();
    for (Sample<?> sample : Samples.all()) {
      for (Fields.Lacking lacking : Fields.withoutEach(sample.bytes(), sample.shape())) {
        try {
          sample.decode(lacking.body());
        } catch (MalformedFrame e) {
          required.add(lacking.record() + " " + lacking.field());
        }
      }
    }
    assertEquals(
        List.of(
            "accept 3",
            "accept 5",
            "accepted 3",
            "accusation 2",
            "address 1",
            "address 2",
            "append 1",
            "append 2",
            "ask tail 1",
            "claim 1",
            "claim 2",
            "claim 3",
            "configuration 1",
            "doubt 2",
            "entry 1",
            "entry 2",
            "entry 4",
            "event 1",
            "event 2",
            "event 3",
            "event 4",
            "event name 1",
            "event name 2",
            "join 1",
            "learn 2",
            "newcomer 1",
            "newcomer 2",
            "notice 1",
            "offer 1",
            "offer 4",
            "old event 1",
            "pre vote 1",
            "prepare 3",
            "profile 1",
            "profile 2",
            "promise 3",
            "promise 5",
            "reconcile 1",
            "refused 3",
            "request 2",
            "request 3",
            "request vote 1",
            "stable member 1",
            "stable member 2",
            "stable member 3",
            "stable view 1",
            "stable view 2",
            "stable view 3",
            "state entry 1",
            "state entry 2",
            "stream ping 3",
            "tag 1",
            "tail is 1",
            "tail is 7",
            "voter 1",
            "welcome 1"),
        List.copyOf(required));
  }

  /// Decodes the older format, in which a refusal did not name the seed.
  @Test
  void aRefusedJoinOfAnOlderVersion() throws Exception {
    assertEquals(
        new SwimMessage.JoinRefused(Optional.empty(), "the name n1 is taken", false),
        SwimMessages.TABLE.decode(8, Golden.read("8-join-refused-without-seed")));
  }

  @Test
  void aReasonToRefuseAJoinIsOneLineWithoutCommandsToATerminal() {
    assertEquals(
        "the name  [2J n1",
        new SwimMessage.JoinRefused(Optional.empty(), "the name\n\u001b[2J\u009bn1", false)
            .reason());
  }

  @Test
  void addressOfAMemberNamesNoInterfaceOfItsMachine() {
    Profile profile = new Profile("n1", new Address("fe80::1%eth0", 7000), Metadata.EMPTY);
    byte[] body = SwimMessages.PROFILE.encode(profile);

    assertThrows(MalformedFrame.class, () -> SwimMessages.PROFILE.decode(body));
  }

  @Test
  void listsHaveABound() {
    byte[] accusation = {16, 1};
    byte[] over =
        Fields.build(
            out -> {
              for (int i = 0; i <= 1 << 17; i++) {
                out.writeByteArray(4, accusation);
              }
            });
    MalformedFrame thrown =
        assertThrows(MalformedFrame.class, () -> SwimMessages.TABLE.decode(4, over));
    assertEquals("gossip: a list of over 131072 elements", thrown.reason());
  }

  @Test
  void unknownTypesAndConstantsAreRefused() {
    assertThrows(MalformedFrame.class, () -> SwimMessages.TABLE.decode(200, new byte[0]));
    assertThrows(MalformedFrame.class, () -> SwimMessages.TABLE.decode(-1, new byte[0]));
    byte[] state = Fields.build(out -> out.writeUInt64(4, 9));
    assertThrows(MalformedFrame.class, () -> SwimMessages.EVIDENCE.decode(state));
  }

  @Test
  void anIdHasSixteenBytes() throws Exception {
    byte[] shortId = Fields.build(out -> out.writeByteArray(1, new byte[15]));
    assertThrows(MalformedFrame.class, () -> SwimMessages.EVIDENCE.decode(shortId));
    assertEquals(NodeId.NONE, SwimMessages.EVIDENCE.decode(new byte[0]).target());
  }
}
