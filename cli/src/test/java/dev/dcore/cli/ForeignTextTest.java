package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.cli.members.ChangeText;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.members.MembersApi;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member controls the text of its tags, reasons and observations. Whatever that text contains, a
/// command must print the same number of lines as for plain text, and no terminal control
/// characters.
@Tag("real-time")
class ForeignTextTest {
  private static final String PLAIN = "west";

  /// Injects a fake line, two clear-screen sequences and a right-to-left override.
  private static final String HOSTILE = "x\nn9 dead\r\u001b[2J\u009b2J\u202e\u2028y";

  /// The mock agent's responses. `~` is the placeholder for the untrusted text.
  private static final Map<String, String> ANSWERS = answers();

  private static final List<String> COMMANDS =
      List.of(
          "members",
          "members --view stable",
          "explain n2",
          "topology",
          "reachability",
          "rtt n1 n2",
          "tags",
          "tags --set a=b",
          "event deploy",
          "voters",
          "kv get k",
          "kv list",
          "kv cas k old new",
          "kv delete k",
          "queue list",
          "queue list q",
          "topic list",
          "lease list",
          "lease keep-alive 7",
          "checkpoint",
          "drain");

  @TempDir private Path directory;

  @Test
  void noCommandPrintsControlCharactersUnescaped() throws Exception {
    for (String command : COMMANDS) {
      for (String form : List.of("", " --json")) {
        Dcore.Ended plain = run(command + form, PLAIN);
        Dcore.Ended hostile = run(command + form, HOSTILE);
        String said = hostile.out() + hostile.err();
        assertFalse(said.contains("internal error"), said);
        assertFalse(
            said.contains("is missing or not"),
            () -> "complete the mock answer for " + command + ": " + said);
        assertEquals(plain.exitCode(), hostile.exitCode(), said);
        // A value is printed exactly as the user stored it.
        if (!command.equals("kv get k")) {
          assertEquals(lines(plain), lines(hostile), () -> command + form + ": " + said);
          assertTrue(said.lines().allMatch(ShownText::isHarmless), () -> command + form);
        }
      }
    }
  }

  @Test
  void anEventNeverSpansSeveralLines() throws Exception {
    for (String event :
        List.of(
            "'kind': 'join-refused', 'reason': ~",
            "'kind': 'event', 'event': {'name': ~, 'payload': ~, 'origin': ~, 'payloadBase64': ~,"
                + " 'time': 1, 'coalesced': false}",
            "'kind': 'died', 'accuser': ~, 'member': " + ANSWERS.get("member"),
            "'kind': 'resync', 'members': [" + ANSWERS.get("member") + "]")) {
      String line =
          ChangeText.of(
              Endpoint.parseEvent(
                  MembersApi.CHANGES,
                  filled("{'at': '2026-01-01T12:00:00Z', " + event + "}", HOSTILE)),
              "n1");
      assertTrue(ShownText.isHarmless(line), line);
    }
  }

  private static long lines(Dcore.Ended ended) {
    return (ended.out() + ended.err()).lines().count();
  }

