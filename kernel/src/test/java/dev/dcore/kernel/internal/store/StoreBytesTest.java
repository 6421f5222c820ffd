package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.wire.Golden;
import dev.dcore.kernel.wire.StoreSamples;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Pins the encoding, because log entries and cached session results must stay readable forever.
class StoreBytesTest {
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    for (Map.Entry<String, Operation> each : StoreSamples.operations().entrySet()) {
      byte[] bytes = new ReplicatedEntry(258, each.getValue()).encode();
      Golden.check("replicated-" + each.getKey(), bytes);
      byte[] golden = Golden.read("replicated-" + each.getKey());
      assertArrayEquals(golden, ReplicatedEntry.decode(golden).encode());
    }
    check("kv-mutation-", KvMessages.MUTATIONS, StoreSamples.mutations());
    check("kv-", KvMessages.ADDITIONS, Map.of("add", new KvAddition(new byte[] {'k'}, -300)));
    KvMutation.Txn keys =
        new KvMutation.Txn(List.of(), List.of(KvOp.Delete.of(new byte[] {'k'})), List.of());
    StoreTransaction.Step step = new StoreTransaction.Step(new byte[] {0, 1, 'q'}, new byte[] {4});
    check(
        "kv-",
        KvMessages.TRANSACTIONS,
        Map.of("store-transaction", new StoreTransaction(keys, List.of(step))));
    var listed = List.of(new ListedRange(KvOp.only(new byte[] {'k'}), 1, 2, 3));
    var ttls = List.of(new StoreTransaction.TimeToLive(4));
    check(
        "kv-",
        KvMessages.EXTENDED_TRANSACTIONS,
        Map.of("extended-transaction", new StoreTransaction(keys, List.of(step), listed, ttls)));
    check("kv-query-", KvMessages.QUERIES, StoreSamples.queries());
    check("kv-answer-", KvMessages.ANSWERS, StoreSamples.answers());
    for (Map.Entry<String, ClientMessage> each : StoreSamples.clientMessages().entrySet()) {
      byte[] bytes = ClientMessages.TABLE.encode(each.getValue());
      Golden.check(each.getKey(), bytes);
      int type = ClientMessages.TABLE.typeOf(each.getValue());
      assertArrayEquals(
          bytes, ClientMessages.TABLE.encode(ClientMessages.TABLE.decode(type, bytes)));
    }

    assertSampled(KvMutation.class, StoreSamples.mutations().values().stream().toList());
    assertSampled(KvQuery.class, StoreSamples.queries().values().stream().toList());
    assertSampled(Operation.class, StoreSamples.operations().values().stream().toList());
    assertSampled(ClientCall.class, StoreSamples.calls().values().stream().toList());
    assertSampled(ClientReply.class, StoreSamples.replies().values().stream().toList());
    assertEquals(9, StoreSamples.answers().size());
  }

  /// Otherwise a client from a newer release would retry until it timed out.
  @Test
  void callThatOnlyNewerReleasesKnowCanBeAnswered() throws Exception {
    Operation operation = new Operation.OpenSession(5);
    ClientMessage call =
        new ClientMessage.Call(9, new Address("10.0.0.1", 7001), new ClientCall.Write(operation));
    int type = ClientMessages.TABLE.typeOf(call);
    byte[] newer = ClientMessages.TABLE.encode(call);
    byte[] known = new ReplicatedEntry(0, operation).encode();
    int at = newer.length - (known.length - ReplicatedEntry.HEADER_BYTES) - 1;
    assertEquals(2, newer[at], "the operation's type");
    newer[at] = 99;

    assertEquals(
        new ClientMessage.Call(9, new Address("10.0.0.1", 7001), new ClientCall.Unknown()),
        ClientMessages.TABLE.decode(type, newer));
  }

  private static <M> void check(
      String prefix, MessageTable.Typed<M> codec, Map<String, ? extends M> all) throws Exception {
    for (Map.Entry<String, ? extends M> each : all.entrySet()) {
      Golden.check(prefix + each.getKey(), codec.encode(each.getValue()));
      byte[] golden = Golden.read(prefix + each.getKey());
      assertArrayEquals(golden, codec.encode(codec.decode(golden)));
    }
  }

  private static void assertSampled(Class<?> family, List<?> samples) {
    for (Class<?> each : family.getPermittedSubclasses()) {
      assertEquals(true, samples.stream().anyMatch(each::isInstance), each + " has a sample");
    }
  }
}
