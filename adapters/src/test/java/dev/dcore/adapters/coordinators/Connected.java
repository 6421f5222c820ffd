package dev.dcore.adapters.coordinators;

import dev.dcore.kernel.store.KvAnswer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// A test with two connections to one store. They share a key prefix that is unique to the test.
interface Connected {
  /// Outlasts any test that does not wait for it to expire. ZooKeeper grants up to 15 seconds.
  Duration LONG_LEASE = Duration.ofSeconds(12);

  Connection store();

  Connection other();

  /// Whether the store is this project's, and so must also serve the requests that are optional.
  default boolean isBuiltIn() {
    return store().store().getClass().getName().startsWith("dev.dcore.");
  }

  /// Whether the store is etcd, ZooKeeper or a user's. Ours have every feature of the contract.
  default boolean isExternal() {
    return !isBuiltIn();
  }

  /// Checks the answer to a request for a feature that an external store may lack.
  default void answeredUnlessExternal(
      CompletableFuture<KvAnswer> request, ThrowingConsumer<KvAnswer> check) throws Throwable {
    if (isExternal()) {
      Connection.answeredOrRefused(request, check);
    } else {
      check.accept(Connection.await(request));
    }
  }
}
