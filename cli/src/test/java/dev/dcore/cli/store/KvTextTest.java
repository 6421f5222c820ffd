package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.internal.store.KvApi;
import dev.dcore.node.internal.store.KvApi.Notice;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KvTextTest {
  @Test
  void aPrintedKeyCanBePassedBackAsAnArgument() throws Exception {
    for (String key : List.of("a b", "it's", "grün", "two\nlines", "base64:YQ==", "base64:?")) {
      String printed = KvCommand.key(key.getBytes(StandardCharsets.UTF_8));
      assertEquals(key, new String(KvCommand.bytes(printed), StandardCharsets.UTF_8));
      assertEquals(1, printed.lines().count());
    }
    assertArrayEquals(new byte[] {-1}, KvCommand.bytes(KvCommand.key(new byte[] {-1})));
  }

  @Test
  void aValueIsTruncatedToOneLine() throws Exception {
    String long60 = "x".repeat(60);
    Map<String, String> printed = new LinkedHashMap<>();
    printed.put("hello", "hello");
    printed.put("two\nlines", "two…");
    printed.put("\u001b[2J", "?[2J");
    printed.put(long60, long60);
    printed.put(long60 + "x", long60 + "…");
    for (Map.Entry<String, String> each : printed.entrySet()) {
      assertEquals(
          each.getValue(), KvCommand.value(each.getKey().getBytes(StandardCharsets.UTF_8)));
    }
  }

  @Test
  void theApiTakesTheLargestValueOfAStore() {
    assertEquals(StoreLimits.DEFAULT.valueBytesMax(), KvApi.VALUE_BYTES_MAX);
  }

  @Test
  void aWatchNamesItsFirstRevisionAndNotThatOfTheAgent() throws Exception {
    Notice begin = new Notice(Notice.Type.BEGIN, "n1", true, 5011, List.of());
    assertEquals(
        "n1 is watching all keys from revision 5009\n", KvCommand.Watch.text(begin, "", 5009));
  }

  @Test
  void aWatchShowsPreviousValuesAndProgress() throws Exception {
    byte[] key = {'k'};
    KvApi.Lifespan lifespan = new KvApi.Lifespan(3, new KvApi.LeaseId(0, ""), false);
    KvApi.Item before = new KvApi.Item(key, new byte[] {'a'}, 1, 3, lifespan);
    List<KvApi.Event> events =
        List.of(new KvApi.Event("put", key, new byte[] {'b'}, 2, 7, lifespan, before));

    assertEquals(
        "7 put k b (was a)\n",
        KvCommand.Watch.text(new Notice(Notice.Type.CHANGE, "", null, 7, events), "", 0));
    assertEquals(
        "9 progress\n",
        KvCommand.Watch.text(new Notice(Notice.Type.PROGRESS, "", null, 9, List.of()), "", 0));
  }
}
