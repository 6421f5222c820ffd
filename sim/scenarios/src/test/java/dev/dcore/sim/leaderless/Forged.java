package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;

/// Hand-made files and deltas, for states that a [Trio] would not reach by itself.
final class Forged {
  private static final RecordCodec<SavedDot> DOT =
      RecordCodec.<SavedDot>of("dot")
          .fixed(1, SavedDot::lineage)
          .number(2, SavedDot::epoch)
          .fixed(3, SavedDot::id)
          .number(4, SavedDot::counter)
          .build(in -> new SavedDot(in.number(1), in.number(2), in.number(3), in.number(4)));
  private static final RecordCodec<SavedVector> VECTOR =
      RecordCodec.plain("vector", SavedVector.class, DOT);

  private Forged() {}

  record SavedDot(long lineage, long epoch, long id, long counter) {}

  record SavedVector(List<SavedDot> dots) {}

  record SavedHeader(int version, SavedVector seen, long lineage, long epoch, SavedVector unsent) {}

  /// Restarts n1 on a replica that has only this header.
  static void plant(Trio trio, SavedHeader header) {
    byte[] bytes = RecordCodec.plain("header", SavedHeader.class, VECTOR, VECTOR).encode(header);
    List<DurableKeys.Edit> edits = List.of(new DurableKeys.Edit(new byte[] {'h'}, bytes));
    Service.Factory planter =
        host -> {
          DurableKeys keys = host.keys("dcore-crdt");
          return new Service() {
            @Override
            public void start(NodeIdentity self) {
              keys.open(_ -> keys.write(edits, _ -> {}));
            }
          };
        };
    trio.n1.services(List.of(planter));
    trio.restart(trio.n1);
    trio.n1.services(List.of(host -> new Leaderless(host, LeaderlessConfig.DEFAULT)));
    trio.restart(trio.n1);
  }

  static Writer writerOfN1(Trio trio) {
    return trio.read(trio.n1, MAP, "first", ONE).get().dots().getFirst().writer();
  }

  @SuppressWarnings("ArrayRecordComponent") // It is only encoded.
  record SentRow(byte[] key, List<SavedDot> siblings, SavedVector residual) {}

  /// @param seen the vector to send in the envelope
  record SentDelta(List<SentRow> rows, SavedVector span, long after, SavedVector seen) {
    static SentDelta of(SavedDot last) {
      SavedVector span = new SavedVector(List.of(last));
      return new SentDelta(List.of(), span, 0, span);
    }
  }

  /// Restarts n2 as a program that sends the deltas to all members, and then as a replica again.
  static void sendFromN2(Trio trio, List<SentDelta> deltas) {
    var row = RecordCodec.plain("row", SentRow.class, DOT, VECTOR);
    var table =
        new MessageTable.Builder<SentDelta>()
            .plain(1, "Delta", SentDelta.class, row, VECTOR, VECTOR)
            .build();
    var envelope =
        RecordCodec.<SentDelta>of("envelope")
            .record(1, VECTOR, SentDelta::seen)
            .oneOf(4, table, delta -> delta)
            .build(in -> in.oneOf(4, table));
    Service.Factory sender =
        host ->
            new Service() {
              @Override
              public void onMember(MemberEvent event) {
                for (SentDelta each : deltas) {
                  var _ = host.tell(event.member().id(), "dcore.crdt", envelope.encode(each));
                }
              }
            };
    trio.n2.services(List.of(sender));
    trio.restart(trio.n2);
    trio.cluster.runFor(Duration.ofSeconds(1));
    trio.n2.services(List.of(host -> new Leaderless(host, trio.config)));
    trio.restart(trio.n2);
  }

  /// Returns a host whose replica replies with the mark 0 for every member, as one that knows no
  /// marks does.
  static Host reportingNoMarks(Host host) {
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("serve") && arguments[0].equals("dcore.crdt")) {
            Handler real = (Handler) arguments[1];
            arguments[1] =
                (Handler)
                    (from, body, answer) ->
                        real.serve(from, body, it -> answer.accept(withoutMarks(it)));
          }
          return method.invoke(host, arguments);
        };
    return (Host)
        Proxy.newProxyInstance(Host.class.getClassLoader(), new Class<?>[] {Host.class}, calls);
  }

  /// A counted member is encoded as its name (field 1), followed by its mark (field 2).
  private static Outcome withoutMarks(Outcome reply) {
    if (!(reply instanceof Outcome.Ok(byte[] body))) {
      return reply;
    }
    String text = new String(body, ISO_8859_1).replaceAll("(\\x0a\\x02n\\d\\x10).", "$1\0");
    return new Outcome.Ok(text.getBytes(ISO_8859_1));
  }
}
