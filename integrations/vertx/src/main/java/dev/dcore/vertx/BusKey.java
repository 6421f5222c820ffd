package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dcore.io.internal.security.SelfSigned;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The key with which all instances of a Vert.x cluster encrypt their event bus. It is in the
/// store, so the store's access control also decides who reaches the bus. Thread-safe.
///
/// The node's certificate would not do: a client has none, and a running bus cannot renew it.
final class BusKey {
  private final KeyValues store;
  private final byte[] name;
  private final CompletableFuture<byte[]> pem = new CompletableFuture<>();

  // Whether the key may be missing from the store. Guarded by this.
  private boolean unchecked = true;

  BusKey(KeyValues store, Keys keys) {
    this.store = store;
    this.name = keys.busKey();
  }

  /// Completes with the key and its certificate, once [#write] has found or stored them.
  CompletableFuture<byte[]> pem() {
    return pem;
  }

  /// Has the key checked again. A restore can remove it, and new instances would then create a key
  /// that the running ones reject.
  synchronized void recheck() {
    unchecked = true;
    notifyAll();
  }

  /// Waits until a check is due, and stores the key if the store has none.
  void write() throws DcoreException, InterruptedException {
    synchronized (this) {
      while (!unchecked) {
        wait();
      }
      unchecked = false;
    }
    try {
      pem.complete(readOrCreate());
    } catch (DcoreException | RuntimeException e) {
      recheck();
      throw e;
    }
  }

  private byte[] readOrCreate() throws DcoreException, InterruptedException {
    Optional<KvItem> stored = Dcore.await(store.get(name));
    while (stored.isEmpty()) {
      byte[] own = pem.isDone() ? pem.join() : SelfSigned.generate("event bus").getBytes(US_ASCII);
      var _ = Presence.commit(store, KvCompare.absent(name), List.of(new KvOp.Put(name, own)));
      stored = Dcore.await(store.get(name));
    }
    return stored.get().value();
  }
}
