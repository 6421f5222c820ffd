package dev.dcore.node.admin;

import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.internal.base.Tokens;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// Sets up a node's HTTP admin API: its port, its access token and its [Routes].
///
/// The token is in a file that only its owner can read. Any program that can read the file has the
/// rights of the user who runs the process. Every time the node starts, it generates a new token
/// with the prefix `start-`, unless the user has written a custom token into the file.
@Internal
public final class AdminServer {
  /// The maximum size of a value in the store.
  public static final int VALUE_BYTES_MAX = StoreLimits.DEFAULT.valueBytesMax();

  /// The name of the token file in the data directory.
  public static final String TOKEN_FILE = "token";

  static final String GENERATED_PREFIX = "start-";

  private AdminServer() {}

  /// Creates the routes of a node's admin API.
  ///
  /// @param token the agent's own token
  /// @param extraRoutes the application's additional routes
  public static Routes routes(
      Node node, String token, AgentFacts facts, List<Routes.Subject> extraRoutes) {
    return Implementation.of(AdminProvider.class).routes(node, token, facts, extraRoutes);
  }

  /// Returns the user's custom token, if the token file has one. Otherwise generates a new token
  /// and saves it in the file.
  public static String loadOrCreateToken(Path directory) throws IOException {
    Path file = directory.resolve(TOKEN_FILE);
    try {
      String token = AdminClient.token(file);
      if (!token.isEmpty() && !token.startsWith(GENERATED_PREFIX)) {
        return token;
      }
    } catch (NoSuchFileException _) {
      // There is no token file before the first start.
    } catch (TypedText.NotUtf8 e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    String token = GENERATED_PREFIX + Tokens.random();
    PrivateFiles.replace(file, token + "\n");
    return token;
  }

  /// Binds the port of an admin API before the node starts, so that a port conflict is detected
  /// before the node writes to its directory. Clients that connect early wait until the port is
  /// served.
  ///
  /// @param bind the address to bind; port 0 picks a free port
  /// @throws NodeFailed if the port is in use, or the address is not local
  public static HttpPort listen(InetSocketAddress bind) throws NodeFailed {
    try {
      return HttpPort.take("admin", bind, HttpLimits.DEFAULT);
    } catch (IOException e) {
      throw new NodeFailed(
          "the admin port "
              + bind.getPort()
              + " is in use, or its address is not local: choose another with --admin",
          e);
    }
  }
}
