package dev.dcore.checks.guides;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.node.Dcore;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.ReplicatedMachine;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A state machine applies each acknowledged command once.
final class Sums implements Guide {
  private static final class Counter implements StateMachine {
    static final byte[] SUM = "sum".getBytes(UTF_8);

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      byte[] sum = bytes(number(state.get(SUM)) + number(command));
      state.put(SUM, sum);
      return sum;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return bytes(number(state.get(SUM)));
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return command.length == Long.BYTES ? "" : "a command is a number of 8 bytes";
    }
  }

  private final Ledger commands;

  Sums(Model model) {
    commands = model.ledger("command");
  }

  @Override
  public void configure(NodeBuilder builder) {
    builder.stateMachine("counter", new Counter());
  }

  @Override
  public Program start(Reader reader) {
    ReplicatedMachine counter = reader.dcore().stateMachine("counter");
    Action audit = () -> commands.count(() -> number(Dcore.await(counter.query(new byte[0]))));
    return new Program(
        () -> {
          commands.record(_ -> Dcore.await(counter.submit(bytes(1))));
          audit.run();
        },
        audit);
  }

  private static long number(byte @Nullable [] value) {
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
