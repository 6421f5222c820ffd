package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections between machines.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class NetworksTest {
  static final class Listens {
    void main() throws IOException {
      List<Socket> open = new ArrayList<>();
      try (ServerSocket _ = new ServerSocket(81, 1, InetAddress.getLoopbackAddress());
          ServerSocket server = new ServerSocket(80)) {
        while (open.add(server.accept())) {
          say(open.getLast().getInetAddress().getHostName());
        }
      }
    }
  }

  @Test
  void aKillClosesConnectionsAndAPowerLossLeavesSilence() {
    Trials.passes(
        said -> {
          SimulatedMachine server = Simulated.machine("server").start(Listens.class).awaitPort(80);
          assertThrows(ConnectException.class, () -> new Socket("server", 81));
          try (Socket socket = new Socket("server", 80)) {
            Thread.sleep(10);
            server.kill();
            assertEquals(-1, socket.getInputStream().read());
            assertThrows(ConnectException.class, () -> new Socket("server", 80));
          }
          server.start(Listens.class).awaitPort(80);
          try (Socket socket = new Socket(server.address(), 80)) {
            Thread.sleep(10);
            server.losePower();
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write(1);
            assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
            server.start(Listens.class);
            assertThrows(SocketException.class, () -> socket.getInputStream().read());
          }
          assertEquals(List.of("main", "main"), said);
        });
  }

  static final class Secure {
    void main(String[] role) throws Exception {
      if (role[0].equals("serves")) {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(443), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(SSLContext.getDefault()));
        server.createContext(
            "/",
            call -> {
              say("served");
              call.sendResponseHeaders(200, 0);
              call.getResponseBody().write("secret".getBytes(UTF_8));
              call.close();
            });
        server.start();
        return;
      }
      HttpClient client = HttpClient.newHttpClient();
      var request =
          HttpRequest.newBuilder(URI.create("https://server/")).timeout(Duration.ofSeconds(1));
      while (true) {
        try {
          say(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException _) {
          say("nothing");
        }
        Thread.sleep(1_000);
      }
    }
  }

  /// Creates a key store whose certificate is valid at the simulator's date.
  private static String keyStore(Path directory) throws Exception {
    Path file = directory.resolve("server.p12");
    String options =
        " -genkeypair -keyalg EC -dname CN=server -ext san=dns:server -storepass secret -startdate 2025/06/01 -validity 999 -keystore ";
    List<String> command = new ArrayList<>(List.of(options.strip().split(" ")));
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.add(file.toString());
    assertEquals(0, new ProcessBuilder(command).start().waitFor());
    assertTrue(Files.exists(file));
    return file.toString();
  }

  private static void startSecure(String keys) throws InterruptedException {
    for (String store : List.of("javax.net.ssl.keyStore", "javax.net.ssl.trustStore")) {
      for (String name : List.of("server", "client")) {
        Simulated.machine(name).property(store, keys).property(store + "Password", "secret");
      }
    }
    Simulated.machine("server").start(Secure.class, "serves").awaitPort(443);
    Simulated.machine("client").start(Secure.class, "calls");
  }

  @Test
  @Tag("slow")
  void aimedFaultsStrikeBetweenAnEffectAndItsReplyOverTls(@TempDir Path directory)
      throws Exception {
    String keys = keyStore(directory);
    StringBuilder story = new StringBuilder();
    Consumer<String> tell = line -> story.append(line).append('\n');
    Observer faults =
        new Observer() {
          @Override
          public void struck(Fault fault) {
            tell.accept(fault.words());
          }
        };
    for (long seed : List.of(3, 6, 8, 11, 14)) {
      Trials.assertPassed(
          Simulated.attempt(
              new Trial(
                  seed,
                  0,
                  FaultChoice.DRAWN,
                  it -> it.observe(Observer.both(it.observer(), faults))),
              () -> {
                Simulated.share("said", tell);
                Simulated.faults(Duration.ofSeconds(20));
                startSecure(keys);
                Thread.sleep(20_000);
              }));
    }

    for (String fault : List.of("is reset between", "the reply stalls", "the reply is delayed")) {
      Pattern afterEffect =
          Pattern.compile("served\nafter client sends .* to server:443.*" + fault);
      assertTrue(afterEffect.matcher(story).find(), () -> fault + " is not in\n" + story);
    }
  }

  @Test
  void tlsWorksThroughPartitionsAndRepeats(@TempDir Path directory) throws Exception {
    String keys = keyStore(directory);
    Trials.Test test =
        said -> {
          Simulated.faults(Duration.ofSeconds(6));
          startSecure(keys);
          Thread.sleep(8_000);
          Simulated.heal();
          Thread.sleep(6_000);
          said.removeIf("served"::equals);
          assertTrue(said.contains("nothing") && said.getLast().equals("secret"), said::toString);
        };
    FaultChoice cuts = Trials.heavy(FaultKind.DEAF_OR_MUTE);

    Simulated.Outcome first = Trials.attempt(1, cuts, test);

    Trials.assertPassed(first);
    assertTrue(first.faults().get(FaultKind.DEAF_OR_MUTE) > 0);
    assertEquals(first.traceHash(), Trials.attempt(1, cuts, test).traceHash());
  }
}
