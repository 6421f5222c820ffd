package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.ErrorCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests an application's HTTP port with a real client.
@Tag("real-time")
class ApplicationPortTest {
  private static String get(String address, String path, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> answer =
          client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body().strip();
    }
  }

  @Test
  void anApplicationServesHttpUntilItEnds() throws Exception {
    CountDownLatch serves = new CountDownLatch(1);
    Application server =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("server");
          }

          @Override
          public ApplicationRun start(ApplicationContext context) throws IOException {
            context.serve(
                18_080,
                request ->
                    switch (request.path()) {
                      case "/here" -> Answer.of(200, "text/plain", new byte[] {'a'});
                      case "/wrong" -> throw new IllegalArgumentException("say \"what\"");
                      case "/broken" -> throw new IOException("a file cannot be read");
                      case "/busy" -> throw new GroupFailed(ErrorCode.INDETERMINATE, "no leader");
                      default -> throw new RequestRefused(404, "no such page");
                    });
            serves.countDown();
            return () -> {};
          }
        };
    try (LocalCluster cluster =
        LocalCluster.start(
            1, node -> node.transport(TransportKind.IN_PROCESS).application(server))) {
      serves.await();
      String address =
          cluster.node(1).cluster().overview().join().addresses("server").get("n1").toString();
      assertEquals("200 a", get(address, "/here"));
      assertEquals("400 {\"error\":\"say \\\"what\\\"\"}", get(address, "/wrong"));
      assertEquals("404 {\"error\":\"no such page\"}", get(address, "/"));
      assertEquals("503 {\"error\":\"a file cannot be read\"}", get(address, "/broken"));
      assertEquals("200 a", get(address, "/here", "Origin", "http://127.0.0.1:1"));
      assertTrue(get(address, "/here", "Origin", "http://example.org").startsWith("403"));
      assertEquals(
          "503 {\"error\":\"it is not known whether it was done: no"
              + " leader\",\"code\":\"INDETERMINATE\"}",
          get(address, "/busy"));
      cluster.node(1).close();
      assertThrows(ConnectException.class, () -> get(address, "/here"));
    }
  }
}
