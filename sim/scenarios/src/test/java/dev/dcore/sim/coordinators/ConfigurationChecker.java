package dev.dcore.sim.coordinators;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.recipes.configuration.Verdict;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the invariants of a configuration:
///
/// - A value takes effect only if every live program that uses the key was asked and accepted it.
/// - Changes are numbered consecutively, and stay in the history with their values.
/// - A change that is reported as successful is in effect. A change that is reported as definitely
///   failed never takes effect.
/// - In the end all programs have the same values, and no change is pending.
final class ConfigurationChecker {
  /// One call that changes a key. Its number serves as both the value and the author in the
  /// history.
  static final class Attempt {
    final int number;
    private final Set<String> acceptedBy = new TreeSet<>();
    private boolean inEffect;
    private String failure = "";

    private Attempt(int number) {
      this.number = number;
    }

    void succeeded() {
      assertTrue(inEffect, () -> "change " + number + " has succeeded, and is not in effect");
    }

    /// Records that the call failed definitely, so the change must never take effect.
    void failed(String why) {
      failure = why;
      check();
    }

    private void check() {
      assertTrue(
          !inEffect || failure.isEmpty(),
          () -> "change " + number + " took effect, though it failed: " + failure);
    }
  }

  private final List<Attempt> attempts = new ArrayList<>();
  private final SortedMap<String, KeyState> states = new TreeMap<>();
  private final SortedMap<String, SortedMap<Long, SettingChange>> past = new TreeMap<>();

  /// Values, indexed by key and change number.
  private final SortedMap<String, String> values = new TreeMap<>();

  /// The programs that have a live session and use a key, indexed by key and session lease.
  private final SortedMap<String, String> judges = new TreeMap<>();

  ConfigurationChecker(StoreServer server) {
    // State keys sort first, so a state is checked against the data from before its transaction.
    server.follow(ConfigurationKeys.ALL, events -> events.forEach(event -> onChange(event.item())));
  }

  /// The number of changes that took effect.
  long changes() {
    return attempts.stream().filter(each -> each.inEffect).count();
  }

  /// The value of a key, or 0.
  int value(String key) {
    SettingChange current = states.getOrDefault(key, KeyState.NONE).current();
    return current.hasValue() ? Integer.parseInt(current.by()) : 0;
  }

  // ---------------------------------------------------------------------------- events in programs

  Attempt attempt() {
    attempts.add(new Attempt(attempts.size() + 1));
    return attempts.getLast();
  }

  void accepted(Client client, int value) {
    attempts.get(value - 1).acceptedBy.add(client.toString());
  }

  void told(Client client, int value) {
    assertTrue(
        value == 0 || attempts.get(value - 1).inEffect,
        () -> client + " uses " + value + ", which never took effect");
  }

  // --------------------------------------------------------------------------- events in the store

  private void onChange(KvItem item) {
    ConfigurationKeys key = ConfigurationKeys.parse(item.key());
    if (key == null) {
      throw new IllegalStateException("a key of another kind");
    }
    boolean gone = item.version() == 0;
    if (key.isState()) {
      KeyState next = read(KeyState.CODEC, item);
      onState(key.name(), states.getOrDefault(key.name(), KeyState.NONE), next);
      states.put(key.name(), next);
    } else if (key.isPast()) {
      var all = past.computeIfAbsent(key.name(), _ -> new TreeMap<>());
      if (gone) {
        all.remove(key.number());
      } else {
        all.put(key.number(), read(SettingChange.CODEC, item));
      }
    } else if (gone) {
      (key.isValue() ? values : judges).remove(id(key));
    } else if (key.isValue()) {
      values.put(id(key), new String(item.value(), UTF_8));
    } else {
      judges.put(id(key), read(Verdict.CODEC, item).member());
    }
  }

  private static String id(ConfigurationKeys key) {
    return key.name() + " " + key.number();
  }

  private static <T> T read(RecordCodec<T> codec, KvItem item) {
    try {
      return codec.decode(item.value());
    } catch (MalformedFrame e) {
      throw new IllegalStateException(e);
    }
  }

  private void onState(String key, KeyState before, KeyState next) {
    if (next.decided() != before.decided() && next.decided() != before.decided() + 1) {
      fail(key + " has change " + next.decided() + " after " + before.decided());
    }
    SettingChange current = next.current();
    if (current.equals(before.current())) {
      return;
    }
    Attempt attempt = attempts.get(Integer.parseInt(current.by()) - 1);
    attempt.inEffect = true;
    attempt.check();
    checkPast(key, current, current.number());
    for (KeyState.Judge each : before.judges()) {
      String judge = judges.get(key + " " + each.lease());
      if (judge != null && !current.deletes() && !attempt.acceptedBy.contains(judge)) {
        fail(judge + " has not accepted " + current);
      }
    }
  }

  // ------------------------------------------------------------------------------------ at the end

  /// Describes a key with an undecided change, if there is one.
  Optional<String> undecided() {
    return states.entrySet().stream()
        .filter(each -> each.getValue().proposed().number() != 0)
        .map(each -> each.getKey() + " is half changed: " + each.getValue())
        .findFirst();
  }

  void end() {
    states.forEach(this::checkHistory);
  }

  private void checkHistory(String key, KeyState state) {
    SortedMap<Long, SettingChange> changes = past.getOrDefault(key, new TreeMap<>());
    for (long number = Math.max(1, state.decided() - 19); number <= state.decided(); number++) {
      checkPast(key, changes.get(number), number);
    }
    if (state.current().number() != 0) {
      checkPast(key, changes.get(state.current().number()), state.current().number());
    }
    if (changes.size() > 21) {
      fail(key + " keeps " + changes.size() + " changes");
    }
  }

  private void checkPast(String key, SettingChange change, long number) {
    if (change == null
        || (change.hasValue() && !change.by().equals(values.get(key + " " + number)))) {
      fail("change " + number + " of " + key + " is not in the history with its value: " + change);
    }
  }
}
