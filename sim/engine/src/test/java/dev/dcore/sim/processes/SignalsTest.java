package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.program.Simulated;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A process's own signal handlers.
@Tag("slow")
final class SignalsTest {
  /// Logs TERM and calls the previous handler, as Kafka does.
  static final class Chains {
    void main() throws Exception {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?>[] handler = {Class.forName("sun.misc.SignalHandler")};
      Object[] previous = new Object[1];
      InvocationHandler logs =
          (_, method, arguments) -> {
            say(arguments[0]);
            return method.invoke(previous[0], arguments);
          };
      Object term = signal.getConstructor(String.class).newInstance("TERM");
      Object own = Proxy.newProxyInstance(getClass().getClassLoader(), handler, logs);
      previous[0] = signal.getMethod("handle", signal, handler[0]).invoke(null, term, own);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> say("hook")));
      Thread.sleep(Duration.ofDays(1));
    }
  }

  @Test
  void theJvmsOwnHandlerShutsTheProcessDown() {
    Trials.passes(
        said -> {
          Simulated.machine("one").start(Chains.class);
          Thread.sleep(5_000);

          assertEquals(143, Simulated.machine("one").stop());
          assertEquals(List.of("SIGTERM", "hook"), said);
        });
  }
}
