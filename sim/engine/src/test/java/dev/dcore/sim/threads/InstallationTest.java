package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.threads.agent.Agent;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstallationTest {
  private static final class Broken {
    static final int PORT = Integer.parseInt("unset");
  }

  @Test
  void classThatFailedToInitializeIsSkipped() throws Exception {
    assertThrows(ExceptionInInitializerError.class, () -> IO.println(Broken.PORT));
    Instrumentation jvm = Agent.attach();
    assertThrows(InternalError.class, () -> jvm.retransformClasses(Broken.class));

    assertDoesNotThrow(() -> Agent.retransform(jvm, Broken.class, InstallationTest.class));
  }

  @Test
  void agentLoadsOnAJre(@TempDir Path directory) throws Exception {
    Path temporary = Files.createDirectory(directory.resolve("with space"));

    String said =
        NewJvm.ofThisJdk()
            .run(
                directory,
                "--limit-modules=java.se,jdk.management.jfr",
                "-Djava.io.tmpdir=" + temporary,
                Attaching.class.getName());

    assertTrue(said.contains("retransforms: true"), said);
  }

  /// Patching `Socket` loads `SocksSocketImpl`, unless the JVM has used a socket before.
  @Test
  @Tag("slow")
  void classThatTheInstallationLoadsGetsVirtualTime(@TempDir Path directory) throws Exception {
    String said = NewJvm.ofThisJdk().run(directory, Connecting.class.getName());

    assertTrue(said.contains("the timeout has expired"), said);
  }

  /// Uses up the timeout of a connection, in virtual time, while it selects a proxy.
  static final class Connecting extends ProxySelector {
    private static final int TIMEOUT_MILLIS = 20_000;

    static void main() {
      ProxySelector.setDefault(new Connecting());
      Simulated.run(
          1,
          () -> {
            try (Socket socket = new Socket()) {
              var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 8000);
              assertThrows(
                  SocketTimeoutException.class, () -> socket.connect(address, TIMEOUT_MILLIS));
            }
          });
      IO.println("the timeout has expired");
    }

    @Override
    public List<Proxy> select(URI uri) {
      assertDoesNotThrow(() -> Thread.sleep(2L * TIMEOUT_MILLIS));
      return List.of(Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException cause) {}
  }

  static final class Attaching {
    private Attaching() {}

    static void main() throws Exception {
      IO.println("retransforms: " + Agent.attach().isRetransformClassesSupported());
    }
  }
}
