package dev.dcore.sim.experiment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.history.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RegistersTest {
  private static final class Model implements SequentialModel<Long, Request, Long> {
    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Long apply(Long state, Request request, Long output) {
      if (!request.isRead()) {
        return request.value();
      }
      return output == null || output.equals(state) ? state : null;
    }

    @Override
    public Object part(Request request) {
      return request.key();
    }
  }

  @Test
  void agreesWithTheGeneralSearch() {
    SplittableRandom random = new SplittableRandom(1);
    int linearizable = 0;
    for (int round = 0; round < 5_000; round++) {
      List<Operation<Request, Long>> history = history(random);
      boolean expected =
          Linearizability.check(new Model(), history) instanceof Verdict.Linearizable;

      assertEquals(expected, Registers.violation(history).isEmpty(), history::toString);
      linearizable += expected ? 1 : 0;
    }
    assertTrue(linearizable > 1_000 && linearizable < 4_000, linearizable + " are linearizable");
  }

  /// Generates a random history with few distinct timestamps, so that ties are common.
  private static List<Operation<Request, Long>> history(SplittableRandom random) {
    List<Operation<Request, Long>> history = new ArrayList<>();
    long written = 0;
    for (int i = 0; i < 8; i++) {
      Request request = new Request(random.nextInt(10) / 9, random.nextBoolean() ? ++written : 0);
      long invoked = i + random.nextLong(4);
      long answer = Math.max(0, written - random.nextInt(3));
      history.add(
          random.nextInt(8) == 0
              ? Operation.unknown(1, request, invoked)
              : new Operation<>(1, request, answer, invoked, invoked + random.nextInt(3)));
    }
    return history;
  }

  @Test
  void aStaleReadIsShownWithTheWritesThatItMissed() {
    List<Operation<Request, Long>> history =
        List.of(
            new Operation<>(1, new Request(7, 1), 0L, 1_000, 2_000),
            new Operation<>(2, new Request(7, 2), 0L, 3_000, 4_000),
            new Operation<>(3, new Request(7, 0), 1L, 5_000, 6_000));

    assertEquals(
        """
        the history of key 7 is not linearizable: the value 1 is both older and newer than 2
            from 0.000001 to 0.000002 s at n1: write 1
            from 0.000003 to 0.000004 s at n2: write 2
            from 0.000005 to 0.000006 s at n3: read 1\
        """,
        Registers.violation(history));
  }
}
