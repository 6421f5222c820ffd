package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Machines that get a new address at each restart.
@SuppressWarnings("AddressSelection") // A machine has one address.
final class NewAddressTest {
  static final class Server {
    void main() throws IOException {
      try (ServerSocket server = new ServerSocket(80, 50, InetAddress.getLocalHost())) {
        while (true) {
          var _ = server.accept();
        }
      }
    }
  }

  static final class Client {
    void main() throws Exception {
      assertFalse(Files.readString(Path.of("/etc/hosts")).contains("pod"));
      InetAddress first = InetAddress.getByName("pod");
      for (int i = 0; i < 3; i++) {
        Trials.say(connects(first) + " " + connects(InetAddress.getByName("pod")));
        Thread.sleep(20_000);
      }
    }

    static boolean connects(InetAddress address) throws IOException {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, 80), 1_000);
        return true;
      } catch (SocketTimeoutException _) {
        return false;
      }
    }
  }

  private static SimulatedMachine startPod() throws InterruptedException {
    return Simulated.machine("pod").newAddressOnRestart().start(Server.class).awaitPort(80);
  }

  @Test
  void onlyALookupAfterTheCacheExpiresFindsTheNewAddress() {
    Trials.passes(
        said -> {
          SimulatedMachine pod = startPod();
          SimulatedMachine client = Simulated.machine("client").start(Client.class);
          Thread.sleep(5_000);
          pod.kill();
          startPod();
          client.awaitExit();
          assertEquals(List.of("true true", "false false", "false true"), said);
          assertNotEquals(pod.address(), Simulated.machine("later").address());
        });
  }

  @Test
  void packetsToTheOldAddressGetNoAnswer() {
    Trials.passes(
        _ -> {
          SimulatedMachine pod = startPod();
          try (Socket stream = new Socket("pod", 80);
              DatagramSocket datagrams = new DatagramSocket()) {
            pod.losePower();
            startPod();
            stream.setSoTimeout(5_000);
            stream.getOutputStream().write(1);
            assertThrows(SocketTimeoutException.class, stream.getInputStream()::read);
            DatagramPacket packet = new DatagramPacket(new byte[1], 1);
            datagrams.connect(stream.getRemoteSocketAddress());
            datagrams.setSoTimeout(5_000);
            datagrams.send(packet);
            assertThrows(SocketTimeoutException.class, () -> datagrams.receive(packet));
            assertFalse(stream.getInetAddress().isReachable(1_000));
          }
        });
  }

  @Test
  void aRandomCrashChangesTheAddressToo() {
    Trials.assertPassed(
        Trials.attempt(
            1,
            Trials.heavy(FaultKind.CRASH),
            _ -> {
              InetAddress first = startPod().address();
              Simulated.await(
                  "the address stays",
                  Duration.ofMinutes(2),
                  () -> !InetAddress.getByName("pod").equals(first));
            }));
  }

  @Test
  void aMachineInAHostsFileCannotMove() {
    Trials.passes(
        _ -> {
          SimulatedMachine listed = Simulated.machine("listed");
          startPod();
          assertThrows(IllegalStateException.class, listed::newAddressOnRestart);
        });
  }
}
