package dev.dcore.cli.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvOp;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportFileTest {
  @Test
  void aStandaloneStoreIsExportedAtOneRevision(@TempDir Path directory) throws Exception {
    try (MemoryStore store = new MemoryStore()) {
      put(store, "before");
      InvocationHandler writesAfterEachCall =
          (_, method, arguments) -> {
            Object result = method.invoke(store, arguments);
            if (method.getName().equals("ask")) {
              put(store, "later");
            }
            return result;
          };
      KvStore busy =
          (KvStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {KvStore.class}, writesAfterEachCall);

      assertEquals(1, ExportFile.write(busy, true, directory.resolve("keys")).keys());
    }
  }

  private static void put(KvStore store, String key) {
    var _ = store.execute(new KvOp.Put(Bytes.utf8(key), Bytes.utf8("value"))).join();
  }
}
