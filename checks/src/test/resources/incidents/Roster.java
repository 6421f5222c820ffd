import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Admits employees, whose names it copies from the company's directory.
class Roster {
  static volatile List<String> employees;

  public static void main(String[] arguments) throws IOException {
    Background.every(Duration.ofSeconds(5), Roster::sync);
    Web.serve(Map.of("/admit", name -> Objects.requireNonNull(employees, "not ready").contains(name)));
  }

  static void sync() throws IOException {
    List<String> names = new ArrayList<>();
    int total = Integer.parseInt(Web.get("http://directory/count"));
    while (names.size() < total) {
      try {
        names.addAll(List.of(Web.get("http://directory/page?" + names.size()).split(",")));
      } catch (IOException e) {
        IO.println("directory: " + e);
        break;
      }
    }
    employees = names;
  }
}

/// Stands in for the directory, which lists two names on a page.
class Directory {
  static final List<String> NAMES = List.of("ann", "bob", "eve", "joe", "kim", "max");

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of(
        "/count", _ -> NAMES.size(),
        "/page", offset -> String.join(",", NAMES.stream().skip(Long.parseLong(offset)).limit(2).toList())));
  }
}

class RosterTest {
  @SimulatedTest(seeds = 20)
  void eachEmployeeIsAdmitted() throws Exception {
    Simulated.heal();
    Simulated.machine("directory").start(Directory.class).awaitPort(80);
    Simulated.machine("roster").start(Roster.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 0; i < 20; i++) {
      String name = Directory.NAMES.get(i % Directory.NAMES.size());
      String admitted = Customer.get("http://roster/admit?" + name);
      assert admitted.equals("true") : name + " is locked out";
      Thread.sleep(1_000);
    }
  }
}
