import static java.nio.charset.StandardCharsets.UTF_8;

import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Issues increasing invoice numbers, and keeps the last one in a file.
class Invoices {
  static final Path FILE = Path.of("/var/lib/invoices/last");

  static long last;

  public static void main(String[] arguments) throws IOException {
    last = Long.parseLong(Files.readString(FILE));
    Web.serve(Map.of("/issue", _ -> issue()));
  }

  static synchronized long issue() throws IOException {
    last++;
    save(FILE);
    return last;
  }

  static void save(Path file) throws IOException {
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      out.write(Long.toString(last).getBytes(UTF_8));
      out.getFD().sync();
    }
  }
}

class InvoicesTest {
  @SimulatedTest(seeds = 20)
  void numbersIncrease() throws Exception {
    Simulated.heal();
    Simulated.machine("invoices").write("/var/lib/invoices/last", "0").start(Invoices.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    long previous = 0;
    for (int i = 0; i < 20; i++) {
      long number = Long.parseLong(Customer.post("http://invoices/issue"));
      assert number > previous : "invoice " + number + " follows invoice " + previous;
      previous = number;
      Thread.sleep(1_000);
    }
  }
}
