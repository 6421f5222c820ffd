import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Shows the latest price of gold, which a feed pushes to its subscribers.
class Ticker {
  static Socket feed;
  static volatile int price;

  public static void main(String[] arguments) throws IOException {
    connect();
    subscribe();
    Background.every(Duration.ofSeconds(1), Ticker::listen);
    Web.serve(Map.of("/price", _ -> price));
  }

  static void connect() throws IOException {
    feed = new Socket();
    feed.setSoTimeout(5_000);
    feed.connect(new InetSocketAddress("feed", 7000), 2_000);
  }

  static void subscribe() throws IOException {
    new DataOutputStream(feed.getOutputStream()).writeUTF("gold");
  }

  static void listen() throws IOException {
    try (var in = new DataInputStream(feed.getInputStream())) {
      while (true) {
        price = in.readInt();
      }
    } catch (IOException e) {
      IO.println("feed: " + e);
      connect();
    }
  }
}

/// Stands in for the feed.
class Feed {
  public static void main(String[] arguments) throws IOException {
    ServerSocket server = new ServerSocket(7000);
    while (true) {
      Socket client = server.accept();
      new Thread(() -> serve(client)).start();
    }
  }

  static void serve(Socket client) {
    try (client) {
      String topic = new DataInputStream(client.getInputStream()).readUTF();
      while (true) {
        new DataOutputStream(client.getOutputStream()).writeInt(Simulated.shared(topic, AtomicInteger.class).get());
        Thread.sleep(500);
      }
    } catch (IOException | InterruptedException e) {
      IO.println("client left: " + e);
    }
  }
}

class TickerTest {
  @SimulatedTest(seeds = 20)
  void eachPriceIsShown() throws Exception {
    AtomicInteger gold = new AtomicInteger();
    Simulated.share("gold", gold);
    Simulated.heal();
    Simulated.machine("feed").start(Feed.class).awaitPort(7000);
    Simulated.machine("ticker").start(Ticker.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    while (gold.incrementAndGet() <= 20) {
      Simulated.await("price " + gold + " is not shown", Customer.PATIENCE, () -> {
        Thread.sleep(1_000);
        return Customer.get("http://ticker/price").equals(gold.toString());
      });
    }
  }
}
