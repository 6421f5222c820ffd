import com.sun.net.httpserver.HttpServer;
import java.net.*;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/// Runs a member, and then gets an object from a local server with the S3 client that uses Netty.
class Bucket {
  public static void main(String[] arguments) throws Exception {
    Member.main(arguments);
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", call -> {
      byte[] body = "the library answers".getBytes();
      call.sendResponseHeaders(200, body.length);
      call.getResponseBody().write(body);
      call.close();
    });
    server.start();
    // With an explicit region and credentials, the client looks nothing up.
    try (S3AsyncClient s3 = S3AsyncClient.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
        .forcePathStyle(true).region(Region.US_EAST_1)
        .credentialsProvider(AnonymousCredentialsProvider.create()).build()) {
      var object = s3.getObject(get -> get.bucket("b").key("k"), AsyncResponseTransformer.toBytes());
      IO.println(object.get().asUtf8String());
    } finally {
      server.stop(0);
    }
  }
}
