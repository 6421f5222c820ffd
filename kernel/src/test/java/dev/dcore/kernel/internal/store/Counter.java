package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.ByteBuffer;

/// A minimal user-defined state machine: a counter that commands add to.
public final class Counter implements StateMachine {
  private static final byte[] KEY = {'n'};

  @Override
  public byte[] apply(byte[] command, StateWriter state) {
    long sum = read(state) + ByteBuffer.wrap(command).getLong();
    state.put(KEY, bytes(sum));
    return bytes(sum);
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) {
    return bytes(read(state));
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return command.length == Long.BYTES ? "" : "a command is a number";
  }

  private static long read(StateReader state) {
    byte[] value = state.get(KEY);
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  public static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
