package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Exhausts the resources that an agent offers its clients. Each `fill` method returns the error
/// response that stopped it.
final class FullAgent implements AutoCloseable {
  /// Far more rounds than any tested memory budget allows.
  private static final int ROUNDS_MAX = 100_000;

  private static final int WATCHES_PER_STREAM = 1_000;
  private static final int STALLED_CLIENTS = 16;

  /// A copy of one large value for each would exceed the smallest heap.
  private static final int LAGGING_WATCHERS = 60;

  /// The key range that fills the store, as JSON fields for the etcd gateway.
  private static final String KEYS =
      "\"key\":\"" + base64("k/") + "\",\"range_end\":\"" + base64("k0") + "\"";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Socket> held = new ArrayList<>();
  private final int adminPort;
  private final int etcdPort;
  private final String token;
  private final int valueBytes;
  private final byte[] value;

  FullAgent(int adminPort, int etcdPort, String token, int valueBytes) {
    this.adminPort = adminPort;
    this.etcdPort = etcdPort;
    this.token = token;
    this.valueBytes = valueBytes;
    this.value = new byte[valueBytes];
    new Random(1).nextBytes(value);
  }

  HttpResponse<String> admin(String method, String path, String body) throws Exception {
    return admin(method, path, body.getBytes(UTF_8));
  }

