package dev.dcore.checks.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;

/// Records and checks CRDTs: one object of each built-in type, including removed entries,
/// concurrent values and increments from every agent.
///
/// @param name the name shared by all the objects, which differ only in type
record RecordedCrdts(Calls calls, String name) {
  /// @return the request paths that read the objects
  List<String> record(List<String> agents) throws IOException {
    for (String agent : agents) {
      calls.agent(agent).post("/v1/crdt/add?amount=7&consistency=all&name=" + name);
    }
    calls.post("/v1/crdt/add?amount=-2&consistency=all&name=" + name);
    put("flag", "", "");
    put("register", "", "drei: äöü 三");
    put("multi-register", "", "only");
    for (String type : List.of("set", "map")) {
      put(type, "&key=kept", type.equals("set") ? "" : "value");
      put(type, "&key=removed", "");
      calls.agent(agents.getLast()).delete(path(type) + "&key=removed");
    }
    put("multi-map", "&key=cart", "replaced");
    String context = calls.get(cart()).text("context");
    for (String agent : List.of(agents.getFirst(), agents.getLast())) {
      calls.agent(agent).send("PUT", cart(context), agent.getBytes(UTF_8));
    }

    List<String> questions = new ArrayList<>(List.of(cart()));
    List.of("counter", "flag", "register", "multi-register")
        .forEach(type -> questions.add(path(type)));
    List.of("set", "map")
        .forEach(type -> questions.add("/v1/crdt/entries?name=" + name + "&type=" + type));
    return questions;
  }

  /// Checks that the counter continues from its recorded value, and that a write with a causal
  /// context issued by the release still replaces the values in that context.
  ///
  /// @param answers the responses recorded from the release
  void work(JsonObject answers) throws IOException {
    calls.post("/v1/crdt/add?amount=1&consistency=all&name=" + name);
    long recorded = answers.object(path("counter")).number("count");
    assertEquals(recorded + 1, calls.get(path("counter")).number("count"));

    calls.send("PUT", cart(answers.object(cart()).text("context")), "merged");
    List<JsonObject> values = calls.get(cart()).list("values");
    assertEquals(List.of("merged"), values.stream().map(each -> each.get("value")).toList());
  }

  private void put(String type, String key, String value) throws IOException {
    calls.send("PUT", path(type) + key, value);
  }

  private String cart() {
    return path("multi-map") + "&key=cart";
  }

  private String cart(String replaces) {
    return cart() + "&replaces=" + URLEncoder.encode(replaces, UTF_8);
  }

  private String path(String type) {
    return "/v1/crdt?consistency=all&name=" + name + "&type=" + type;
  }
}
