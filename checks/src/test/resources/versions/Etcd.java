import dev.dcore.etcd.LocalEtcd;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

void main() throws Exception {
  try (LocalEtcd etcd = LocalEtcd.start(1)) {
    call(etcd, "txn", "{\"success\":[{\"request_put\":{\"key\":\"aw==\",\"value\":\"dg==\"}}]}");
    IO.println(call(etcd, "range", "{\"key\":\"aw==\"}").contains("\"value\":\"dg==\"")); // true
  }
}

String call(LocalEtcd etcd, String method, String json) throws Exception {
  try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
    HttpRequest request =
        HttpRequest.newBuilder(etcd.endpoint().resolve("/v3/kv/" + method))
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
