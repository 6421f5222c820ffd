package dev.dcore.kernel.wire;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KeepAlive;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One sample of each replicated store message, keyed by the name of its golden file.
public final class StoreSamples {
  private static final byte[] KEY = {'k', 'e', 'y'};
  private static final byte[] VALUE = {'v', 0, 'v'};
  private static final SessionId SESSION = new SessionId(300, -5);
  private static final KeyRange RANGE = new KeyRange(KEY, new byte[] {'l'});

  private StoreSamples() {}

  public static Map<String, Operation> operations() {
    Map<String, Operation> all = new LinkedHashMap<>();
    all.put("execute", new Operation.Execute(SESSION, 9, 7, VALUE));
    all.put("execute-once", Operation.Execute.once(VALUE));
    all.put("open-session", new Operation.OpenSession(-5));
    all.put("close-session", new Operation.CloseSession(SESSION));
    all.put("tick", new Operation.Tick());
    all.put("trim-sessions", new Operation.TrimSessions(70_000, 1 << 23));
    all.put("allow-version", new Operation.AllowVersion(2));
    all.put("begin", new Operation.Begin(8, 6_000_000_000_000L));
    return all;
  }

  public static Map<String, ClientCall> calls() {
    Map<String, ClientCall> all = new LinkedHashMap<>();
    all.put("write", new ClientCall.Write(new Operation.Execute(SESSION, 9, 7, VALUE)));
    all.put(
        "write-after", new ClientCall.WriteAfter(new Operation.Execute(SESSION, 9, 7, VALUE), 8));
    all.put("query", new ClientCall.Query(KEY, true));
    all.put("ask-leader", new ClientCall.AskLeader(KEY));
    all.put("guarded", new ClientCall.Guarded(VALUE, new ClientCall.Query(KEY, true)));
    all.put("unknown", new ClientCall.Unknown());
    return all;
  }

  public static Map<String, ClientReply> replies() {
    Map<String, ClientReply> all = new LinkedHashMap<>();
    all.put("executed", new ClientReply.Written(new Applied.Executed(302, VALUE, List.of())));
    all.put("repeated", new ClientReply.Written(new Applied.Repeated(302, VALUE)));
    all.put("opened", new ClientReply.Written(new Applied.Opened(302, SESSION)));
    all.put("closed", new ClientReply.Written(new Applied.Closed(302)));
    all.put("ticked", new ClientReply.Written(new Applied.Ticked(302)));
    Applied.Rejection full = Applied.Rejection.WINDOW_FULL;
    all.put("not-executed", new ClientReply.Written(new Applied.Rejected(302, full)));
    all.put("answered", new ClientReply.Answered(302, VALUE));
    all.put("not-leader", new ClientReply.NotLeader("it follows", Samples.N2));
    all.put(
        "rejected", new ClientReply.Rejected(ErrorCode.FAILED_PRECONDITION, "the key is too long"));
    all.put("indeterminate", new ClientReply.Indeterminate("the leadership was lost"));
    all.put(
        "stopped",
        new ClientReply.Stopped(ErrorCode.FAILED_PRECONDITION, "n2: its disk is full", true));
    return all;
  }

  public static Map<String, ClientMessage> clientMessages() {
    Map<String, ClientMessage> all = new LinkedHashMap<>();
    Address replyTo = new Address("10.0.0.1", 7001);
    calls()
        .forEach((name, call) -> all.put("call-" + name, new ClientMessage.Call(9, replyTo, call)));
    replies().forEach((name, reply) -> all.put("reply-" + name, new ClientMessage.Reply(9, reply)));
    all.put(
        "batch",
        new ClientMessage.Batch(
            replyTo,
            calls().values().stream()
                .map(call -> new ClientMessage.Call(9, replyTo, call))
                .toList(),
            List.of(new ClientMessage.Reply(8, new ClientReply.Answered(7, new byte[] {1})))));
    return all;
  }

  public static Map<String, KvMutation> mutations() {
    Map<String, KvMutation> all = new LinkedHashMap<>();
    all.put("put", new KvOp.Put(KEY, VALUE, 300));
    all.put("delete", KvOp.Delete.of(KEY));
    all.put("txn", txn());
    all.put("put-for-time", new KvMutation.PutForTime(KEY, VALUE, 10_000_000_000L));
    all.put("grant-lease", new KvMutation.GrantLease(7, 10_000_000_000L));
    all.put("revoke-lease", new KvMutation.RevokeLease(7));
    all.put("expire-lease", new KvMutation.ExpireLease(7, 300));
    all.put("compact", new KvMutation.Compact(300));
    all.put("delete-part", new KvMutation.DeletePart(RANGE, 300));
    all.put("end-lease-part", new KvMutation.EndLeasePart(7, 300, 300));
    return all;
  }

