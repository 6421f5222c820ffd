import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Serves a shop's labels, and loads each language once.
class Labels {
  static final Map<String, Future<String>> CACHE = new ConcurrentHashMap<>();
  static final ExecutorService LOADER = Executors.newCachedThreadPool();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/labels", Labels::labels));
  }

  static String labels(String language) throws Exception {
    return CACHE.computeIfAbsent(language, _ -> LOADER.submit(() -> Web.get("http://translations/bundle?" + language))).get();
  }
}

/// Stands in for the translation service.
class Translations {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/bundle", language -> "labels in " + language));
  }
}

class LabelsTest {
  @SimulatedTest(seeds = 20)
  void visitorsReadTheirOwnLanguage() throws Exception {
    Simulated.heal();
    Simulated.machine("translations").start(Translations.class).awaitPort(80);
    Simulated.machine("labels").start(Labels.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int visitor = 0; visitor < 20; visitor++) {
      String language = List.of("de", "en", "es", "fr").get(visitor % 4);
      String page = Customer.get("http://labels/labels?" + language);
      assert page.equals("labels in " + language) : "visitor " + visitor + " sees " + page;
      Thread.sleep(1_000);
    }
  }
}
