package dev.dcore.checks.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.NotReady;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.Received;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/// The application that runs in a recorded cluster. It creates data that the admin API cannot: the
/// state of a named state machine, the state of resources, the values of a reliable channel, and a
/// join token that is valid for decades. It is driven by requests named `shop`; [#answer] lists the
/// commands.
///
/// The recorded release compiles this file on its own, so it must not use other test classes.
public final class Shop implements Application {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// In total, the fillers exceed the 16 MiB after which a channel's store writes a checkpoint.
  private static final int FILLERS = 40;

  private static final int FILLER_BYTES = 450_000;

  private final CountDownLatch holding = new CountDownLatch(1);
  private final CountDownLatch resumed = new CountDownLatch(1);

  /// Sales stay queued at the sender until the shop is opened. It is closed after every start.
  private volatile boolean open;

  @Override
  public ApplicationSpec spec() {
    return ApplicationSpec.of("shop");
  }

  @Override
  public Map<String, StateMachine> stateMachines() {
    return Map.of("journal", new Journal());
  }

  @Override
  public ApplicationRun start(ApplicationContext context) {
    Node node = context.node();
    node.resources().type("room", new Rooms());
    ReliableChannel sales = node.messages().reliable("sales");
    Subscription counting = sales.on("sale", String.class, this::onSale);
    Subscription filling =
        sales.on("filler", String.class, (text, received) -> received.put("filler", text));
    Subscription answering =
        node.messages()
            .on(
                "shop",
                byte[].class,
                (request, _) -> {
                  String[] words = new String(request, UTF_8).split(" ", -1);
                  return String.valueOf(answer(node, sales, words)).getBytes(UTF_8);
                });
    return () -> {
      answering.close();
      filling.close();
      counting.close();
    };
  }

  private Object answer(Node node, ReliableChannel sales, String[] words) throws Exception {
    return switch (words[0]) {
      case "journal" ->
          new String(node.stateMachine("journal").submit(words[1].getBytes(UTF_8)).join(), UTF_8);
      case "say" ->
          node.resources().request(words[1], "say", words[2], String.class, TIMEOUT).join();
      case "sell" -> sales.send(words[1], "sale", words[2]).join();
      case "sell-briefly" ->
          sales.within(Duration.ofSeconds(1)).send(words[1], "sale", words[2]).join();
      case "sold" -> sales.get(words[1], Integer.class).join().orElse(0);
      case "fill" -> {
        for (int i = 0; i < FILLERS; i++) {
          sales.handled(sales.send(words[1], "filler", "x".repeat(FILLER_BYTES)).join()).join();
        }
        yield true;
      }
      case "swap" -> {
        node.keyValues().put(words[1], "before");
        var _ = node.keyValues().compareAndSet(words[1], "before", "after");
        var _ = node.keyValues().compareAndSet(words[1], "before", "mismatch");
        yield node.keyValues().get(words[1]).orElseThrow();
      }
      case "work" -> {
        work(node.queue(words[1], Integer.class));
        yield true;
      }
      case "token" -> node.security().createToken(Duration.parse(words[1]));
      case "open" -> {
        open = true;
        yield true;
      }
      case "holding" -> holding.getCount() == 0;
      case "resume" -> {
        resumed.countDown();
        yield true;
      }
      default -> throw new IllegalArgumentException("the shop does not know " + words[0]);
    };
  }

  /// A worker acknowledges a job and takes the next one in a single command.
  private static void work(JobQueue<Integer> queue) throws InterruptedException {
    CountDownLatch handled = new CountDownLatch(3);
    for (int job = 0; job < handled.getCount(); job++) {
      queue.put(job).join();
    }
    try (Subscription _ = queue.work((_, _) -> handled.countDown())) {
      handled.await();
    }
  }

  /// Counts the sales of each item. A sale of `held` blocks until the `resume` request.
  private void onSale(String item, Received received) throws Exception {
    if (!open) {
      throw new NotReady("the shop is closed");
    }
    if (item.equals("held")) {
      holding.countDown();
      resumed.await();
    }
    received.put(item, Objects.requireNonNullElse(received.get(item, Integer.class), 0) + 1);
  }

  /// Appends each command to a string and returns the whole string.
  private static final class Journal implements StateMachine {
    private static final byte[] TEXT = "text".getBytes(UTF_8);

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      byte[] text = (text(state) + new String(command, UTF_8) + ";").getBytes(UTF_8);
      state.put(TEXT, text);
      return text;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return text(state).getBytes(UTF_8);
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }

    private static String text(StateReader state) {
      return new String(Objects.requireNonNullElse(state.get(TEXT), new byte[0]), UTF_8);
    }
  }

  /// A room appends each request to its saved state and returns the new state.
  private static final class Rooms implements ResourceHandler {
    private final Map<String, String> texts = new ConcurrentHashMap<>();

    @Override
    public void start(OwnedResource room, byte[] state) {
      texts.put(room.name(), new String(state, UTF_8));
    }

    @Override
    public Object handle(OwnedResource room, ResourceRequest request) throws Exception {
      String text = texts.merge(room.name(), request.as(String.class) + ";", String::concat);
      room.save(text.getBytes(UTF_8));
      return text;
    }
  }
}
