package dev.dcore.checks.libraries;

import java.io.IOException;
import java.time.Duration;
import okhttp3.OkHttpClient;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;

/// A Jetty server and an OkHttp client.
final class JettyPeer {
  private JettyPeer() {}

  public static void main(String[] arguments) throws Exception {
    Server server = new Server(8080);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            Content.Sink.write(response, true, Programs.self(), callback);
            return true;
          }
        });
    server.start();
    OkHttpClient client = new OkHttpClient.Builder().callTimeout(Duration.ofSeconds(1)).build();
    var request = new okhttp3.Request.Builder().url("http://" + Programs.next() + ":8080/").build();
    while (true) {
      try (var response = client.newCall(request).execute()) {
        assert response.body().string().equals(Programs.next());
        Programs.succeeded();
      } catch (IOException _) {
        // The next call opens another connection.
      }
      Thread.sleep(500);
    }
  }
}
