package dev.dcore.node.internal.base;

import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// The certificate authorities that a client trusts. The client uses TLS, and connects only to
/// agents whose certificate is signed by one of them and matches the address. Thread-safe.
public final class Trust {
  /// The name of the file with the authorities' certificates, in an agent's credentials directory.
  public static final String FILE = "authority.pem";

  private final Path file;
  private final SSLSocketFactory sockets;

  private Trust(Path file, SSLSocketFactory sockets) {
    this.file = file;
    this.sockets = sockets;
  }

  /// Loads the authorities to trust.
  ///
  /// @param authority a file with their certificates, or a directory that contains [#FILE]
  /// @throws IOException if the certificates cannot be read
  public static Trust in(Path authority) throws IOException {
    Path file = Files.isDirectory(authority) ? authority.resolve(FILE) : authority;
    return new Trust(file, Tls.client(file).getSocketFactory());
  }

  /// Performs the TLS handshake on a connection to an agent.
  ///
  /// @throws IOException if the handshake fails. The message, such as "its certificate has
  ///   expired", does not name the agent, so the caller must add the name
  public Socket encrypt(Socket plain, Address agent) throws IOException {
    try {
      SSLSocket socket = (SSLSocket) sockets.createSocket(plain, agent.host(), agent.port(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket;
    } catch (SSLException e) {
      throw new IOException(describe(e, agent), e);
    }
  }

  private String describe(SSLException failure, Address agent) {
    String reason = "it does not speak HTTPS";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return "its certificate has expired";
      }
      if (cause instanceof CertificateException) {
        reason =
            cause.getCause() == null
                ? "its certificate is not for " + agent.host()
                : "its certificate is not from the authority in " + file;
      }
    }
    return reason;
  }
}