  private Dcore.Ended run(String command, String foreign) throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "t");
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.ofVirtual().start(() -> serve(server, foreign));
      List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
      arguments.addAll(List.of("--agent", "127.0.0.1:" + server.getLocalPort()));
      arguments.addAll(List.of("--token-file", token.toString()));
      arguments.addAll(List.of("--data-dir", directory.toString()));
      return CommandLineTest.run(arguments.toArray(String[]::new));
    }
  }

  private static void serve(ServerSocket server, String foreign) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
        String[] words = in.readLine().split("[ ?=&]", -1);
        String path = words[1];
        int length = 0;
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
          if (line.startsWith("Content-Length: ")) {
            length = Integer.parseInt(line.substring("Content-Length: ".length()));
          }
        }
        in.skip(length);
        String answer =
            path.equals(ProofApi.PATH)
                ? "{'proof': '" + ProofApi.tokenProof(Tokens.hash("t"), null, words[3]) + "'}"
                : ANSWERS.get(path);
        String head = answer == null ? "HTTP/1.0 409 Conflict" : "HTTP/1.0 200 OK";
        String body = filled(answer == null ? "{'error': ~}" : answer, foreign);
        OutputStream out = socket.getOutputStream();
        out.write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
      } catch (IOException _) {
        // The command has ended.
      }
    }
  }

  private static String filled(String template, String foreign) throws IOException {
    return template.replace('\'', '"').replace("~", JSON.std.asString(foreign));
  }

  private static Map<String, String> answers() {
    Map<String, String> answers = new LinkedHashMap<>();
    String member =
        "{'name': 'n2', 'id': ~, 'state': 'alive', 'phase': ~, 'address': ~, 'incarnation': 1,"
            + " 'rttMillis': null, 'tags': {'zone': ~}}";
    String item =
        "'key': ~, 'value': ~, 'encoding': 'utf-8', 'version': 1, 'position': 1, 'created': 1,"
            + " 'lease': 0, 'expires': false";
    answers.put("member", member);
    answers.put(
        "/v1/status",
        "{'name': 'n1', 'cluster': ~, 'address': ~, 'admin': ~, 'pid': 1, 'id': ~, 'phase': 'up',"
            + " 'startedAt': '2026-01-01T12:00:00Z', 'incarnation': 1, 'alive': 1, 'protocol': 1}");
    answers.put("/v1/members", "[" + member + "]");
    answers.put(
        "/v1/stable-view",
        "{'lineage': ~, 'number': 1, 'member': true, 'members': [{'name': ~, 'id': ~, 'boot': 1,"
            + " 'since': 1, 'address': ~, 'state': ~}]}");
    String step = "[{'at': '2026-01-01T12:00:00Z', 'kind': 'confirmed', 'via': ~, 'detail': ~}]";
    answers.put(
        "/v1/explain",
        "{'member': 'n2', 'state': 'dead', 'incarnation': 1, 'observer': ~, 'accuser': ~, 'steps': "
            + step
            + ", 'accuserSteps': "
            + step
            + ", 'id': ~, 'observedAt': '2026-01-01T12:00:00Z', 'confirmedBy': [~, ~], 'note': ~}");
    String near = "'y': 2, 'z': 3, 'height': 0, 'adjustment': 0, 'error': 0";
    answers.put(
        "/v1/topology",
        ("{'observer': ~, 'members': [{'name': ~, 'zone': ~, 'state': ~, 'coordinate': {'x': 1,"
                + " %s}}, {'name': 'n1', 'zone': 'a', 'state': ~, 'coordinate': {'x': 3, %s}}],"
                + " 'roundTrips': [{'from': ~, 'to': ~, 'millis': 1.5, 'pairs': 1}]}")
            .formatted(near, near));
    answers.put(
        "/v1/reachability",
        "{'observer': ~, 'members': [~, 'n1'], 'paths': [{'from': ~, 'to': 'n1', 'state': ~,"
            + " 'last': ~}], 'broken': [{'from': ~, 'to': ~, 'bothWays': false, 'certain': false}],"
            + " 'silent': [{'name': ~, 'reason': ~}]}");
    answers.put(
        "/v1/rtt",
        "{'from': ~, 'to': ~, 'estimatedMillis': 1.5, 'error': 0.1, 'measuredMillis': null, 'note':"
            + " ~}");
    answers.put("/v1/tags", "{'name': ~, 'tags': {'zone': ~}}");
    answers.put("/v1/event", "{'origin': ~, 'sent': ~}");
    answers.put(
        "/v1/group",
        "{'name': ~, 'role': 'leader', 'leader': ~, 'voterIds': [~], 'voters': [~], 'term': 1,"
            + " 'lastIndex': 1, 'durable': 1, 'commit': 1, 'applied': 1, 'boundary': 1, 'state': ~,"
            + " 'checkpoint': 1, 'bytes': 1, 'heldBytes': 1, 'heldBytesMax': 1, 'followers':"
            + " [{'name': ~, 'id': 'n3', 'lag': 1, 'votes': false, 'mode': ~, 'match': 1,"
            + " 'heardMillis': 1}]}");
    answers.put("/v1/kv", "{'name': ~, 'existed': true, " + item + "}");
    answers.put(
        "/v1/kv/list", "{'name': ~, 'keys': [{" + item + "}], 'more': true, 'position': 1}");
    answers.put("/v1/kv/cas", "{'name': ~, 'swapped': false, " + item + "}");
    answers.put(
        "/v1/queue",
        "{'name': ~, 'queues': [{'queue': ~, 'waiting': 1, 'delayed': 1, 'taken': 1, 'dead': 1,"
            + " 'partial': true}], 'more': true}");
    answers.put(
        "/v1/queue/jobs",
        "{'name': ~, 'queue': ~, 'jobs': [{'job': 1, 'state': 'waiting', 'id': ~, 'attempt': 1,"
            + " 'attempts': 5, 'ageMillis': 1, 'dueMillis': 1, 'body': ~, 'encoding': 'utf-8'}],"
            + " 'next': ~}");
    answers.put(
        "/v1/topic",
        "{'name': ~, 'topics': [{'topic': ~, 'next': 1, 'messages': 1, 'bytes': 1, 'keepMillis': 1,"
            + " 'keepBytes': 1, 'subscribers': [{'subscriber': ~, 'next': 1, 'unread': 1, 'lost':"
            + " 1}]}], 'more': true}");
    answers.put(
        "/v1/lease",
        "{'name': ~, 'leases': [{'lease': 1, 'ttlMillis': 5, 'granted': 1, 'keys': 1}], 'more':"
            + " true}");
    return answers;
  }
}
