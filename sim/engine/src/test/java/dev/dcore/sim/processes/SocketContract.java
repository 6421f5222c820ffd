package dev.dcore.sim.processes;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// Sockets, channels and selectors on the loopback interface.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class SocketContract extends Contract {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress(LOOPBACK, 0);

  private static ServerSocket server() throws IOException {
    return new ServerSocket(0, 5, LOOPBACK);
  }

  private static Socket client(ServerSocket server) throws IOException {
    return new Socket(LOOPBACK, server.getLocalPort());
  }

  public void aStreamCarriesBytesUntilItsEnd() throws Exception {
    try (ServerSocket server = server();
        Socket client = client(server);
        Socket accepted = server.accept()) {
      client.getOutputStream().write("hello".getBytes(UTF_8));
      client.shutdownOutput();
      see(() -> new String(accepted.getInputStream().readAllBytes(), UTF_8));
      see(() -> accepted.getInputStream().read());
      see(() -> accepted.getRemoteSocketAddress().equals(client.getLocalSocketAddress()));
      tries(() -> client.getOutputStream().write(1));
      accepted.getOutputStream().write(7);
      see(() -> client.getInputStream().read());
      client.shutdownInput();
      see(() -> client.getInputStream());
    }
  }

  public void urgentDataIsReadOnlyInlineAndDetectsAClosedPeer() throws Exception {
    for (boolean inline : new boolean[] {false, true}) {
      try (ServerSocket server = server();
          Socket client = client(server)) {
        try (Socket accepted = server.accept()) {
          accepted.setOOBInline(inline);
          client.sendUrgentData(7);
          client.getOutputStream().write(8);
          see(() -> accepted.getInputStream().read());
        }
        see(() -> failsToSendUrgentData(client));
      }
    }
  }

  private static boolean failsToSendUrgentData(Socket socket) throws InterruptedException {
    try {
      for (int i = 0; i < 1_000; i++) {
        socket.sendUrgentData(0);
        Thread.sleep(10);
      }
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  public void portsAreRefusedOrTaken() throws Exception {
    ServerSocket server = server();
    see(() -> new ServerSocket(server.getLocalPort(), 1, LOOPBACK));
    server.close();
    see(() -> client(server));
    see(() -> SocketChannel.open(server.getLocalSocketAddress()));
    see(server::accept);
    see(() -> new Socket(Proxy.NO_PROXY).getInputStream());
    tries(() -> new Socket().connect(InetSocketAddress.createUnresolved("nowhere.invalid", 1)));
  }

  public void callsTimeOut() throws Exception {
    try (ServerSocket server = server();
        Socket client = client(server);
        Socket _ = server.accept()) {
      server.setSoTimeout(MOMENT_MILLIS);
      client.setSoTimeout(MOMENT_MILLIS);
      see(server::accept);
      see(() -> client.getInputStream().read());
      see(() -> client.getInputStream().available());
      see(client::isClosed);
    }
  }

  public void aResetEndsTheConnection() throws Exception {
    try (ServerSocket server = server();
        Socket client = client(server)) {
      Socket accepted = server.accept();
      accepted.setSoLinger(true, 0);
      accepted.close();
      see(() -> client.getInputStream().read());
      tries(() -> client.getOutputStream().write(1));
    }
  }

  public void optionsKeepTheirValues() throws Exception {
    try (Socket socket = new Socket();
        ServerSocket server = new ServerSocket()) {
      see(() -> socket.getKeepAlive() + " " + socket.getTcpNoDelay() + " " + socket.getSoLinger());
      socket.setKeepAlive(true);
      socket.setTcpNoDelay(true);
      socket.setSoLinger(true, 3);
      see(() -> socket.getKeepAlive() + " " + socket.getTcpNoDelay() + " " + socket.getSoLinger());
      see(() -> socket.setOption(StandardSocketOptions.SO_RCVBUF, -1));
      see(() -> socket.setOption(StandardSocketOptions.SO_BROADCAST, true));
      see(server::getReuseAddress);
    }
  }

  /// Writes until a write fails and returns the error message. The operating system localizes the
  /// message, so tests compare it with another message instead of a constant.
  private static String writeFailure(OutputStream out) throws InterruptedException {
    try {
      while (true) {
        out.write(1);
        Thread.sleep(1);
      }
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  public void aResetIsReportedOnceAndThenThePipeIsBroken() throws Exception {
    try (ServerSocket server = server();
        Socket shut = client(server);
        Socket _ = server.accept()) {
      OutputStream ended = shut.getOutputStream();
      shut.shutdownOutput();
      String brokenPipe = writeFailure(ended);
      for (boolean resets : List.of(false, true)) {
        try (Socket client = client(server)) {
          try (Socket accepted = server.accept()) {
            accepted.setSoLinger(resets, 0);
          }
          see(() -> writeFailure(client.getOutputStream()).equals(brokenPipe));
          see(() -> writeFailure(client.getOutputStream()).equals(brokenPipe));
          see(() -> client.getInputStream().read());
        }
      }
    }
  }

  /// Looks up an option by name, because this module does not read `jdk.net`.
  @SuppressWarnings("unchecked")
  static SocketOption<Integer> option(Socket socket, String name) {
    return (SocketOption<Integer>)
        socket.supportedOptions().stream()
            .filter(it -> it.name().equals(name))
            .findAny()
            .orElseThrow();
  }

  public void optionsHaveLimitsAndAreInherited() throws Exception {
    try (ServerSocket server = server()) {
      server.setReceiveBufferSize(20_000);
      try (Socket _ = client(server);
          Socket socket = server.accept()) {
        see(() -> socket.getReceiveBufferSize() + " " + socket.getReuseAddress());
        for (String name :
            List.of("TCP_KEEPIDLE", "TCP_KEEPINTERVAL", "TCP_KEEPCOUNT", "SO_LINGER")) {
          SocketOption<Integer> option = option(socket, name);
          for (int value : List.of(0, 5, 200, 70_000, -2)) {
            see(() -> socket.setOption(option, value).getOption(option));
          }
        }
        tries(() -> socket.setOption(StandardSocketOptions.IP_TOS, 256));
      }
    }
  }

  public void buffersHoldWhatTheyAreSetTo() throws Exception {
    for (int size : List.of(4_000, 200_000)) {
      try (ServerSocket server = server();
          SocketChannel client = SocketChannel.open()) {
        server.setReceiveBufferSize(size);
        client.setOption(StandardSocketOptions.SO_SNDBUF, size);
        client.connect(server.getLocalSocketAddress());
        client.configureBlocking(false);
        int taken = client.write(ByteBuffer.allocate(25 * size));
        see(() -> (taken >= size) + " " + (taken < 25 * size));
      }
    }
  }

  public void aLingeringCloseWaitsForTheReader() throws Exception {
    try (ServerSocket server = server()) {
      server.setReceiveBufferSize(4_000);
      Socket client = client(server);
      client.setSendBufferSize(200_000);
      client.setSoLinger(true, 600);
      client.getOutputStream().write(new byte[50_000]);
      FutureTask<?> closing =
          new FutureTask<>(
              () -> {
                client.close();
                return true;
              });
      Thread.ofPlatform().start(closing);
      Thread.sleep(MOMENT_MILLIS);
      see(closing::isDone);
      try (Socket accepted = server.accept()) {
        see(() -> accepted.getInputStream().readAllBytes().length);
        see(() -> closing.get(5, TimeUnit.MINUTES));
      }
    }
  }

  private static void bind(SocketAddress address, boolean reuses) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(reuses);
      socket.bind(address);
    }
  }

  public void aConnectionHoldsItsPortThroughTimeWait() throws Exception {
    ServerSocket server = server();
    SocketAddress address = server.getLocalSocketAddress();
    try (Socket client = client(server)) {
      try (Socket _ = server.accept()) {
        server.close();
        tries(() -> bind(address, false));
      }
      see(() -> client.getInputStream().read());
    }
    tries(() -> bind(address, false));
    tries(() -> bind(address, true));
  }

  public void onePortServesTwoAddresses() throws Exception {
    InetAddress second = InetAddress.getByName("127.0.0.2");
    try (ServerSocket one = server();
        ServerSocket other = new ServerSocket(one.getLocalPort(), 5, second);
        Socket _ = client(one);
        Socket _ = new Socket(second, one.getLocalPort());
        Socket atOne = one.accept();
        Socket atOther = other.accept();
        DatagramSocket datagrams = new DatagramSocket(ANY_PORT)) {
      see(() -> atOne.getLocalAddress().getHostAddress());
      see(() -> atOther.getLocalAddress().getHostAddress());
      tries(() -> bind(new InetSocketAddress(one.getLocalPort()), true));
      tries(() -> new DatagramSocket(datagrams.getLocalPort(), second).close());
    }
  }

  public void listenersThatReuseAPortShareItsClients() throws Exception {
    try (ServerSocketChannel one = ServerSocketChannel.open();
        ServerSocketChannel other = ServerSocketChannel.open()) {
      one.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(ANY_PORT);
      other.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(one.getLocalAddress());
      tries(() -> bind(one.getLocalAddress(), true));
      for (int i = 0; i < 40; i++) {
        client(one.socket()).close();
      }
      tries(() -> one.accept().close());
      tries(() -> other.accept().close());
    }
  }

  public void closingEndsAWaitAndAnInterruptEndsOnlyAChannels() throws Exception {
    try (ServerSocket server = server();
        Socket client = client(server);
        Socket accepted = server.accept();
        SocketChannel channel = SocketChannel.open(server.getLocalSocketAddress());
        Socket _ = server.accept()) {
      disturb(
          () -> client.getInputStream().read() + " " + Thread.interrupted(),
          thread ->
              () -> {
                thread.interrupt();
                Thread.sleep(MOMENT_MILLIS);
                accepted.getOutputStream().write(9);
              });
      disturb(() -> client.getInputStream().read(), _ -> client::close);
      disturb(() -> channel.read(ByteBuffer.allocate(1)), thread -> thread::interrupt);
      see(channel::isOpen);
      disturb(server::accept, _ -> server::close);
    }
  }

  public void aSelectorFollowsAConnection() throws Exception {
    try (Selector selector = Selector.open();
        ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_PORT);
        SocketChannel client = SocketChannel.open()) {
      see(() -> server.register(selector, OP_ACCEPT));
      SelectionKey accepting = server.configureBlocking(false).register(selector, OP_ACCEPT);
      see(server::accept);
      see(() -> selector.select(MOMENT_MILLIS));
      client.connect(server.getLocalAddress());
      see(() -> selector.select() + " " + accepting.readyOps());
      see(selector::selectNow);
      selector.selectedKeys().clear();
      try (SocketChannel accepted = server.accept()) {
        SelectionKey key = accepted.configureBlocking(false).register(selector, OP_READ | OP_WRITE);
        see(() -> selector.select() + " " + key.readyOps());
        see(() -> accepted.read(ByteBuffer.allocate(1)));
        key.interestOps(OP_READ);
        client.shutdownOutput();
        see(() -> selector.select() + " " + key.readyOps());
        see(() -> accepted.read(ByteBuffer.allocate(1)));
        see(() -> key.interestOps(OP_ACCEPT));
        key.cancel();
        see(key::readyOps);
        see(() -> selector.keys().size());
        see(() -> selector.selectNow() + " " + selector.keys().size());
      }
      see(() -> selector.wakeup().select());
      disturb(selector::select, thread -> thread::interrupt);
      Selector closed = Selector.open();
      closed.close();
      see(closed::selectNow);
    }
  }

  public void aSelectorReportsARefusal() throws Exception {
    ServerSocket gone = server();
    gone.close();
    try (Selector selector = Selector.open();
        SocketChannel client = SocketChannel.open()) {
      client.configureBlocking(false);
      see(
          () -> {
            if (!client.connect(gone.getLocalSocketAddress())) {
              client.register(selector, OP_CONNECT);
              selector.select();
            }
            return client.finishConnect();
          });
      see(client::isOpen);
    }
  }

  public void aWriterWaitsForItsReader() throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_PORT);
        SocketChannel client = SocketChannel.open(server.getLocalAddress());
        SocketChannel accepted = server.accept()) {
      client.write(new ByteBuffer[] {UTF_8.encode("scat"), UTF_8.encode("tered")});
      ByteBuffer[] parts = {ByteBuffer.allocate(2), ByteBuffer.allocate(7)};
      while (parts[1].hasRemaining()) {
        long _ = accepted.read(parts);
      }
      see(() -> UTF_8.decode(parts[0].flip()) + " " + UTF_8.decode(parts[1].flip()));
      try (FileChannel file =
          FileChannel.open(Path.of(System.getProperty("java.home"), "release"))) {
        see(() -> file.transferTo(0, 10, client));
      }
      client.configureBlocking(false);
      long written = 10;
      for (int count; (count = client.write(ByteBuffer.allocate(1 << 16))) > 0; ) {
        written += count;
      }
      client.shutdownOutput();
      long sent = written;
      see(() -> accepted.socket().getInputStream().readAllBytes().length == sent);
    }
  }

  public void datagramsKeepTheirBounds() throws Exception {
    try (DatagramSocket receiver = new DatagramSocket(ANY_PORT);
        DatagramChannel sender = DatagramChannel.open().bind(ANY_PORT)) {
      see(() -> sender.send(UTF_8.encode("hello"), receiver.getLocalSocketAddress()));
      DatagramPacket packet = new DatagramPacket(new byte[3], 3);
      receiver.receive(packet);
      see(() -> new String(packet.getData(), 0, packet.getLength(), UTF_8));
      see(() -> packet.getSocketAddress().equals(sender.getLocalAddress()));
      receiver.setSoTimeout(MOMENT_MILLIS);
      tries(() -> receiver.receive(packet));
      see(() -> sender.send(ByteBuffer.allocate(70_000), receiver.getLocalSocketAddress()));
      see(() -> new DatagramSocket(receiver.getLocalSocketAddress()));
      DatagramSocket gone = new DatagramSocket(ANY_PORT);
      sender.connect(gone.getLocalSocketAddress());
      gone.close();
      see(() -> sender.write(UTF_8.encode("anyone?")));
      see(() -> sender.read(ByteBuffer.allocate(1)));
      see(() -> sender.disconnect().configureBlocking(false).isOpen());
      see(() -> sender.receive(ByteBuffer.allocate(1)));
    }
  }

  public void theLoopbackInterfaceHasItsNames() {
    see(() -> InetAddress.getByName("LOCALHOST").isLoopbackAddress());
    see(() -> NetworkInterface.getByInetAddress(LOOPBACK).isLoopback());
    see(() -> NetworkInterface.getByName("lo").getHardwareAddress());
    see(() -> NetworkInterface.getByName("no-such-one"));
  }

  public void bothHttpClientsReachTheJdksServer() throws Exception {
    HttpServer server = HttpServer.create(ANY_PORT, 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(201, 0);
          exchange.getResponseBody().write(("got " + body.length).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    URI uri = URI.create("http://localhost:" + server.getAddress().getPort() + "/");
    HttpRequest large =
        HttpRequest.newBuilder(uri)
            .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[300_000]))
            .build();
    try (HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      see(() -> client.send(large, BodyHandlers.ofString()).body());
      for (int i = 0; i < 2; i++) {
        var old = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        see(() -> old.getResponseCode() + new String(old.getInputStream().readAllBytes(), UTF_8));
      }
    } finally {
      server.stop(0);
    }
  }
}
