package dev.dcore.samples.calls;

import dev.dcore.sim.program.History;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Programs that record their calls, and need their own classes.
public final class Recorded {
  private Recorded() {}

  /// A model without locks, which all threads run. If the detector saw that, `uses` would race.
  static final class Counter {
    private static final List<Integer> STEP = List.of(1);
    static int uses;
    private int count;

    int next() {
      uses++;
      count += STEP.getFirst();
      return count;
    }
  }

  public static final class Atomic {
    public static void main(String[] arguments) throws Exception {
      AtomicInteger tickets = new AtomicInteger();
      History<Counter> history = History.of("tickets", Counter::new);
      SimulatedClient client = _ -> history.call("next", tickets::incrementAndGet, Counter::next);
      SimulatedClient.run(10, client, client, client);
    }
  }

  public static final class ReadThenWrite {
    private static volatile int last;

    private static int next() {
      int ticket = last + 1;
      last = ticket;
      return ticket;
    }

    public static void main(String[] arguments) throws Exception {
      History<Counter> history = History.of("tickets", Counter::new);
      SimulatedClient client = _ -> history.call("next", ReadThenWrite::next, Counter::next);
      SimulatedClient.run(10, client, client, client);
    }
  }

  /// Only the recording lies between the two accesses.
  public static final class Racy {
    private static int value;

    public static void main(String[] arguments) throws Exception {
      Register<Integer> register = Register.of("value", 0);
      SimulatedClient.run(
          1,
          _ -> register.write(1, () -> value = 1),
          _ -> {
            Thread.sleep(10);
            register.read(() -> value);
          });
    }
  }

  enum Size {
    LARGE
  }

  record Order(int count, List<Size> sizes) {}

  /// Begins a write that never returns, or reads the order with the given count.
  public static final class OneCall {
    public static void main(String[] arguments) throws Exception {
      @SuppressWarnings("unchecked")
      Register<Order> register = Simulated.shared("order", Register.class);
      Order order = new Order(Integer.parseInt(arguments[1]), List.of(Size.LARGE));
      if (arguments[0].equals("write")) {
        register.write(order, () -> Runtime.getRuntime().halt(0));
      } else {
        register.read(() -> order);
      }
    }
  }

  /// A mutable bean.
  public static final class Cart {
    public final List<String> items;

    public Cart(List<String> items) {
      this.items = new ArrayList<>(items);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Cart cart && cart.items.equals(items);
    }

    @Override
    public int hashCode() {
      return items.hashCode();
    }
  }

  public static final class Idle {
    static void main() throws InterruptedException {
      Thread.sleep(60_000);
    }
  }
}
