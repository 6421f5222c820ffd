package dev.dcore.checks.guides;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.Setting;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/// The stored setting is the one in force. No program uses the default once a value is stored, or a
/// value that its validator rejects.
final class RateLimits implements Guide {
  private static final int DEFAULT = 50;

  /// A change sets this number plus its id.
  private static final int BASE = 1_000;

  record Limits(int rps) {}

  private final Model model;
  private final Ledger changes;

  /// For each change, those that were acknowledged before it began.
  private final Map<String, List<String>> replaced = new TreeMap<>();

  RateLimits(Model model) {
    this.model = model;
    changes = model.ledger("change");
  }

  private static String validate(Limits limits) {
    return limits.rps() > 0 ? "" : "rps must be positive";
  }

  @Override
  public Program start(Reader reader) throws Exception {
    Configuration configuration = reader.dcore().configuration();
    Setting<Limits> limits =
        configuration.setting("limits", Limits.class, new Limits(DEFAULT), RateLimits::validate);
    AtomicReference<Limits> heard = new AtomicReference<>();
    var _ = limits.onChange(value -> heard.set(use(reader, value)));
    return new Program(
        () -> {
          var _ = use(reader, limits.get());
          changes.record(
              id -> {
                replaced.put(id, changes.acknowledged());
                var _ = configuration.set("limits", json(BASE + Integer.parseInt(id)));
              });
          if (!reader.isMember()) {
            proposeInvalid(configuration);
          }
        },
        () -> {
          byte[] stored = configuration.get("limits").orElseThrow().value();
          Limits used = limits.get();
          Unmet.unless(Arrays.equals(stored, json(used.rps())), used + " is not the stored value");
          Unmet.unless(used.equals(heard.get()), "the listener never hears of " + used);
          String id = String.valueOf(used.rps() - BASE);
          changes.expectOnce(List.of(id));
          for (String later : changes.acknowledged()) {
            model.expect(!replaced.get(later).contains(id), "the change " + later + " is lost");
          }
        });
  }

  private void proposeInvalid(Configuration configuration) throws Exception {
    try {
      var _ = configuration.set("limits", json(0));
      model.expect(false, "a change is accepted although its validator rejects it");
    } catch (ChangeRefused _) {
      // As on the page.
    }
  }

  private Limits use(Reader reader, Limits limits) {
    model.expect(limits.rps() > 0, reader.name() + " uses a value that it rejects");
    model.expect(
        limits.rps() != DEFAULT || !model.isEstablished(),
        reader.name() + " uses the default instead of the stored value");
    return limits;
  }

  private static byte[] json(int rps) {
    return ("{\"rps\": " + rps + "}").getBytes(UTF_8);
  }
}
