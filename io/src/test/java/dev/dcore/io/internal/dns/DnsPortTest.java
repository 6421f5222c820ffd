package dev.dcore.io.internal.dns;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.dns.DnsZone.Entry;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.kernel.testing.Needs;
import io.netty.channel.epoll.Epoll;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Hashtable;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.ServiceUnavailableException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Queries a small zone with the JDK's DNS client and with handcrafted packets.
@Tag("real-time")
class DnsPortTest {
  private static final int MANY = 200;
  private static final long FUZZ_NANOS = 1_000_000_000L;

  /// A query for the SRV records of `web.test`, without the leading ID.
  private static final String QUERY = "01000001000000000000037765620474657374000021" + "0001";

  private static final InetSocketAddress ALL_ADDRESSES =
      new InetSocketAddress(InetAddress.ofLiteral("0.0.0.0"), 0);
  private static final List<String> HOSTS = List.of("127.0.0.2", "127.0.0.3");

  private static DnsPort port;

  private static final class TestZone implements DnsZone {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.0.0.7");

    @Override
    public String domain() {
      return "test";
    }

    @Override
    public Optional<List<Entry>> find(String name) {
      return switch (name) {
        case "", "empty" -> Optional.of(List.of());
        case "web" ->
            Optional.of(
                List.of(
                    new Entry.Host(ADDRESS),
                    new Entry.Host(InetAddress.ofLiteral("fd00::7")),
                    new Entry.Server(8080, "host", ADDRESS),
                    new Entry.Text("v1")));
        case "many" -> {
          List<Entry> all = new ArrayList<>();
          for (int i = 1; i <= MANY; i++) {
            all.add(new Entry.Server(i, "host", ADDRESS));
          }
          yield Optional.of(all);
        }
        case "later" -> throw new IllegalStateException("not known yet");
        default -> Optional.empty();
      };
    }
  }

  @BeforeAll
  static void serve() throws IOException {
    port = DnsPort.take(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    port.serve(new TestZone());
  }

  @AfterAll
  static void close() {
    port.close();
  }

  private static List<String> look(String name, String type) throws NamingException {
    return look(port, name, type);
  }

  @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // The JDK has no other DNS client.
  private static List<String> look(DnsPort at, String name, String type) throws NamingException {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + at.address().getPort());
    environment.put("com.sun.jndi.dns.timeout.retries", "7"); // Two minutes in all.
    DirContext client = new InitialDirContext(environment);
    try {
      Attribute found = client.getAttributes(name, new String[] {type}).get(type);
      List<String> all = new ArrayList<>();
      if (found != null) {
        Collections.list(found.getAll()).forEach(each -> all.add((String) each));
      }
      return all;
    } finally {
      client.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "web.test, SRV, 0 1 8080 host.test.",
    "WEB.Test, A, 10.0.0.7",
    "web.test, AAAA, fd00::7",
    "web.test, TXT, v1",
    "test, NS, ns.test.",
  })
  void aStockClientFindsEachKindOfRecord(String name, String type, String record) throws Exception {
    assertEquals(List.of(record), look(name, type));
  }

  @Test
  void aNameWithoutRecordsDiffersFromAMissingName() throws Exception {
    assertEquals(List.of(), look("web.test", "MX"));
    assertEquals(List.of(), look("empty.test", "A"));
    assertThrows(NameNotFoundException.class, () -> look("none.test", "A"));
    assertThrows(ServiceUnavailableException.class, () -> look("later.test", "A"));
  }

  @Test
  void namesOfOtherDomainsAreRefused() throws Exception {
    byte[] answer = ask("0100000100000000000003777777076578616d706c6503636f6d0000010001");
    assertEquals(5, answer[3] & 0xF);
    assertEquals(0, answer[7]);
  }

  @Test
  void aResponseTooLargeForUdpIsServedOverTcp() throws Exception {
    assertEquals(MANY, look("many.test", "SRV").size());
    byte[] answer = ask("01000001000000000000046d616e7904746573740000210001");
    assertTrue((answer[2] & 2) != 0 && answer.length <= 512, "truncated");
    // The client advertises 65,535 bytes with EDNS, but the reply is capped to avoid fragmentation.
    byte[] larger =
        ask("01000001000000000001046d616e790474657374000021000100" + "0029ffff000000000000");
    assertTrue((larger[2] & 2) != 0 && larger.length > 1_100 && larger.length <= 1_232);
  }

  /// The cases are two questions in one query, an unsupported opcode, a later EDNS version and a
  /// truncated query.
  @ParameterizedTest
  @CsvSource({
    "010000020000000000000377656204746573740000210001" + "0377656204746573740000210001, 1",
    "2100000100000000000003776562047465737400" + "00210001, 4",
    "0100000100000000000103776562047465737400" + "0021000100002904d0000100000000, 0",
    "010000010000000000000377, 1",
  })
  void unsupportedQueriesGetErrorCodes(String query, int code) throws Exception {
    byte[] answer = ask(query);
    assertEquals(code, answer[3] & 0xF);
    assertEquals(0, answer[7]);
  }

  @Test
  void aResponseRepeatsTheOpcodeAndTheDnssecFlag() throws Exception {
    assertEquals(2, (ask("11" + QUERY.substring(2))[2] >> 3) & 0xF);
    byte[] answer =
        ask("0100000100000000000103776562047465737400" + "0021000100002904d0000080000000");
    assertEquals((byte) 0x80, answer[answer.length - 4]);
  }

