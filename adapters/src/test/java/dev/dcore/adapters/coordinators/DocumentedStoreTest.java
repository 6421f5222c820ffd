package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A store with only the methods and requests that its Javadoc demands passes the contract.
@Tag("real-time")
class DocumentedStoreTest extends LinearizableStoreContract {
  private final MemoryStore first = new MemoryStore();

  @Override
  protected KvStore open() {
    return refusing(
        request ->
            request instanceof KvQuery.Predecessor
                || request instanceof KvQuery.Leases
                || request instanceof KvMutation.DeletePart);
  }

  private KvStore refusing(Predicate<Object> refused) {
    KvStore real = first.connect();
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : arguments != null && refused.test(arguments[0])
                    ? CompletableFuture.failedFuture(
                        new KvStoreFailed(ErrorCode.UNSUPPORTED, "this request is unknown"))
                    : method.invoke(real, arguments);
    return (KvStore)
        Proxy.newProxyInstance(
            KvStore.class.getClassLoader(), new Class<?>[] {KvStore.class}, handler);
  }

  @Test
  void manyProgramsTakeTurnsAtOneLock() throws Exception {
    Parallel.run(
        12,
        number -> {
          try (var program = new LinearizableStore(open(), "p" + number)) {
            for (int round = 0; round < 5; round++) {
              try (Grant grant = program.lock("shared").acquire(PATIENCE)) {
                assertEquals(
                    grant.fencingToken(),
                    program.lock("shared").contenders().getFirst().fencingToken());
              }
            }
          }
        });
  }

  @Test
  void aWaiterLearnsOfTheStoresError() throws Exception {
    KvStore failing = refusing(request -> request instanceof KvQuery || request instanceof KvWatch);
    try (var holder = new LinearizableStore(open(), "holder");
        var waiter = new LinearizableStore(failing, "waiter");
        Grant _ = holder.lock("a").acquire(PATIENCE)) {
      NotGranted failure =
          assertThrows(NotGranted.class, () -> waiter.lock("a").acquire(Duration.ofSeconds(1)));

      assertTrue(failure.getMessage().endsWith("this request is unknown"), failure::getMessage);
      assertFalse(failure.taken());
    }
  }

  @AfterEach
  void closeFirst() {
    first.close();
  }
}