  private static KvMutation.Txn txn() {
    List<KvCompare> compares = new ArrayList<>();
    for (KvCompare.Target target : KvCompare.Target.values()) {
      for (KvCompare.Relation relation : KvCompare.Relation.values()) {
        compares.add(new KvCompare(KEY, target, relation, 300, VALUE));
      }
    }
    List<KvOp> then = List.of(new KvOp.Put(KEY, VALUE), KvOp.Delete.of(KEY));
    List<KvOp> otherwise =
        List.of(new KvOp.Get(KEY), new KvOp.Scan(KeyRange.ALL, 300, true), new KvOp.Delete(RANGE));
    return new KvMutation.Txn(compares, then, otherwise);
  }

  public static Map<String, KvQuery> queries() {
    Map<String, KvQuery> all = new LinkedHashMap<>();
    all.put("get", new KvQuery.Get(KEY, 300));
    all.put("scan", new KvQuery.Scan(RANGE, 300, true, 300));
    all.put("scan-all", new KvQuery.Scan(KeyRange.ALL, 1, false, 0));
    all.put("leases", new KvQuery.Leases(7, 300));
    all.put("predecessor", new KvQuery.Predecessor(RANGE, 300));
    return all;
  }

  public static Map<String, KvAnswer> answers() {
    KvItem item = new KvItem(KEY, VALUE, 300, 301, 2, 7);
    KvAnswer.Found found = new KvAnswer.Found(302, List.of(item, item), true);
    List<KvAnswer.OfOp> ofOps =
        List.of(new KvAnswer.Stored(302, 3), new KvAnswer.Deleted(302, 1), found);
    Map<String, KvAnswer> all = new LinkedHashMap<>();
    all.put("stored", new KvAnswer.Stored(302, 3));
    all.put("deleted", new KvAnswer.Deleted(302, 1));
    all.put("found", found);
    all.put("decided", new KvAnswer.Decided(302, true, ofOps));
    all.put("granted", new KvAnswer.Granted(302, 7, 10_000_000_000L));
    all.put("revoked", new KvAnswer.Revoked(302, 5));
    all.put("compacted", new KvAnswer.Compacted(302));
    Lease lease = new Lease(7, 10_000_000_000L, 300, 5);
    all.put("leases", new KvAnswer.Leases(302, List.of(lease, lease)));
    all.put("failed", new KvAnswer.Failed(302, KvFailure.FUTURE_REVISION, 300));
    return all;
  }

  static List<HostileDecoder<?>> decoders() {
    List<HostileDecoder<?>> all = new ArrayList<>();
    clientMessages()
        .forEach(
            (name, message) -> {
              int type = ClientMessages.TABLE.typeOf(message);
              byte[] good = ClientMessages.TABLE.encode(message);
              all.add(
                  new HostileDecoder<>(
                      name,
                      bytes -> ClientMessages.TABLE.decode(type, bytes),
                      ClientMessages.TABLE::encode,
                      good));
            });
    operations()
        .forEach(
            (name, operation) ->
                all.add(
                    new HostileDecoder<>(
                        "replicated " + name,
                        StoreSamples::decode,
                        ReplicatedEntry::encode,
                        new ReplicatedEntry(258, operation).encode())));
    all.add(mutation(txn()));
    all.add(mutation(new KvMutation.GrantLease(7, 10_000_000_000L)));
    all.add(mutation(new KvMutation.PutForTime(KEY, VALUE, 10_000_000_000L)));
    queries()
        .forEach((name, query) -> all.add(typed("kv query " + name, KvMessages.QUERIES, query)));
    Map<String, KvAnswer> answers = answers();
    // The other answers would add no coverage.
    answers.keySet().retainAll(List.of("found", "decided", "leases", "failed"));
    answers.forEach(
        (name, answer) -> all.add(typed("kv answer " + name, KvMessages.ANSWERS, answer)));
    KvItem item = new KvItem(KEY, VALUE, 300, 301, 2, 7);
    List<KvEvent> events = List.of(new KvEvent(item), new KvEvent(item));
    all.add(typed("kv notice", WatchMessages.NOTICES, new WatchNotice.Events(301, events)));
    all.add(typed("kv watch", WatchMessages.WATCHES, new KvWatch(KeyRange.ofPrefix(KEY), 301)));
    all.add(typed("kv keep alive", KvMessages.KEEP_ALIVES, new KeepAlive(7)));
    return all;
  }

  private static <M> HostileDecoder<M> typed(String name, MessageTable.Typed<M> codec, M message) {
    return new HostileDecoder<>(name, codec::decode, codec::encode, codec.encode(message));
  }

  private static HostileDecoder<KvMutation> mutation(KvMutation mutation) {
    return typed("kv " + mutation.getClass().getSimpleName(), KvMessages.MUTATIONS, mutation);
  }

  private static ReplicatedEntry decode(byte[] bytes) throws MalformedFrame {
    try {
      return ReplicatedEntry.decode(bytes);
    } catch (UnknownCommand e) {
      throw new MalformedFrame("the documented error of what a log holds");
    }
  }
}