  @Test
  void aClientThatClosesItsSendingSideGetsAllAnswers() throws Exception {
    try (Socket stream = new Socket(port.address().getAddress(), port.address().getPort())) {
      stream.setSoTimeout(PATIENCE_MILLIS);
      String query = "%04x1234".formatted(2 + QUERY.length() / 2) + QUERY;
      stream.getOutputStream().write(HexFormat.of().parseHex(query.repeat(20)));
      stream.shutdownOutput();
      DataInputStream in = new DataInputStream(stream.getInputStream());
      for (int i = 0; i < 20; i++) {
        assertEquals(1, in.readNBytes(in.readUnsignedShort())[7]);
      }
      assertEquals(-1, in.read());
    }
  }

  @Test
  @Needs("linux")
  void aWildcardPortAnswersFromTheQueriedAddress() throws Exception {
    // Only epoll can detect a destination address that no interface lists.
    List<InetAddress> listed =
        Epoll.isAvailable() ? List.of() : HOSTS.stream().map(InetAddress::ofLiteral).toList();
    assertAnswersFromEachHost(new DnsPort(ALL_ADDRESSES, listed));
  }

  @Test
  @Needs("linux")
  void withoutEpollItAnswersFromTheListedAddressThatWasAsked() throws Exception {
    List<InetAddress> listed = HOSTS.stream().map(InetAddress::ofLiteral).toList();
    assertAnswersFromEachHost(LoopThread.onNio(() -> new DnsPort(ALL_ADDRESSES, listed)));
  }

  /// About one in thirty randomly chosen ports collides with one of the occupied TCP ports.
  @Test
  void anyFreePortIsFreeForTcpToo() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<ServerSocket> others = new ArrayList<>();
    try {
      for (int i = 0; i < 900; i++) {
        others.add(new ServerSocket(0, 1, loopback));
      }
      List<Integer> used = others.stream().map(ServerSocket::getLocalPort).toList();
      for (int i = 0; i < 150; i++) {
        try (DnsPort any = DnsPort.take(new InetSocketAddress(loopback, 0))) {
          assertFalse(used.contains(any.address().getPort()));
        }
      }
    } finally {
      for (ServerSocket each : others) {
        each.close();
      }
    }
  }

  @Test
  void withoutEpollItAnswersDatagramsAndStreams() throws Exception {
    try (DnsPort onNio = LoopThread.onNio(() -> DnsPort.take(ALL_ADDRESSES))) {
      onNio.serve(new TestZone());
      assertEquals(List.of("10.0.0.7"), look(onNio, "web.test", "A"));
      assertEquals(MANY, look(onNio, "many.test", "SRV").size());
    }
  }

  private static void assertAnswersFromEachHost(DnsPort any) throws IOException {
    try (any) {
      any.serve(new TestZone());
      for (String host : List.of(HOSTS.getFirst(), HOSTS.getLast(), HOSTS.getFirst())) {
        assertEquals(1, ask(new InetSocketAddress(host, any.address().getPort()), QUERY)[7]);
      }
      assertThrows(IOException.class, () -> DnsPort.take(any.address()));
    }
  }

  private static byte[] ask(String query) throws IOException {
    return ask(port.address(), query);
  }

  private static byte[] ask(InetSocketAddress server, String query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      byte[] bytes = HexFormat.of().parseHex("1234" + query);
      socket.send(new DatagramPacket(bytes, bytes.length, server));
      DatagramPacket answer = new DatagramPacket(new byte[4_096], 4_096);
      socket.receive(answer);
      assertEquals(server, answer.getSocketAddress());
      byte[] got = Arrays.copyOf(answer.getData(), answer.getLength());
      assertEquals(0x12, got[0]);
      assertTrue(got[2] < 0, "it is an answer");
      return got;
    }
  }

  /// Otherwise two servers could answer each other forever.
  @Test
  void aResponseIsNotAnswered() {
    String response = "81" + QUERY.substring(2, 10) + QUERY.substring(10);
    assertThrows(SocketTimeoutException.class, () -> askShortly(response));
  }

  private static void askShortly(String query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(200);
      byte[] bytes = HexFormat.of().parseHex("1234" + query);
      socket.send(new DatagramPacket(bytes, bytes.length, port.address()));
      socket.receive(new DatagramPacket(new byte[4_096], 4_096));
    }
  }

  @Test
  void damagedQueriesOverUdpAndTcpDoNotKeepOthersFromTheirAnswers() throws Exception {
    Random random = new Random(7);
    byte[] query = HexFormat.of().parseHex("1234" + QUERY);
    long end = System.nanoTime() + FUZZ_NANOS;
    try (DatagramSocket socket = new DatagramSocket()) {
      for (int i = 0; System.nanoTime() < end; i++) {
        byte[] damaged = Arrays.copyOf(query, 1 + random.nextInt(query.length + 20));
        for (int flips = random.nextInt(6); flips >= 0; flips--) {
          damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        }
        socket.send(new DatagramPacket(damaged, damaged.length, port.address()));
        if (i % 100 == 0) {
          try (Socket stream = new Socket(port.address().getAddress(), port.address().getPort())) {
            stream.getOutputStream().write(damaged);
          }
        }
      }
    }
    assertEquals(List.of("v1"), look("web.test", "TXT"));
  }
}
