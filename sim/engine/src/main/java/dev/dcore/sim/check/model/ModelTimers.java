package dev.dcore.sim.check.model;

import dev.dcore.kernel.service.Timers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The pending timers of a [ModelHost], the model checker's node. They are kept sorted, regardless
/// of when they were set, so that the model checker recognizes two states with the same timers as
/// equal. Timers that share a callback form a *group*, within which a key identifies each timer.
final class ModelTimers {
  /// When a timer is due.
  ///
  /// @param deadlineNanos the deadline, or 0 if the search does not model clocks
  /// @param counted whether firing the timer counts against the search's limit on fired timers. A
  ///   timer without a delay does not count.
  record Due(long deadlineNanos, boolean counted) {}

  private record Timer(int group, String label, Object key, Due due) {}

  private static final Comparator<Timer> ORDER =
      Comparator.comparingInt(Timer::group).thenComparing(Timer::label);

  private final ModelHost host;
  private final List<Consumer<Object>> groups = new ArrayList<>();
  private final List<Timer> pending = new ArrayList<>();

  ModelTimers(ModelHost host) {
    this.host = host;
  }

  @SuppressWarnings("unchecked") // A group's callback receives only that group's keys.
  <K> Timers<K> group(Consumer<K> due) {
    groups.add((Consumer<Object>) due);
    return new Group<>(this, groups.size() - 1);
  }

  List<Due> due() {
    return pending.stream().map(Timer::due).toList();
  }

  /// Returns the timer's name.
  String name(int index) {
    Timer timer = pending.get(index);
    // Group 0 belongs to the host, so the user's groups are numbered from 1.
    return timer.label.isEmpty() || timer.key instanceof Boolean ? "#" + timer.group : timer.label;
  }

  void fire(int index) {
    Timer timer = pending.remove(index);
    groups.get(timer.group).accept(timer.key);
  }

  private record Group<K>(ModelTimers owner, int number) implements Timers<K> {
    @Override
    public void set(K key, long delayNanos) {
      owner.host.requireStarted();
      cancel(key);
      Object name = Objects.requireNonNull(key);
      Due due = new Due(owner.host.deadlineNanos(delayNanos), delayNanos > 0);
      owner.pending.add(new Timer(number, label(name), name, due));
      owner.pending.sort(ORDER);
    }

    @Override
    public void cancel(K key) {
      owner.pending.removeIf(timer -> timer.group == number && timer.key.equals(key));
    }

    /// Returns the key's `toString`, or an empty string if that may contain an identity hash code.
    private static String label(Object key) {
      String text = key.toString();
      return text.contains("@") ? "" : text;
    }
  }
}
