package dev.dcore.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.etcd.junit.EtcdCluster;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.internal.etcd.EtcdService;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Keys and values are in Base64: `YQ==` is `a`, `Yg==` is `b`, and so on.
@Tag("real-time")
@EtcdCluster
class GatewayTest {
  private final URI endpoint;
  private final HttpClient http = HttpClient.newHttpClient();

  GatewayTest(LocalEtcd etcd) {
    endpoint = etcd.endpoint();
  }

  @AfterEach
  void close() {
    http.shutdownNow();
  }

  private HttpRequest.Builder request(String path, String body) {
    return HttpRequest.newBuilder(endpoint.resolve(path))
        .timeout(PATIENCE)
        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
  }

  private String post(String path, String body) throws Exception {
    return send(request(path, body));
  }

  private String get(String path) throws Exception {
    return send(request(path, "").GET());
  }

  private String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + plain(response.body());
  }

  /// Strips headers and revisions, which differ between runs, and switches to single quotes.
  private static String plain(String json) {
    return json.replaceAll("\"header\":\\{[^}]*},?|\"\\w+_revision\":\"\\d+\",", "")
        .replace('"', '\'');
  }

  @Test
  void fieldsHaveTheNamesAndFormsOfEtcd() throws Exception {
    String create =
        "{'compare':[{'key':'YQ==','target':'CREATE','create_revision':0}],'unknown':'}',"
            + "'success':[{'requestPut':{'key':'YQ==','value':'Yg=='}}]}";

    assertEquals(
        "200 {'succeeded':true,'responses':[{'response_put':{}}]}", post("/v3/kv/txn", create));
    assertEquals("200 {}", post("/v3/kv/txn", create));
    assertEquals(
        "200 {'kvs':[{'key':'YQ==','version':'1','value':'Yg=='}],'count':'1'}",
        post("/v3beta/kv/range", "{'key':'YQ=='}"));
  }

  @Test
  void anErrorHasItsCodeAndTheMatchingHttpStatus() throws Exception {
    String text = "'etcdserver: requested lease not found'";

    assertEquals(
        "404 {'error':" + text + ",'code':5,'message':" + text + "}",
        post("/v3/kv/lease/revoke", "{'ID':'4711'}"));
    assertTrue(post("/v3/kv/put", "").contains("key is not provided"));
    assertTrue(post("/v3/cluster/member/add", "{}").startsWith("501 "));
    assertEquals("404 Not Found\n", post("/v2/keys", "{}"));
    assertEquals("405 Method Not Allowed\n", get("/v3/kv/range"));
  }

  @Test
  void malformedJsonIsRefused() throws Exception {
    List<String> bodies =
        List.of(
            "[]",
            "{'key':",
            "{'key':'*'}",
            "{'key' 1}",
            "{'key':{}}",
            "{'a':" + "[".repeat(100_000),
            "{'key':'" + "A".repeat(5 << 20));
    for (String body : bodies) {
      String answer = post("/v3/kv/put", body);
      assertTrue(answer.startsWith("400 ") && answer.contains("'code':3"), answer);
    }
  }

  /// etcd rejects each of these values. A lenient parser would store the wrong bytes or use the
  /// wrong number.
  @Test
  void aValueOfAnotherTypeIsRefused() throws Exception {
    List<String> fields =
        List.of(
            "'value':8080",
            "'value':true",
            "'value':['YQ==']",
            "'value':abcd",
            "'value':'abc'",
            "'value':'my-k'",
            "'prev_kv':'true'",
            "'prev_kv':[true]",
            "'lease':0.0",
            "'lease':'0e0'",
            "'lease':[0]");
    for (String field : fields) {
      String answer = post("/v3/kv/put", "{'key':'Zw=='," + field + "}");
      assertTrue(answer.startsWith("400 ") && answer.contains("'code':3"), field + " " + answer);
    }
    for (String order : List.of("'1'", "1.0", "['ASCEND']")) {
      String answer = post("/v3/kv/range", "{'key':'Zw==','sort_order':" + order + "}");
      assertTrue(answer.startsWith("400 "), order + " " + answer);
    }
    assertEquals(
        "200 {}",
        post("/v3/kv/range", "{'key':'Zw==','sort_order':1,'limit':'5','revision':null}"));
  }

  @Test
  void authenticationIsOffAsInAnEtcdWithoutUsers() throws Exception {
    String text = "'etcdserver: authentication is not enabled'";

    assertEquals(
        "412 {'error':" + text + ",'code':9,'message':" + text + "}",
        post("/v3/auth/authenticate", "{'name':'app','password':'unused'}"));
    assertEquals("200 {'authRevision':'1'}", post("/v3/auth/status", "{}"));
  }

  @Test
  void defragmentationSucceeds() throws Exception {
    assertEquals("200 {}", post("/v3/maintenance/defragment", "{}"));
  }

  /// If the misspelled operator fell back to the default, `EQUAL`, the comparison would succeed.
  @Test
  void aMisspelledComparisonIsRefused() throws Exception {
    String txn =
        "{'compare':[{'key':'ZQ==','result':'not_equal','version':0}],"
            + "'success':[{'request_put':{'key':'ZQ=='}}]}";

    for (String body : List.of(txn, "{'success':[{'requestTxn':" + txn + "}]}")) {
      String answer = post("/v3/kv/txn", body);
      assertTrue(answer.startsWith("400 ") && answer.contains("not_equal"), answer);
    }
    assertEquals("200 {}", post("/v3/kv/range", "{'key':'ZQ=='}"));
  }

  @Test
  void base64MayHaveLineBreaks() throws Exception {
    assertEquals("200 {}", post("/v3/kv/put", "{'key':'Zg==\\n','value':'YWJj\\r\\nZGVm'}"));

    assertEquals(
        "200 {'kvs':[{'key':'Zg==','version':'1','value':'YWJjZGVm'}],'count':'1'}",
        post("/v3/kv/range", "{'key':'Zg=='}"));
  }

  @Test
  void aWebPageCannotWrite() throws Exception {
    String answer =
        send(request("/v3/kv/put", "{'key':'ZA=='}").header("Origin", "http://localhost"));

    assertTrue(answer.startsWith("403 "), answer);
    assertEquals("200 {}", post("/v3/kv/range", "{'key':'ZA=='}"));
  }

  @Test
  void aWatchStreamsLinesAfterItsRequestHasEnded() throws Exception {
    HttpRequest watch = request("/v3/watch", "{'create_request':{'key':'Yw=='}}").build();
    Iterator<String> lines =
        http.send(watch, HttpResponse.BodyHandlers.ofLines()).body().iterator();
    assertEquals("{'result':{'created':true}}", plain(lines.next()));

    post("/v3/kv/put", "{'key':'Yw==','value':'Yg=='}");

    assertEquals(
        "{'result':{'events':[{'kv':{'key':'Yw==','version':'1','value':'Yg=='}}]}}",
        plain(lines.next()));
  }

  @Test
  void eachRenewalOfABodyGetsItsLine() throws Exception {
    assertEquals("200 {'ID':'77','TTL':'600'}", post("/v3/lease/grant", "{'ID':77,'TTL':600}"));

    assertEquals(
        "200 {'result':{'ID':'77','TTL':'600'}}\n{'result':{'ID':'78'}}\n",
        post("/v3/lease/keepalive", "{'ID':77}\n{'ID':'78'}"));
  }

  @Test
  void versionAndHealthAreOnTheSamePort() throws Exception {
    assertEquals(
        "200 {'etcdserver':'" + EtcdService.VERSION + "','etcdcluster':'3.5.0'}", get("/version"));
    assertEquals("200 {'health':'true'}", get("/health"));
  }

  @Test
  void livenessAndReadinessAnswerInTextAndByCheck() throws Exception {
    for (String path : List.of("/livez", "/readyz", "/readyz/linearizable_read")) {
      assertEquals("200 ok\n", get(path), path);
    }
    assertEquals("200 [+]serializable_read ok\nok\n", get("/livez/serializable_read?verbose"));
    assertEquals(
        "200 [+]data_corruption ok\n[+]linearizable_read ok\n[+]agent ok\nok\n",
        get("/readyz?exclude=serializable_read&exclude=unknown&verbose=1"));
    for (String path : List.of("/livez/linearizable_read", "/livezz", "/readyz/")) {
      assertEquals("404 Not Found\n", get(path), path);
    }
  }

  @Test
  void aWaitingCallEndsAtItsDeadlineAndLeavesTheQueue() throws Exception {
    String lock = "{\"name\":\"ZGVhZGxpbmU=\"}";
    String queue = "{'key':'ZGVhZGxpbmUv','range_end':'ZGVhZGxpbmUw','count_only':true}";
    assertTrue(post("/v3/lock/lock", lock).startsWith("200"));

    String text = "'context deadline exceeded'";
    assertEquals(
        "504 {'error':" + text + ",'code':4,'message':" + text + "}",
        send(request("/v3/lock/lock", lock).header("Grpc-Timeout", "100m")));
    GrpcClient.await(
        "the key is gone", () -> post("/v3/kv/range", queue).equals("200 {'count':'1'}"));
  }

  @Test
  void aTimeoutMayBeOfAnySizeButNeedsAUnit() throws Exception {
    HttpRequest.Builder status = request("/v3/maintenance/status", "{}");

    assertTrue(send(status.setHeader("Grpc-Timeout", "999999999999H")).startsWith("200"));
    assertTrue(
        send(status.setHeader("Grpc-Timeout", "5"))
            .startsWith("400 {'error':'invalid grpc-timeout"));
  }

  @Test
  void largeHeadersAreAcceptedUpToALimitThatIsNamed() throws Exception {
    String large = "baggage: " + "x".repeat(60_000) + "\r\n";
    assertTrue(PlainSocket.ask(endpoint, "GET /version", large, "").contains(" 200 "));
    try (GrpcClient client = new GrpcClient(endpoint)) {
      Wire.Empty none = Wire.Empty.getDefaultInstance();
      var call =
          client.open(
              "etcdserverpb.Maintenance/Status", none, Map.of("baggage", "x".repeat(60_000)));
      assertEquals("OK ", call.send(none.toBuilder()).halfClose().end());
    }
    try (PlainSocket socket = new PlainSocket(endpoint)) {
      socket.write("GET /version HTTP/1.1\r\nbaggage: " + "x".repeat(Exchange.HEADER_BYTES_MAX));
      assertTrue(socket.readThrough("bytes").matches("(?s).* 431 .*at most 65536 bytes"));
    }
  }

  @Test
  void aStreamAsksProxiesNotToBufferIt() throws Exception {
    String watch = "{\"create_request\":{\"key\":\"YQ==\"}}";
    try (PlainSocket socket = new PlainSocket(endpoint)) {
      socket.write(
          "POST /v3/watch HTTP/1.0\r\ncontent-length: " + watch.length() + "\r\n\r\n" + watch);
      assertTrue(socket.readThrough("created").contains("x-accel-buffering: no"));
    }
  }

  @Test
  void aPipelinedRequestGetsNoAnswerThatIsNotItsOwn() throws Exception {
    try (PlainSocket socket = new PlainSocket(endpoint)) {
      String all =
          socket
              .write("GET /health HTTP/1.1\r\n\r\nGET /version HTTP/1.1\r\n\r\n")
              .readThrough("etcdserver");

      assertTrue(all.contains("connection: close") && all.endsWith("{\"health\":\"true\"}"), all);
    }
  }

  /// Go clients ping every few seconds, even while idle, and many servers disconnect them for it.
  @Test
  void everyPingIsAnswered() throws Exception {
    try (PlainSocket socket = new PlainSocket(endpoint)) {
      socket.beginHttp2();
      for (int i = 10; i < 40; i++) {
        String answer = "\0\0\10\6\1\0\0\0\0ping  " + i;
        socket.write("\0\0\10\6\0\0\0\0\0ping  " + i);
        assertTrue(socket.readThrough(answer).endsWith(answer));
      }
    }
  }
}
