package dev.dcore.io.internal.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The key that keeps other users of the machine out of nodes that listen on loopback without a
/// certificate. All such nodes of one user share it, for mutual TLS and for datagrams. Immutable.
///
/// No data directory depends on the key, so a new one only requires restarting those nodes.
public final class LoopbackKey {
  static final String FILE = "loopback.pem";

  private static final String NAME = "loopback";

  /// The key of a process that can store none. Guarded by the class.
  private static @Nullable LoopbackKey unstored;

  private final String place;
  private final Credentials credentials;

  private LoopbackKey(String place, String pem) throws IOException {
    List<X509Certificate> chain = Pem.certificates(pem);
    List<PrivateKey> keys = Pem.privateKeys(pem);
    if (chain.isEmpty()) {
      throw new IOException("it has no certificate");
    }
    this.place = place;
    this.credentials =
        new Credentials(
            chain, keys.getFirst(), chain, Secrets.NONE, new Peer("", NAME, NodeId.NONE));
  }

  /// Returns this user's key, and creates it on first use. It is in the user's configuration
  /// directory, or in the temporary directory if the home is missing or read-only.
  ///
  /// @throws IOException if the key's file is damaged
  public static LoopbackKey ofThisUser() throws IOException {
    // A user without an entry in /etc/passwd, as in many containers, has the name "?".
    String user = System.getProperty("user.name").replaceAll("[^\\w.-]", "_");
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"), "dcore-user-" + user);
    return in(List.of(PrivateFiles.userDirectory(), temporary.toAbsolutePath()));
  }

  /// Returns the key in the first of these directories that this user owns and can use. If there is
  /// none, the key exists only in this process.
  public static LoopbackKey in(List<Path> directories) throws IOException {
    for (Path directory : directories) {
      Path file = directory.resolve(FILE);
      // Without a home, the JDK names the relative path "?".
      String pem = directory.isAbsolute() ? readOrCreate(directory, file) : null;
      if (pem != null) {
        try {
          return new LoopbackKey(file.toString(), pem);
        } catch (IOException e) {
          throw new IOException(
              file + " is damaged: delete it, and restart this user's nodes on loopback", e);
        }
      }
    }
    return unstored();
  }

  private static @Nullable String readOrCreate(Path directory, Path file) {
    try {
      PrivateFiles.createDirectories(directory);
      PrivateFiles.requireOwn(directory);
      if (Files.notExists(file)) {
        PrivateFiles.createIfAbsent(file, SelfSigned.generate(NAME));
      }
      PrivateFiles.requireOwn(file);
      PrivateFiles.tighten(directory);
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      LoggerFactory.getLogger(LoopbackKey.class).debug("{} cannot be used", file, e);
      return null;
    }
  }

  private static synchronized LoopbackKey unstored() throws IOException {
    if (unstored == null) {
      unstored =
          new LoopbackKey(
              "this process's memory, because XDG_CONFIG_HOME names no writable directory",
              SelfSigned.generate(NAME));
    }
    return unstored;
  }

  /// Says where the key is kept, for messages.
  public String place() {
    return place;
  }

  public Tls tls(String cluster) {
    return new Tls(credentials, Secrets.NONE, cluster);
  }

  /// Returns the key for datagrams, which is a hash of the private key.
  public Keyring keyring(Protection protection) {
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    keys.put(1, HexFormat.of().parseHex(JoinToken.hash(credentials.key().getEncoded())));
    return new Keyring(
        keys, protection == Protection.PREPARED ? 0 : 1, protection != Protection.COMPLETE);
  }
}
