package dev.dcore.adapters.zookeeper;

import dev.dcore.io.internal.security.ClientCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A temporary key store for ZooKeeper's client, which needs the certificate and its private key in
/// a single file. The file exists for one TLS handshake, and is encrypted with a password that is
/// kept only in memory. Thread-safe.
final class KeyStoreFile {
  static final String TYPE = "PKCS12";

  private final Path certificate;
  private final Path key;
  private final String password = UUID.randomUUID().toString();
  private @Nullable Path file;

  KeyStoreFile(Path certificate, Path key) {
    this.certificate = certificate;
    this.key = key;
  }

  String password() {
    return password;
  }

  /// Writes a new key store, deletes the previous one, and returns the new file's path. The
  /// certificate and key are read again each time, because they may have been renewed.
  ///
  /// @throws IOException if reading or writing fails. Its message is meant for the user
  synchronized Path write() throws IOException {
    delete();
    ClientCertificate identity = ClientCertificate.read(certificate, key);
    try {
      KeyStore store = KeyStore.getInstance(TYPE);
      store.load(null, null);
      store.setKeyEntry(
          "client",
          identity.key(),
          password.toCharArray(),
          identity.chain().toArray(Certificate[]::new));
      Path written = Files.createTempFile("dcore-", ".p12");
      file = written;
      try (OutputStream out = Files.newOutputStream(written)) {
        store.store(out, password.toCharArray());
      }
      return written;
    } catch (GeneralSecurityException e) {
      throw new IOException(certificate + " cannot be used: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException("the temporary directory cannot be written: " + e.getMessage(), e);
    }
  }

  synchronized void delete() {
    Path toDelete = file;
    file = null;
    try {
      if (toDelete != null) {
        Files.deleteIfExists(toDelete);
      }
    } catch (IOException _) {
      // It is safe to leave the file behind, because nobody can read the key without the password.
    }
  }
}
