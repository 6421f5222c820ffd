package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that our Raft and MicroRaft return byte-identical results for sequential commands and
/// queries when there are no faults.
@Tag("slow")
final class BothRaftsTest {
  private static final int COMMANDS = 600;
  private static final int KEYS = 6;
  private static final int LEASES = 4;

  /// Both logs are padded to this position, because the elections may write different numbers of
  /// entries.
  private static final long BEGIN = 20;

  /// A request and its result.
  private record Ended(GroupRequest request, Object ended) {}

  @Test
  void serialCommandsHaveTheSameResults() {
    SimulatedGroup ours = new SimulatedGroup(3, 3, 3);
    ours.startAll();
    ours.runFor(5);
    MicroRaftRun theirs = new MicroRaftRun(3, 3);
    theirs.startAll();

    List<Ended> here = run(request -> ours.request(ours.leader(), request));
    List<Ended> there = run(theirs::ask);

    assertEquals(List.of(), theirs.violations());
    assertEquals(here.size(), there.size());
    for (int i = 0; i < here.size(); i++) {
      assertAlike(here.get(i), there.get(i));
    }
  }

  private static void assertAlike(Ended here, Ended there) {
    String asked = here.request() + " ended " + here.ended() + " and " + there.ended();
    switch (here.ended()) {
      case Applied.Executed(long position, byte[] result, var _) -> {
        Applied.Executed other = (Applied.Executed) there.ended();
        assertEquals(position, other.position(), asked);
        assertArrayEquals(result, other.result(), asked);
      }
      case ClientReply.Answered(long position, byte[] result) -> {
        ClientReply.Answered other = (ClientReply.Answered) there.ended();
        assertEquals(position, other.position(), asked);
        assertArrayEquals(result, other.result(), asked);
      }
      default -> assertEquals(here.ended(), there.ended(), asked);
    }
  }

  private static List<Ended> run(Function<GroupRequest, GroupAnswer> store) {
    byte[] beginning = KvMessages.MUTATIONS.encode(new KvOp.Put(new byte[] {'b'}, new byte[0]));
    long position = 0;
    while (position < BEGIN) {
      position = write(store, Operation.Execute.once(beginning)).position();
      assertTrue(position <= BEGIN, "it has begun already");
    }
    byte[] end = KvMessages.MUTATIONS.encode(KvOp.Delete.of(new byte[] {'b'}));
    write(store, Operation.Execute.once(end));
    Applied.Opened opened = (Applied.Opened) write(store, new Operation.OpenSession(7));
    Script script = new Script(opened.session());
    List<Ended> all = new ArrayList<>();
    for (int i = 0; i < COMMANDS; i++) {
      GroupRequest request = script.next();
      all.add(
          new Ended(
              request,
              switch (store.apply(request)) {
                case GroupAnswer.Replied(ClientReply.Written(Applied applied)) -> applied;
                case GroupAnswer.Replied(ClientReply other) -> other;
                case GroupAnswer other -> other;
              }));
    }
    return all;
  }

  private static Applied write(Function<GroupRequest, GroupAnswer> store, Operation operation) {
    GroupAnswer.Replied answer = (GroupAnswer.Replied) store.apply(request(operation));
    return ((ClientReply.Written) answer.reply()).applied();
  }

  private static GroupRequest request(Operation operation) {
    return new GroupRequest.Call(new ClientCall.Write(operation));
  }

  /// Generates the same sequence of commands on every run.
  private static final class Script {
    private final Choices choices = Choices.seeded(5, "serial");
    private final Choice kind = choices.choice("kind");
    private final Choice key = choices.choice("key");
    private final Choice lease = choices.choice("lease");
    private final Choice revision = choices.choice("revision");
    private final Choice again = choices.choice("again");
    private final SessionId session;
    private long sequence;
    private int values;

    Script(SessionId session) {
      this.session = session;
    }

    GroupRequest next() {
      if (kind.chance(0.1)) {
        KvQuery query =
            kind.chance(0.5)
                ? new KvQuery.Scan(KeyRange.ALL, 100, false, 0)
                : new KvQuery.Leases(0, 100);
        return new GroupRequest.Call(new ClientCall.Query(KvMessages.QUERIES.encode(query), true));
      }
      byte[] command = KvMessages.MUTATIONS.encode(mutation());
      if (again.chance(0.3)) {
        return request(Operation.Execute.once(command));
      }
      // Some sequence numbers are duplicates, and some are older than the session's window.
      sequence = again.chance(0.1) ? Math.max(1, sequence - again.below(3)) : sequence + 1;
      long incomplete = Math.max(1, sequence - 1);
      return request(new Operation.Execute(session, sequence, incomplete, command));
    }

    private KvMutation mutation() {
      byte[] name = {'k', (byte) ('0' + key.below(KEYS))};
      byte[] value = {'v', (byte) ++values};
      long id = 1L + lease.below(LEASES);
      return switch (kind.below(9)) {
        case 0, 1 -> new KvOp.Put(name, value);
        case 2 -> new KvOp.Put(name, value, id);
        case 3 -> KvOp.Delete.of(name);
        case 4 -> new KvOp.Delete(new KeyRange(name, Arrays.copyOf(new byte[] {'k', '9'}, 2)));
        case 5 -> KvMutation.Txn.create(name, value);
        case 6 -> KvMutation.Txn.compareAndSet(name, new byte[] {'v', (byte) (values - 9)}, value);
        case 7 ->
            kind.chance(0.6)
                ? new KvMutation.GrantLease(id, Duration.ofHours(1).toNanos())
                : new KvMutation.RevokeLease(id);
        default -> new KvMutation.Compact(revision.below(200));
      };
    }
  }
}
