package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.dcore.sim.program.Simulated;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DescriptorsTest {
  static final class Opener {
    @SuppressWarnings("StreamResourceLeak") // The loop closes it.
    void main() throws IOException {
      var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
      Trials.say(system.getOpenFileDescriptorCount());
      Path data = Files.createDirectories(Path.of("/data"));
      Files.writeString(data.resolve("a"), "text");
      Files.copy(data.resolve("a"), Files.createTempDirectory(data, "b").resolve("b"));
      assertThrows(IOException.class, () -> new FileInputStream("/data"));
      ServerSocket server = new ServerSocket(80);
      Pipe pipe = Pipe.open();
      List<Closeable> all =
          List.of(
              server,
              new Socket(InetAddress.getLoopbackAddress(), 80),
              server.accept(),
              DatagramChannel.open(),
              Selector.open(),
              pipe.sink(),
              pipe.source(),
              new FileInputStream("/data/a"),
              new RandomAccessFile("/data/a", "rw"),
              FileChannel.open(data),
              Files.newDirectoryStream(data),
              data.getFileSystem().newWatchService());
      Trials.say(system.getOpenFileDescriptorCount());
      for (Closeable each : all) {
        each.close();
        each.close();
      }
      var _ = SocketChannel.open();
      Trials.say(system.getOpenFileDescriptorCount());
    }
  }

  @Test
  void eachProcessCountsWhatItHasOpen() {
    Trials.passes(
        said -> {
          Simulated.machine("a").start(Opener.class).awaitExit();
          Simulated.machine("a").start(Opener.class).awaitExit();
          assertEquals(List.of("3", "15", "4", "3", "15", "4"), said);
        });
  }
}
