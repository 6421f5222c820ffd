import static java.nio.charset.StandardCharsets.UTF_8;

import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Caches packages from an origin server, which sends each one after its length.
class Mirror {
  static final Map<String, byte[]> CACHE = new ConcurrentHashMap<>();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/checksum", Mirror::checksum));
  }

  static int checksum(String name) throws IOException {
    if (!CACHE.containsKey(name)) {
      CACHE.put(name, download(name));
    }
    return Arrays.hashCode(CACHE.get(name));
  }

  static byte[] download(String name) throws IOException {
    try (Socket origin = new Socket()) {
      origin.setSoTimeout(3_000);
      origin.connect(new InetSocketAddress("origin", 7000), 2_000);
      new DataOutputStream(origin.getOutputStream()).writeUTF(name);
      var in = new DataInputStream(origin.getInputStream());
      return in.readNBytes(in.readInt());
    }
  }
}

/// Stands in for the origin server.
class Origin {
  public static void main(String[] arguments) throws IOException {
    ServerSocket server = new ServerSocket(7000);
    while (true) {
      try (Socket client = server.accept()) {
        client.setSoTimeout(1_000);
        byte[] content = content(new DataInputStream(client.getInputStream()).readUTF());
        var out = new DataOutputStream(client.getOutputStream());
        out.writeInt(content.length);
        out.write(content);
      } catch (IOException e) {
        IO.println("client left: " + e);
      }
    }
  }

  static byte[] content(String name) {
    return name.repeat(2_000).getBytes(UTF_8);
  }
}

class MirrorTest {
  @SimulatedTest(seeds = 20)
  void packagesEqualTheirOriginals() throws Exception {
    Simulated.heal();
    Simulated.machine("origin").start(Origin.class).awaitPort(7000);
    Simulated.machine("mirror").start(Mirror.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 1; i <= 20; i++) {
      String name = "package-" + i;
      int checksum = Integer.parseInt(Customer.get("http://mirror/checksum?" + name));
      assert checksum == Arrays.hashCode(Origin.content(name)) : name + " has a wrong checksum";
      Thread.sleep(1_000);
    }
  }
}
