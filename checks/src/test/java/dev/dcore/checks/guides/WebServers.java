package dev.dcore.checks.guides;

import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.node.Catalogue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/// The catalogue ends up with exactly the instances that run and are ready.
final class WebServers implements Guide {
  private static final int FIRST_PORT = 8080;

  private final Model model;
  private final Map<String, Integer> ports = new TreeMap<>();

  /// When each program has registered. It does so again after a restore or a removal.
  private final Map<Reader, Integer> registered = new LinkedHashMap<>();

  private final Map<Reader, Boolean> ready = new LinkedHashMap<>();
  private int removals;

  WebServers(Model model) {
    this.model = model;
  }

  @Override
  public Program start(Reader reader) throws Exception {
    Catalogue catalogue = reader.dcore().services();
    ports.putIfAbsent(reader.name(), FIRST_PORT + ports.size());
    AtomicReference<List<Instance>> heard = new AtomicReference<>(List.of());
    var _ = catalogue.subscribe("web", heard::set);
    Action register =
        () -> {
          int now = model.era() + removals;
          if (registered.getOrDefault(reader, -1) != now) {
            var _ = catalogue.register("web", ports.get(reader.name()), () -> ready.get(reader));
            registered.put(reader, now);
          }
        };
    return new Program(
        () -> {
          ready.put(reader, model.random().nextInt(4) > 0);
          register.run();
          if (!reader.isMember() && !model.isEstablished()) {
            var _ = catalogue.remove("web");
            removals++;
          }
        },
        () -> {
          register.run();
          awaitReady(catalogue.healthy("web"));
          awaitReady(heard.get().stream().filter(Instance::healthy).toList());
        });
  }

  private void awaitReady(List<Instance> healthy) throws Unmet {
    List<Integer> found = healthy.stream().map(it -> it.address().port()).sorted().toList();
    List<Integer> expected =
        model.running().stream()
            .filter(ready::get)
            .map(it -> ports.get(it.name()))
            .sorted()
            .toList();
    Unmet.unless(found.equals(expected), found + " are healthy, not " + expected + " of " + ports);
  }
}
