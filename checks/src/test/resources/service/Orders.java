import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.UUID;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.exceptions.JedisException;

/// The service of the page "Test your service", with its bug.
public class Orders {
  private static final JedisPooled REDIS = new JedisPooled(System.getenv("REDIS_HOST"), 6379);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  public static void main(String[] arguments) throws IOException {
    HttpServer.create(new InetSocketAddress(8080), 0, "/", Orders::place).start();
  }

  private static void place(HttpExchange call) throws IOException {
    String order = call.getRequestURI().getQuery();
    int status = 204;
    try {
      if (!REDIS.sismember("paid", order)) {
        charge(order);
        REDIS.sadd("paid", order);
      }
    } catch (IOException | InterruptedException | JedisException e) {
      status = 503;
    }
    call.sendResponseHeaders(status, -1);
  }

  private static void charge(String order) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(System.getenv("PAYMENTS_URL") + "?" + order))
            .header("Idempotency-Key", UUID.randomUUID().toString())
            .timeout(Duration.ofSeconds(2))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    if (HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() != 204) {
      throw new IOException("the payment has failed");
    }
  }
}
