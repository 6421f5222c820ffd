import static java.nio.charset.StandardCharsets.ISO_8859_1;

import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Collects signatures. Its journal has a line for each, with a checksum.
class Petition {
  static final Path FILE = Path.of("/var/lib/petition/journal");
  static final Set<String> NAMES = new ConcurrentSkipListSet<>();

  public static void main(String[] arguments) throws IOException {
    for (String line : Files.readString(FILE, ISO_8859_1).split("(?<=\n)")) {
      String name = line.substring(line.indexOf(' ') + 1).strip();
      if (!line.equals(line(name))) {
        break;
      }
      NAMES.add(name);
    }
    FileOutputStream journal = new FileOutputStream(FILE.toFile(), true);
    Web.serve(Map.of("/sign", name -> sign(journal, name), "/names", _ -> String.join(",", NAMES)));
  }

  static synchronized String sign(FileOutputStream journal, String name) {
    try {
      journal.write(line(name).getBytes(ISO_8859_1));
      journal.getFD().sync();
    } catch (IOException e) {
      IO.println("journal: " + e);
      Runtime.getRuntime().halt(1);
    }
    NAMES.add(name);
    return "signed";
  }

  static String line(String name) {
    CRC32 checksum = new CRC32();
    checksum.update(name.getBytes(ISO_8859_1));
    return checksum.getValue() + " " + name + "\n";
  }
}

class PetitionTest {
  @SimulatedTest(seeds = 20)
  void eachSignatureCounts() throws Exception {
    Simulated.heal();
    Simulated.machine("petition").write("/var/lib/petition/journal", "").start(Petition.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    List<String> citizens = IntStream.rangeClosed(1, 20).mapToObj(i -> "citizen-" + i).toList();
    for (String citizen : citizens) {
      Customer.post("http://petition/sign?" + citizen);
      Thread.sleep(1_000);
    }

    Simulated.heal();
    List<String> names = List.of(Customer.get("http://petition/names").split(","));
    for (String citizen : citizens) {
      assert names.contains(citizen) : citizen + " is missing";
    }
  }
}