  private HttpResponse<String> admin(String method, String path, byte[] body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
            .timeout(PATIENCE)
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  double metric(String row) throws Exception {
    String line =
        admin("GET", "/metrics", "")
            .body()
            .lines()
            .filter(each -> each.matches(row + ".* .*"))
            .findFirst()
            .orElseThrow();
    return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
  }

  /// Writes as many keys as fit in one request.
  HttpResponse<String> write(int round) throws Exception {
    if (valueBytes > 1 << 10) {
      return admin("PUT", "/v1/kv?key=k/" + round, value);
    }
    List<KvOp> puts = new ArrayList<>();
    for (int i = 0; i < StoreLimits.DEFAULT.operationsMax(); i++) {
      puts.add(new KvOp.Put(("k/" + round + "/" + i).getBytes(UTF_8), value, 0));
    }
    KvMutation transaction = new KvMutation.Txn(List.of(), puts, List.of());
    return admin("POST", "/v1/coordinator/execute", KvMessages.MUTATIONS.encode(transaction));
  }

  /// Writes new keys until the store rejects a write, then overwrites them until the history is
  /// full.
  ///
  /// @param roundsMax limits the writes to an on-disk store, which would otherwise fill the disk
  String fillStore(int roundsMax) throws Exception {
    int rounds = 0;
    HttpResponse<String> last = write(rounds);
    while (last.statusCode() == 200 && ++rounds < roundsMax) {
      last = write(rounds);
    }
    assertTrue(rounds > 1, last.body());
    for (int round = 0; round < rounds / 3; round++) {
      HttpResponse<String> again = write(round);
      assertEquals(200, again.statusCode(), again.body());
    }
    return last.body();
  }

  String fillReplicatedData() throws Exception {
    int bytes = Math.min(valueBytes, 30 << 10);
    String edit = "{\"key\":\"%s\",\"value\":\"\\\"" + "v".repeat(bytes) + "\\\"\"}";
    for (int round = 0; round < ROUNDS_MAX; round++) {
      String prefix = round + "/";
      String edits =
          joined(Math.min(1_000, (256 << 10) / bytes), ",", i -> edit.replace("%s", prefix + i));
      HttpResponse<String> answer =
          admin("POST", "/v1/crdt/update?name=m&type=map", "{\"edits\":[" + edits + "]}");
      if (answer.statusCode() != 200) {
        return answer.body();
      }
    }
    throw new AssertionError("replicated data is never refused");
  }

  String fillHttpWatches() throws IOException {
    return fillStreams("GET", "/v1/kv/watch?prefix=quiet");
  }

  /// Opens the streams by which the Java client sends its calls.
  String fillClientStreams() throws IOException {
    return fillStreams("POST", "/v1/calls");
  }

  private String fillStreams(String method, String path) throws IOException {
    String more = method.equals("POST") ? "Transfer-Encoding: chunked\r\n" : "";
    for (int round = 0; round < ROUNDS_MAX; round++) {
      Socket socket = send(adminPort, head(method, path) + more + "\r\n");
      BufferedReader in = reader(socket);
      if (!in.readLine().contains(" 200 ")) {
        try (socket) {
          return lineWith(in, "error");
        }
      }
    }
    throw new AssertionError(path + " is never refused");
  }

  String fillEtcdWatches() throws IOException {
    String create = "{\"create_request\":{\"key\":\"KEY\"}}";
    for (int round = 0; round < ROUNDS_MAX; round++) {
      String prefix = "quiet/" + round + "/";
      String body = joined(WATCHES_PER_STREAM, "", i -> create.replace("KEY", base64(prefix + i)));
      BufferedReader in = reader(post("/v3/watch", body));
      for (int i = 0; i < WATCHES_PER_STREAM; i++) {
        String line = lineWith(in, "{");
        if (line.contains("cancel_reason") || line.contains("error")) {
          return line;
        }
      }
    }
    throw new AssertionError("etcd's watches are never refused");
  }

  String fillEtcdConnections() throws IOException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      BufferedReader in = reader(post("/v3/watch", "{\"progress_request\":{}}"));
      String line = lineWith(in, "{");
      if (line.contains("error")) {
        return line;
      }
    }
    throw new AssertionError("etcd's connections are never refused");
  }

  /// Opens watches on both ports and never reads their events.
  ///
  /// @param from the first revision, or 0 for new changes only
  void stallWatchers(long from) throws IOException {
    var _ = openWatches(from);
  }

  /// Opens watches on both ports from the start of the history, and reads them all at once.
  ///
  /// @return how many large changes each has received before it had `changes`, or ended
  List<Long> catchUp(int changes) throws Exception {
    List<Callable<Long>> readers = new ArrayList<>();
    for (Socket each : openWatches(1)) {
      readers.add(() -> countValues(each, changes));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(readers).stream().map(Future::resultNow).toList();
    }
  }

  /// Watches with previous values from this revision, and returns the type of the first update.
  String firstUpdate(long from) throws IOException {
    String path = "/v1/kv/watch?prefix=k/&previous=true&from=" + from;
    Scanner in = new Scanner(send(adminPort, head("GET", path) + "\r\n").getInputStream(), UTF_8);
    return in.findAll("\"type\":\"(\\w+)").skip(1).findFirst().orElseThrow().group(1);
  }

  private static long countValues(Socket socket, int max) throws IOException {
    Scanner in = new Scanner(socket.getInputStream(), UTF_8);
    return in.findAll("\"value[_0-9A-Za-z]*\":").limit(max).count();
  }

  private List<Socket> openWatches(long from) throws IOException {
    List<Socket> watches = new ArrayList<>();
    for (int i = 0; i < LAGGING_WATCHERS; i++) {
      watches.add(send(adminPort, head("GET", "/v1/kv/watch?prefix=k/&from=" + from) + "\r\n"));
      watches.add(
          post("/v3/watch", "{\"create_request\":{" + KEYS + ",\"start_revision\":" + from + "}}"));
    }
    return watches;
  }

  /// Requests pages of keys on both ports and never reads the responses.
  void stallReaders() throws IOException {
    int limit = Math.max(1, (1 << 20) / (valueBytes + 64));
    for (int i = 0; i < STALLED_CLIENTS; i++) {
      var _ = send(adminPort, (head("GET", "/v1/kv/list?prefix=k/") + "\r\n").repeat(8));
      var _ = post("/v3/kv/range", "{" + KEYS + ",\"limit\":" + limit + "}");
    }
  }

  /// Requests two values on each of many etcd connections, and reads only the status line.
  void stallEtcdReaders(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      String _ = reader(post("/v3/kv/range", "{" + KEYS + ",\"limit\":2}")).readLine();
    }
  }

  private Socket post(String path, String body) throws IOException {
    String head = "POST " + path + " HTTP/1.1\r\nHost: here\r\nContent-Length: " + body.length();
    return send(etcdPort, head + "\r\n\r\n" + body);
  }

  private String head(String method, String path) {
    return method
        + " "
        + path
        + " HTTP/1.1\r\nHost: here\r\nAuthorization: Bearer "
        + token
        + "\r\n";
  }

  private Socket send(int port, String request) throws IOException {
    Socket socket = new Socket();
    held.add(socket);
    socket.setReceiveBufferSize(4 << 10);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return socket;
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  private static String lineWith(BufferedReader in, String part) {
    return in.lines().filter(line -> line.contains(part)).findFirst().orElseThrow();
  }

  private static String joined(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /// Closes all watches and stalled connections.
  void release() throws IOException {
    for (Socket each : held) {
      each.close();
    }
    held.clear();
  }

  @Override
  public void close() throws IOException {
    http.shutdownNow();
    release();
  }
}
