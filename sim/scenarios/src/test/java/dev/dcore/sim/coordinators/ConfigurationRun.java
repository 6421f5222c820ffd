package dev.dcore.sim.coordinators;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.node.Configuration;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Setting;
import dev.dcore.sim.coordinators.ConfigurationChecker.Attempt;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Runs programs that share a [Configuration], change it and reject some values, while they crash,
/// pause and lose connections. [ConfigurationChecker] lists the invariants.
public final class ConfigurationRun {
  /// The name of the figure that counts the changes that took effect.
  static final String CHANGES = "changes";

  private static final List<String> KEYS = List.of("limits", "a name/with % and spaces");
  private static final int PROGRAMS = 4;
  private static final long FAULT_NANOS = Duration.ofSeconds(40).toNanos();

  /// The length of the fault-free period, in which some changes must take effect.
  private static final long QUIET_NANOS = Duration.ofSeconds(20).toNanos();

  /// Time for the last changes to be decided, on top of the wait for leases and late messages.
  private static final long SETTLE_NANOS = Duration.ofSeconds(40).toNanos();

  private static final long REST_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long JUDGE_NANOS = Duration.ofMillis(50).toNanos();

  /// Longer than the other programs wait for a verdict.
  private static final long HANG_NANOS = Duration.ofSeconds(18).toNanos();

  /// A program rejects one in this many values.
  private static final int REFUSES = 6;

  private final Site site = new Site(FAULT_NANOS);
  private final ConfigurationChecker checker = new ConfigurationChecker(site.server);
  private final Map<Client, Map<String, Setting<Integer>>> settings = new LinkedHashMap<>();

  private ConfigurationRun() throws IOException {}

  public static RunResult run(long seed, RunChoices log) {
    Map<String, Object> figures = new LinkedHashMap<>();
    return Site.run(seed, PROGRAMS, log, figures, () -> new ConfigurationRun().run(figures));
  }

  private void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    site.start(PROGRAMS, this::launch);
    site.awaitFaultsEnd();
    Site.sleep(QUIET_NANOS);
    site.awaitLeases();
    site.await(SETTLE_NANOS, this::pending);
    checker.end();
    figures.put(CHANGES, checker.changes());
  }

  private void launch(Client client) throws InterruptedException {
    Configuration configuration =
        client.start(keys -> new Configuration(keys, client.toString()), Configuration::close);
    Choice draw = client.choices.choice("member");
    // One program in three only changes keys, as an agent does.
    if (draw.below(3) != 0) {
      settings.put(client, new TreeMap<>());
      KEYS.forEach(key -> client.spawn(() -> use(client, configuration, key, draw)));
    }
    var _ =
        client.spawn(
            () -> {
              Site.sleep(draw.exponential(REST_NANOS));
              while (site.queue.nowNanos() < FAULT_NANOS + QUIET_NANOS) {
                var _ = client.spawn(() -> change(configuration, draw));
                Site.sleep(draw.exponential(REST_NANOS));
              }
            });
  }

  private void use(Client client, Configuration configuration, String key, Choice draw) {
    int refuses = draw.below(REFUSES);
    Setting<Integer> setting =
        configuration.setting(
            key, Integer.class, 0, value -> value == 0 ? "" : judge(client, value, refuses, draw));
    var _ = setting.onChange(value -> checker.told(client, value));
    settings.get(client).put(key, setting);
  }

  private String judge(Client client, int value, int refuses, Choice draw) {
    try {
      Site.sleep(
          site.hasFaults() && draw.chance(0.03) ? HANG_NANOS : draw.exponential(JUDGE_NANOS));
    } catch (InterruptedException _) {
      return "it stops";
    }
    if (value % REFUSES == refuses) {
      return "no " + value;
    }
    checker.accepted(client, value);
    return "";
  }

  private void change(Configuration configuration, Choice draw) throws InterruptedException {
    String key = KEYS.get(draw.below(KEYS.size()));
    Attempt attempt = checker.attempt();
    String number = String.valueOf(attempt.number);
    try {
      if (draw.below(8) != 0) {
        var _ = configuration.set(key, number.getBytes(UTF_8), number);
        attempt.succeeded();
      } else if (configuration.delete(key, number).isPresent()) {
        attempt.succeeded();
      }
    } catch (KvStoreFailed e) {
      if (!e.indeterminate()) {
        attempt.failed(e.getMessage());
      }
    }
  }

  /// Describes what has not converged yet, if anything.
  private Optional<String> pending() {
    for (Client client : site.clients()) {
      for (String key : settings.containsKey(client) ? KEYS : List.<String>of()) {
        Setting<Integer> setting = settings.get(client).get(key);
        int value = checker.value(key);
        // A value that the program rejects may have taken effect while it had no session.
        if (setting == null
            || !((setting.known() && setting.get() == value)
                || setting.problem().equals("no " + value))) {
          return Optional.of(client + " does not follow " + key + ", whose value is " + value);
        }
      }
    }
    return checker.undecided();
  }
}
