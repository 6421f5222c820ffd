package dev.dcore.sim.program;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.sim.check.calls.Action;
import dev.dcore.sim.check.calls.Recorder;
import dev.dcore.sim.check.calls.Value;
import dev.dcore.sim.threads.Carrier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// A [History] of reads and writes, which fails the run unless each read returns the latest write.
/// It finds lost updates and stale reads, and finds the most if each write has a new value.
///
/// ```java
/// Register<String> address = Register.of("address", shop.address());
/// SimulatedClient.run(20,
///     n -> address.write(n + " Elm St.", () -> shop.moveTo(n + " Elm St.")),
///     n -> shop.order("tea"),
///     n -> address.read(shop::address));
/// ```
///
/// A map is a register for each key: see [#at].
///
/// @param <V> the type of the values
@Api
public final class Register<V extends @Nullable Object> {
  /// The model. It holds an index into `values`, so that the search need not look inside a value.
  private static final class Cell {
    int index;

    Value set(int written) {
      index = written;
      return Value.NONE;
    }
  }

  private final Recorder<Cell> recorder;
  private final List<Value> keys;

  /// The initial value, and then the value of each write. All keys share this list.
  private final List<Value> values;

  private Register(Recorder<Cell> recorder, List<Value> keys, List<Value> values) {
    this.recorder = recorder;
    this.keys = keys;
    this.values = values;
  }

  /// Begins the history of a register or a map.
  ///
  /// @param name what a failure calls the history
  /// @param initial what a read returns before the first write; may be null
  /// @throws IllegalStateException outside a run
  public static <V extends @Nullable Object> Register<V> of(String name, V initial) {
    return new Register<>(
        new Recorder<>(name, Cell::new), List.of(), new ArrayList<>(List.of(copy(initial))));
  }

  /// Returns the register of one key of a map. It has the same initial value, and is independent of
  /// all other keys. Record a removal as a write of the value that means "absent".
  public Register<V> at(Object key) {
    List<Value> path = new ArrayList<>(keys);
    path.add(copy(key));
    return new Register<>(recorder, path, values);
  }

  /// Makes a call that reads the value, and returns its result.
  ///
  /// @throws Exception if the call throws it
  public V read(Callable<V> call) throws Exception {
    return recorder.call(
        keys, () -> new Action<>("read", cell -> values.get(cell.index), null), call);
  }

  /// Makes a call that writes this value. The call must throw unless the write is acknowledged.
  ///
  /// @throws Exception if the call throws it. The write may then still take effect
  public void write(V value, Simulated.Program call) throws Exception {
    Value written = Carrier.outside(() -> Value.ofArgument(value));
    try {
      Value _ = recorder.call(keys, () -> writeOf(written), History.withoutResult(call));
    } finally {
      Value _ = Carrier.outside(written::freeze);
    }
  }

  private Action<Cell> writeOf(Value value) {
    int index = values.size();
    values.add(value);
    return new Action<>("write " + value, cell -> cell.set(index), value);
  }

  private static Value copy(@Nullable Object object) {
    return Carrier.outside(() -> Value.of(object));
  }
}
