import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.*;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Path;
import java.time.Duration;

/// Starts a member with TLS, and reads a key through its admin API.
class Member {
  public static void main(String[] arguments) throws Exception {
    Path data = Path.of(arguments[0], "n1");
    Path authority = Path.of(arguments[0], "authority");
    Credentials.makeAuthority(authority, "dcore");
    NodeBuilder builder = Node.builder().name("n1").dataDirectory(data).expect(1);
    try (Node node = builder.authorityDirectory(authority).admin().start();
        DcoreClient client = DcoreClient.connect(data)) {
      node.awaitUp(Duration.ofMinutes(1)).keyValues().put("greeting", "hello");
      IO.println("read " + client.keyValues().get("greeting").orElseThrow());
    } catch (NodeFailed e) {
      IO.println("refused: " + e.getMessage());
    }
  }
}
