import module java.base;

import dev.dcore.io.http.*;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.*;
import dev.dcore.node.admin.Routes;

/// A chat server over HTTP. Every agent serves every room. See README.md for its use.
public class Chat implements Application {
  private static final int TEXT_BYTES_MAX = 8_000;

  @Override
  public ApplicationSpec spec() {
    return ApplicationSpec.of("chat");
  }

  @Override
  public ApplicationRun start(ApplicationContext context) throws IOException {
    context.serve(8091, request -> answer(context.node(), request));
    return () -> {};
  }

  private static Answer answer(Node node, Request request) throws Exception {
    String[] path = request.path().substring(1).split("/");
    return switch (path[0]) {
      case "rooms" -> inRoom(node, request, path);
      case "agents" -> Routes.json(node.cluster().overview().get().addresses("chat"));
      case "", "moved" -> {
        try (InputStream page = Chat.class.getResourceAsStream("chat.html")) {
          yield Answer.of(200, "text/html; charset=utf-8", page.readAllBytes());
        }
      }
      default -> throw new RequestRefused(404, "there is no such page");
    };
  }

  private static Answer inRoom(Node node, Request request, String[] path) throws Exception {
    KeyValues store = node.keyValues().bytes();
    Room room = room(node, request, path.length == 1 ? "" : path[1]);
    String id =
        Objects.requireNonNullElse(request.header("Idempotency-Key"), "" + UUID.randomUUID());
    switch (request.method() + " " + path.length) {
      case "GET 2" -> {
        String before = request.textOrNull("before");
        long end = before == null ? Long.MAX_VALUE : Long.parseLong(before);
        var messages = Live.messages(store, room.enter(), end).items().reversed();
        String json = messages.stream().map(each -> new String(each.value())).toList() + "\n";
        return Answer.of(200, "application/json", json.getBytes());
      }
      case "GET 3" -> {
        String seen = request.header("Last-Event-ID");
        long after = seen == null ? 0 : Long.parseLong(seen);
        KeptLease here = room.enter().arrive();
        return Answer.events(
            "text/event-stream", out -> new Live(store, room, out).run(here, after));
      }
      case "POST 2" -> {
        return Routes.json(Map.of("message", room.post(id, text(request))));
      }
      case "PUT 3" -> room.change(id, Long.parseLong(path[2]), text(request));
      case "DELETE 3" -> room.change(id, Long.parseLong(path[2]), "");
      case "PUT 4" -> room.appoint(name(path[3]), name(text(request)));
      default -> throw new RequestRefused(405, "see this example's README.md for the routes");
    }
    return Routes.json(Map.of("done", true));
  }

  private static Room room(Node node, Request request, String name) throws Exception {
    String header = Objects.requireNonNullElse(request.header("Authorization"), "");
    String basic = new String(Base64.getDecoder().decode(header.replaceFirst("(?i)^Basic +", "")));
    String[] both = basic.split(":", 2);
    Room.require(
        both.length == 2 && !both[1].isEmpty(), 401, "say who you are: curl -u NAME:SECRET");
    String user = name(both[0]);
    PBEKeySpec secret = new PBEKeySpec(both[1].toCharArray(), user.getBytes(), 2_000, 256);
    SecretKeyFactory hashes = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256");
    String proof = HexFormat.of().formatHex(hashes.generateSecret(secret).getEncoded());
    return new Room(node.keyValues(), name(name), user, proof);
  }

  private static String name(String typed) throws Exception {
    String name = Normalizer.normalize(typed.strip(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    boolean legal = name.matches("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._-]{0,39}");
    Room.require(legal, 400, "a name has 1 to 40 letters, digits, dots, hyphens or underscores");
    return name;
  }

  /// Returns the body's text, with characters that could control a terminal replaced.
  private static String text(Request request) throws Exception {
    String text = new String(request.body(TEXT_BYTES_MAX)).replace("\r\n", "\n").strip();
    Room.require(!text.isEmpty(), 400, "the text is missing");
    return text.replaceAll("[\\p{Cc}\\u202a-\\u202e\\u2066-\\u2069&&[^\\n\\t]]", "\ufffd");
  }
}
