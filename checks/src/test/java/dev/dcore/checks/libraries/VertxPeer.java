package dev.dcore.checks.libraries;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;

/// Exercises the HTTP server, HTTP client, timers and name resolver of Vert.x.
final class VertxPeer {
  private VertxPeer() {}

  public static void main(String[] arguments) {
    Vertx vertx = Vertx.vertx();
    vertx
        .createHttpServer()
        .requestHandler(request -> request.response().end(Programs.self()))
        .listen(8080);
    HttpClient client = vertx.createHttpClient();
    RequestOptions options =
        new RequestOptions().setHost(Programs.next()).setPort(8080).setTimeout(1_000);
    vertx.setPeriodic(
        500,
        _ ->
            client
                .request(options)
                .compose(VertxPeer::answer)
                .onSuccess(
                    name -> {
                      assert name.equals(Programs.next());
                      Programs.succeeded();
                    })
                .onFailure(_ -> {}));
  }

  private static Future<String> answer(HttpClientRequest request) {
    return request.send().compose(HttpClientResponse::body).map(Object::toString);
  }
}
