package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the calls that commands make to the ordered storage, each of which takes logarithmic
/// time.
class JobKeysWorkTest {
  private static final long HOUR = 3_600_000_000_000L;

  private long calls;

  /// @param keys the number of keys that share the backlog
  @ParameterizedTest
  @ValueSource(ints = {1, Integer.MAX_VALUE})
  void noCommandDoesMoreWorkBesideALargerBacklog(int keys) {
    Map<String, Long> small = work(10, keys);

    assertTrue(small.values().stream().allMatch(each -> each > 0), small::toString);
    assertEquals(small, work(10_000, keys));
  }

  /// Returns the work of each command on the key 0, beside keys that each have a running job and
  /// held-back jobs.
  private Map<String, Long> work(int backlog, int keys) {
    var machine =
        new AppliedMachine<>(
            QueueMachine.NAME,
            new QueueMachine(),
            QueueMessages.COMMANDS,
            QueueMessages.QUESTIONS,
            QueueMessages.ANSWERS,
            counting(OrderedBytes.class, new MemoryBytes()));
    machine.allow(8);
    for (int i = 0; i < 4 * backlog; i++) {
      var _ = machine.apply(1, put(Integer.toString(i / 4 % keys), 0));
    }
    var take = new QueueCommand.Take("q", 1, HOUR);
    QueuedJob job = only(machine.apply(1, take));
    for (int i = 1; i < Math.min(keys, backlog); i++) {
      var _ = only(machine.apply(1, take));
    }
    Map<String, Long> work = new LinkedHashMap<>();
    BiFunction<String, QueueCommand, QueueAnswer> measure =
        (name, command) -> {
          calls = 0;
          QueueAnswer answer = machine.apply(2, command);
          work.put(name, calls);
          return answer;
        };
    assertEquals(List.of(), ((QueueAnswer.Taken) measure.apply("empty take", take)).jobs());
    var last = (QueueAnswer.Added) measure.apply("put behind", put("0", 0));
    var _ = measure.apply("delete held back", new QueueCommand.Delete("q", last.number(), true));
    var _ = measure.apply("ack", new QueueCommand.Ack("q", job.number(), job.taken()));
    job = only(measure.apply("take", take));
    var _ = measure.apply("continue", put("0", job.number()));
    job = only(machine.apply(2, take));
    var _ =
        measure.apply("release", new QueueCommand.Release("q", job.number(), job.taken(), HOUR));
    var _ = measure.apply("retry", new QueueCommand.Retry("q", job.number()));
    job = only(machine.apply(2, take));
    var _ = measure.apply("delete running", new QueueCommand.Delete("q", job.number(), true));
    var _ = measure.apply("put with a new key", put("new", 0));
    assertEquals("new", only(measure.apply("take of another key", take)).key());
    return work;
  }

  private static QueueCommand put(String key, long predecessor) {
    var put = new QueueCommand.Put("q", "", new byte[1], 0, 5);
    return new QueueCommand.KeyedPut(put, key, predecessor);
  }

  private static QueuedJob only(QueueAnswer taken) {
    return ((QueueAnswer.Taken) taken).jobs().getFirst();
  }

  /// Counts the calls of a storage, and of the snapshots and cursors that it returns.
  private <T> T counting(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              calls++;
              Object result = method.invoke(target, arguments);
              Class<?> returned = method.getReturnType();
              return returned == OrderedView.class || returned == OrderedView.Cursor.class
                  ? counting(returned, result)
                  : result;
            }));
  }
}
