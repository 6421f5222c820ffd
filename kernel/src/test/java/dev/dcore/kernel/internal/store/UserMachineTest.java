package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UserMachineTest {
  private static final class Watchable implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }

    @Override
    public Companion companion() {
      return new Companion() {};
    }
  }

  /// A wrapper that inherits a default method ignores the user's override of it.
  @Test
  void theWrappersInheritNoDefaultMethod() {
    UserMachine machine = new UserMachine(new Watchable());

    assertEquals(
        List.of(),
        Stream.of(machine, machine.companion())
            .flatMap(wrapper -> Stream.of(wrapper.getClass().getMethods()))
            .filter(Method::isDefault)
            .toList());
  }
}
