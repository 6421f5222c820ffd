package dev.dcore.checks.guides;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.Dcore;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.Requests;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// A room that saves its state before it answers keeps every answered request, once, however its
/// owner changes.
final class Rooms implements Guide {
  private static final String ROOM = "room-7";

  record Say(String text) {}

  private static final class Handler implements ResourceHandler {
    private final Map<String, String> texts = new TreeMap<>();
    private final Lock saving = new ReentrantLock();

    @Override
    public void start(OwnedResource room, byte[] state) {
      texts.put(room.name(), new String(state, UTF_8));
    }

    @Override
    public byte[] stop(OwnedResource room) {
      return texts.remove(room.name()).getBytes(UTF_8);
    }

    @Override
    public Object handle(OwnedResource room, ResourceRequest request) throws Exception {
      saving.lockInterruptibly();
      try {
        String text = texts.merge(room.name(), request.as(Say.class).text(), String::concat);
        room.save(text.getBytes(UTF_8));
        return text;
      } finally {
        saving.unlock();
      }
    }
  }

  private final Model model;
  private final Ledger said;
  private boolean isCreated;

  Rooms(Model model) {
    this.model = model;
    said = model.ledger("request");
  }

  @Override
  public Program start(Reader reader) {
    if (reader.isMember()) {
      reader.node().resources().type("room", new Handler());
    }
    return new Program(
        () -> {
          if (reader.isMember() && !isCreated) {
            var _ = reader.node().resources().create(ROOM, ResourceSpec.of("room"));
            isCreated = true;
          } else if (reader.isMember() && model.random().nextInt(5) == 0) {
            var _ = reader.node().resources().move(ROOM, reader.name());
          }
          said.record(id -> say(reader, id + " "));
        },
        () -> say(reader, ""));
  }

  private void say(Reader reader, String text) throws Exception {
    Requests requests = reader.dcore().requests();
    var _ =
        said.readText(
            () ->
                Dcore.await(
                    requests.toResource(ROOM, new Say(text), String.class, Duration.ofSeconds(5))));
  }
}
