package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThreadNamesTest {
  static final class Renamer {
    public static void main(String[] arguments) throws InterruptedException {
      Runnable look = Simulated.shared("look", Runnable.class);
      Runnable task =
          () -> {
            look.run();
            Thread.currentThread().setName("busy");
            look.run();
          };
      Thread.ofPlatform().name("worker").start(task).join();
      Thread.ofVirtual().start(task).join();
    }
  }

  /// A debugger reads the field of the thread that really runs.
  @Test
  void onlyADebuggerSeesTheMachine() {
    List<String> names = new ArrayList<>();
    Simulated.run(
        1,
        () -> {
          Field field = Privates.field(Thread.class.getName(), "name");
          Runnable look =
              () -> {
                Thread actual = SimThread.actual(Thread.currentThread());
                names.add(Privates.get(field, actual) + "/" + actual.getName());
              };
          Simulated.share("look", look);
          Simulated.heal();
          Simulated.machine("a").start(Renamer.class).awaitExit();
        });

    assertEquals(List.of("a: worker/worker", "a: busy/busy", "a: /", "a: busy/busy"), names);
  }
}
