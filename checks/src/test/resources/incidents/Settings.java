import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;

/// Serves the users' settings, which only this service changes.
class Settings {
  static final Map<String, String> CACHE = new ConcurrentHashMap<>();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/show", Settings::show, "/change", Settings::change));
  }

  static String show(String name) throws IOException {
    String value = CACHE.get(name);
    if (value == null) {
      value = Web.get("http://documents/get?" + name);
      CACHE.put(name, value);
    }
    return value;
  }

  static String change(String assignment) throws IOException {
    try {
      return Web.post("http://documents/put?" + assignment);
    } finally {
      CACHE.remove(assignment.split("=")[0]);
    }
  }
}

/// Stands in for the document database.
class Documents {
  public static void main(String[] arguments) throws IOException {
    Map<String, String> documents = Simulated.shared("documents", Map.class);
    Web.serve(Map.of("/get", name -> documents.getOrDefault(name, "default"), "/put", query -> {
      String[] nameAndValue = query.split("=");
      documents.put(nameAndValue[0], nameAndValue[1]);
      return "stored";
    }));
  }
}

class SettingsTest {
  @SimulatedTest(seeds = 20)
  void aSettingIsLinearizable() throws Exception {
    Simulated.share("documents", new ConcurrentHashMap<String, String>());
    Simulated.heal();
    Simulated.machine("documents").start(Documents.class).awaitPort(80);
    Simulated.machine("settings").start(Settings.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    Register<String> theme = Register.of("theme", "default");
    SimulatedClient.run(20,
        n -> theme.write("theme-" + n, () -> Web.post("http://settings/change?theme=theme-" + n)),
        n -> theme.read(() -> Web.get("http://settings/show?theme")));

    Simulated.heal();
    theme.read(() -> Customer.get("http://settings/show?theme"));
  }
}
