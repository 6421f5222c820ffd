package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.admin.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KvTextTest {
  /// What was printed can be given back.
  @Test
  void eachKeyIsPrintedSoThatItIsTheSameAsAnArgument() throws Exception {
    for (String key : List.of("a b", "it's", "grün", "two\nlines", "base64:YQ==", "base64:?")) {
      Map<String, Object> item = Map.of("key", key, "keyEncoding", "utf-8");
      String printed = KvCommand.key(new JsonObject(new LinkedHashMap<>(item)));
      assertEquals(key, new String(KvCommand.bytes(printed), StandardCharsets.UTF_8));
      assertEquals(1, printed.lines().count());
    }
    JsonObject bytes = JsonObject.parse("{\"key\": \"/w==\", \"keyEncoding\": \"base64\"}");
    assertArrayEquals(new byte[] {-1}, KvCommand.bytes(KvCommand.key(bytes)));
  }

  @Test
  void ofAValueIsPrintedWhatFitsALine() throws Exception {
    String long60 = "x".repeat(60);
    Map<String, String> printed = new LinkedHashMap<>();
    printed.put("hello", "hello");
    printed.put("two\nlines", "two…");
    printed.put("\u001b[2J", "?[2J");
    printed.put(long60, long60);
    printed.put(long60 + "x", long60 + "…");
    for (Map.Entry<String, String> each : printed.entrySet()) {
      Map<String, Object> item = Map.of("value", each.getKey(), "encoding", "utf-8");
      assertEquals(each.getValue(), KvCommand.value(new JsonObject(new LinkedHashMap<>(item))));
    }
  }

  @Test
  void aWatchNamesItsFirstPositionAndNotThatOfTheAgent() throws Exception {
    JsonObject begin =
        new JsonObject().with("type", "begin").with("name", "n1").with("position", 5011);
    assertEquals(
        "n1 reports changes of all keys from 5009 on\n", KvCommand.Watch.text(begin, "", 5009));
  }
}
