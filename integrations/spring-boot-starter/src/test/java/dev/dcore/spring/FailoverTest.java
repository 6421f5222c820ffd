package dev.dcore.spring;

import dev.dcore.kernel.testing.Ports;
import dev.dcore.node.Node;
import dev.dcore.spring.Apps.Beans;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;

/// The short form of the failover test in [OutsideProjectIT]: three contexts in one JVM, with a
/// short lease.
@Tag("real-time")
class FailoverTest {
  @RegisterExtension final Apps apps = new Apps();

  private record Context(ApplicationContext context) implements Failover.Instance {
    @Override
    public String ask(String command) {
      return context.getBean(JournaledJobs.class).command(command);
    }

    @Override
    public void kill() {
      context.getBean(Node.class).halt();
    }
  }

  @Test
  void theMethodMovesOnInFencedOrderWhenItsInstanceIsCutOffOrKilled(@TempDir Path directory)
      throws Exception {
    String seeds = "dcore.seeds=127.0.0.1:" + Ports.free();
    List<Context> three = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      three.add(
          new Context(
              apps.start(
                  Beans.of(JournaledJobs.class),
                  seeds,
                  "dcore.expect=3",
                  "dcore.start-timeout=0",
                  "dcore.leader.lease=3s",
                  "dcore.data-directory=" + directory.resolve(name),
                  "journal=" + directory)));
    }
    try {
      new Failover(directory, three).run();
    } finally {
      three.forEach(Context::kill);
      apps.closeAll();
    }
  }
}
