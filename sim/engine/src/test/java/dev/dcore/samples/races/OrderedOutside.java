package dev.dcore.samples.races;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.sim.program.Simulated;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;

/// Correct programs whose threads are ordered only by the operating system or by other machines.
@SuppressWarnings({"all", "unchecked"}) // Results are ignored.
public final class OrderedOutside extends Sample {
  /// Passes one byte from its first connection to its second, as a database passes a row.
  public static final class Relay {
    void main() throws IOException {
      Tally own = new Tally().add();
      Runtime.getRuntime().addShutdownHook(new Thread(own::add));
      try (var server = new ServerSocket(80)) {
        int value = server.accept().getInputStream().read();
        server.accept().getOutputStream().write(value);
      }
      own.add();
    }
  }

  /// Uses the test's objects on two threads.
  public static final class Reporter {
    void main() throws Exception {
      twice(() -> Simulated.shared("checker", Runnable.class).run());
      twice(() -> Simulated.shared("list", List.class).add(1));
    }
  }

  public void objectsThatTheTestShares() throws Exception {
    Simulated.heal();
    Simulated.share("checker", (Runnable) tally::add);
    Simulated.share("list", new ArrayList<>());
    Simulated.machine("reporter").start(Reporter.class).awaitExit();
  }

  public void socket() throws Exception {
    try (var server = new ServerSocket(0)) {
      var client = new Socket("localhost", server.getLocalPort());
      InputStream in = server.accept().getInputStream();
      handOver(() -> client.getOutputStream().write(1), in::read);
      handOver(client::close, in::read);
      handOver(() -> new Socket("localhost", server.getLocalPort()), server::accept);
    }
  }

  public void datagram() throws Exception {
    var receiver = DatagramChannel.open().bind(new InetSocketAddress("localhost", 0));
    SocketAddress address = receiver.getLocalAddress();
    handOver(
        () -> DatagramChannel.open().send(ByteBuffer.allocate(1), address),
        () -> receiver.receive(ByteBuffer.allocate(1)));
  }

  public void pipeAndSelector() throws Exception {
    Pipe pipe = Pipe.open();
    handOver(
        () -> pipe.sink().write(ByteBuffer.allocate(1)),
        () -> pipe.source().read(ByteBuffer.allocate(1)));
    Selector selector = Selector.open();
    handOver(selector::wakeup, selector::select);
  }

  public void http() throws Exception {
    var server = HttpServer.create(new InetSocketAddress("localhost", 80), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    tally.add();
    server.createContext("/", call -> call.sendResponseHeaders(200 + tally.add().count, -1));
    try (var client = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create("http://localhost/")).build();
      client.send(request, HttpResponse.BodyHandlers.discarding());
      tally.add();
    }
    server.stop(0);
  }

  public void files() throws Exception {
    Path file = Files.createTempDirectory("races").resolve("signal");
    handOver(() -> Files.createFile(file), until(file.toFile()::exists));
    try (var in = new FileInputStream(file.toFile())) {
      handOver(() -> Files.writeString(file, "a"), until(() -> in.read() > 0));
    }
  }

  public void anotherMachine() throws Exception {
    Simulated.heal();
    var relay = Simulated.machine("relay").start(Relay.class).awaitPort(80);
    OutputStream out = new Socket("relay", 80).getOutputStream();
    handOver(() -> out.write(1), new Socket("relay", 80).getInputStream()::read);
    relay.awaitExit();
  }
}
