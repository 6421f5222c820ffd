package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.released.JsonFields;
import dev.dcore.kernel.released.Promises;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that the JSON comparison reports removed or changed fields and allows new ones.
class JsonFieldsTest {
  @Test
  void aBreakIsFound() throws IOException {
    assertEquals(List.of("s: .a[].b number"), breaks("{'a':[{'b':1}]}", "{'a':[{'c':1}]}"));
    assertEquals(List.of("s: .a number"), breaks("{'a':1}", "{'a':'1'}"));
    assertEquals(List.of("s: .a number"), breaks("{'a':1}", "{'a':null}"));
    assertEquals(List.of("s: .a any"), breaks("{'a':null}", "{}"));
    assertEquals(List.of("s: . array", "s: .[] object"), breaks("[{}]", "{}"));
    assertEquals(List.of("s: .b boolean"), breaks("{'a':1}\n{'b':true}", "{'a':1}"));
  }

  @Test
  void additionsAreAllowed() throws IOException {
    assertEquals(List.of(), breaks("{'a':1}", "{'b':{},'a':2.5}"));
    assertEquals(List.of(), breaks("{'a':null}", "{'a':[]}"));
    assertEquals(List.of(), breaks("{'tags':{'x':''}}", "{'tags':{'y':''}}"));
  }

  private static List<String> breaks(String before, String after) throws IOException {
    return JsonFields.breaks(JsonFields.promises(seen(before)), seen(after));
  }

  private static Promises seen(String json) throws IOException {
    Promises seen = new Promises();
    seen.addAll("s", JsonFields.of(json.replace('\'', '"')));
    return seen;
  }
}
