package dev.dcore.io.runtime;

import dev.dcore.io.identity.Credentials;
import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.kernel.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves a node's [Secrets] off the loop: beside its credentials, or in the directory
/// `cluster-secrets` of its data directory where these are read-only, as in a Kubernetes secret. A
/// start merges both files. Thread-safe.
final class SecretsFile {
  private static final Logger LOG = LoggerFactory.getLogger(SecretsFile.class);

  private static final String FALLBACK = "cluster-secrets";

  private final Path credentials;
  private final Path dataDirectory;
  private Secrets latest = Secrets.NONE;
  private CompletableFuture<String> last = CompletableFuture.completedFuture("");

  /// Whether a write has yet to begin: it takes the latest secrets, so one is enough.
  private boolean queued;

  SecretsFile(Path credentials, Path dataDirectory) {
    this.credentials = credentials;
    this.dataDirectory = dataDirectory;
  }

  /// What the data directory has.
  Secrets fallback() throws IOException {
    return Credentials.secrets(dataDirectory.resolve(FALLBACK));
  }

  synchronized void save(Secrets secrets) {
    latest = secrets;
    if (!queued) {
      queued = true;
      last = last.handleAsync((_, _) -> write(take()), Thread::startVirtualThread);
    }
  }

  /// @return why what [#save] has got so far is not on disk, or empty once it is
  synchronized CompletableFuture<String> saved() {
    return last.copy();
  }

  private synchronized Secrets take() {
    queued = false;
    return latest;
  }

  private String write(Secrets secrets) {
    try {
      Credentials.keep(credentials, secrets);
      return "";
    } catch (IOException readOnly) {
      LOG.debug("The secrets go to the data directory", readOnly);
    }
    try {
      if (Files.isDirectory(dataDirectory)) {
        PrivateFiles.createDirectories(dataDirectory.resolve(FALLBACK));
      }
      Credentials.keep(dataDirectory.resolve(FALLBACK), secrets);
      return "";
    } catch (IOException e) {
      LOG.warn("What the cluster shares could not be saved for the next start: {}", e.toString());
      return e.toString();
    }
  }
}
