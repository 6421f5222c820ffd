import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Shows users their profiles, which it reads from a store with a binary protocol.
class Profiles {
  static Socket store;

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/profile", user -> load(Integer.parseInt(user))));
  }

  static synchronized String load(int user) throws IOException {
    try {
      if (store == null || store.isClosed()) {
        store = new Socket();
        store.setSoTimeout(2_000);
        store.connect(new InetSocketAddress("store", 7000), 2_000);
      }
      new DataOutputStream(store.getOutputStream()).writeInt(user);
      return new DataInputStream(store.getInputStream()).readUTF();
    } catch (EOFException | SocketException e) {
      store.close();
      throw e;
    }
  }
}

/// Stands in for the store.
class Store {
  public static void main(String[] arguments) throws IOException {
    ServerSocket server = new ServerSocket(7000);
    while (true) {
      Socket client = server.accept();
      new Thread(() -> serve(client)).start();
    }
  }

  static void serve(Socket client) {
    try (client) {
      var in = new DataInputStream(client.getInputStream());
      var out = new DataOutputStream(client.getOutputStream());
      while (true) {
        out.writeUTF("profile " + in.readInt());
      }
    } catch (IOException e) {
      IO.println("client left: " + e);
    }
  }
}

class ProfilesTest {
  @SimulatedTest(seeds = 20)
  void usersSeeTheirOwnProfiles() throws Exception {
    Simulated.heal();
    Simulated.machine("store").start(Store.class).awaitPort(7000);
    Simulated.machine("profiles").start(Profiles.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int user = 1; user <= 20; user++) {
      String page = Customer.get("http://profiles/profile?" + user);
      assert page.equals("profile " + user) : "user " + user + " sees " + page;
      Thread.sleep(1_000);
    }
  }
}
