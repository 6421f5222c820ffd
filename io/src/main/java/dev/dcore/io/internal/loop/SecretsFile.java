package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves a node's [Secrets] in the background. They are normally written to the credentials
/// directory. If that directory is read-only, as a mounted Kubernetes secret is, they are written
/// to the *fallback* directory: `cluster-secrets` in the data directory. A node merges the files
/// from both places at startup. Thread-safe.
///
/// The fallback directory has two more uses. A restore writes to it, because the node may have no
/// credentials yet. It also holds a copy of the secrets for backups, if the credentials are kept
/// outside the data directory.
final class SecretsFile {
  private static final Logger LOG = LoggerFactory.getLogger(SecretsFile.class);

  private static final String FALLBACK = "cluster-secrets";

  private final Path credentials;
  private final Path dataDirectory;
  private Secrets latest = Secrets.NONE;
  private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

  /// Whether a write is queued but has not started. A write takes the latest secrets when it
  /// starts, so a second write need not be queued.
  private boolean queued;

  SecretsFile(Path credentials, Path dataDirectory) {
    this.credentials = credentials;
    this.dataDirectory = dataDirectory;
  }

  /// Reads the secrets in the fallback directory.
  Secrets fallback() throws IOException {
    return Credentials.secrets(dataDirectory.resolve(FALLBACK));
  }

  /// Returns all secrets in a data directory, for a backup.
  static Secrets in(Path dataDirectory) throws IOException {
    return Credentials.secrets(dataDirectory.resolve(Credentials.DIRECTORY))
        .merge(Credentials.secrets(dataDirectory.resolve(FALLBACK)));
  }

  /// Returns the secrets that a stopped node would start with. A damaged file in the credentials
  /// directory does not prevent a restore; the node reports it at startup.
  static Secrets beforeRestore(Path dataDirectory) throws IOException {
    Secrets fallback = Credentials.secrets(dataDirectory.resolve(FALLBACK));
    try {
      return Credentials.secrets(dataDirectory.resolve(Credentials.DIRECTORY))
          .mergeBackup(fallback);
    } catch (IOException e) {
      LOG.warn("The restore cannot keep this directory's grants: {}", e.getMessage());
      return fallback;
    }
  }

  /// Merges restored secrets ([Secrets#restored]) into a stopped node's fallback file.
  static void restore(Path dataDirectory, Secrets backup) throws IOException {
    Secrets existing = Credentials.secrets(dataDirectory.resolve(FALLBACK));
    Secrets merged = existing.mergeBackup(backup);
    if (merged != existing) {
      writeFallback(dataDirectory, merged);
    }
  }

  /// Whether the credentials are outside their default location in the data directory, so that a
  /// backup would miss them.
  boolean isOutside() {
    Path usual = dataDirectory.resolve(Credentials.DIRECTORY);
    return !credentials.toAbsolutePath().normalize().equals(usual.toAbsolutePath().normalize());
  }

  /// Schedules a background write of the secrets.
  synchronized void save(Secrets secrets) {
    latest = secrets;
    if (!queued) {
      queued = true;
      lastWrite =
          lastWrite.handleAsync(
              (_, _) -> {
                write(take());
                return null;
              },
              Thread::startVirtualThread);
    }
  }

  /// Returns a future that completes once all secrets passed to [#save] so far are on disk, or
  /// fails with `UncheckedIOException`.
  synchronized CompletableFuture<Void> saved() {
    return lastWrite.copy();
  }

  private synchronized Secrets take() {
    queued = false;
    return latest;
  }

  private void write(Secrets secrets) {
    boolean written = false;
    try {
      Credentials.keep(credentials, secrets);
      written = true;
    } catch (IOException readOnly) {
      LOG.debug("Saving the secrets in the data directory instead", readOnly);
    }
    try {
      // Also update the fallback file if it exists, for example after a restore. A stale copy could
      // bring back a revoked grant at the next start.
      if (!written || isOutside() || Files.exists(dataDirectory.resolve(FALLBACK))) {
        writeFallback(dataDirectory, written ? secrets.forBackup() : secrets);
      }

    } catch (IOException e) {
      LOG.warn("The cluster's secrets could not be saved for the next start: {}", e.toString());
      if (!written) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void writeFallback(Path dataDirectory, Secrets secrets) throws IOException {
    if (Files.isDirectory(dataDirectory)) {
      PrivateFiles.createDirectories(dataDirectory.resolve(FALLBACK));
    }
    Credentials.keep(dataDirectory.resolve(FALLBACK), secrets);
  }
}
