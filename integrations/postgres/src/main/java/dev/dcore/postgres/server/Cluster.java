package dev.dcore.postgres.server;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL data directory of one simulation run, and the server that runs on it. PostgreSQL
/// calls this a database cluster. The directory is copied from [Templates]. Confined to one real
/// (not simulated) thread.
public final class Cluster {
  private final List<Backend> backends = new ArrayList<>();
  private final Templates templates;
  private final Path data;
  private final Map<String, String> settings;
  private final Selector selector = Selector.open();

  /// Each new backend connects to this socket. The simulation uses that connection to control when
  /// the backend runs.
  private final ServerSocketChannel gate = ServerSocketChannel.open(StandardProtocolFamily.UNIX);

  private @Nullable Postmaster server;

  private Cluster(Templates templates, Path data, Map<String, String> settings) throws IOException {
    this.settings = settings;
    this.templates = templates;
    this.data = data;
    gate.bind(UnixDomainSocketAddress.of(data.resolve("gate")));
    gate.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    templates.workspace.restrictToServerUser(data.resolve("gate"));
  }

  /// Creates a data directory that has been initialized with these scripts. Does not start the
  /// server.
  ///
  /// @param image null for the user and database `test`
  /// @throws IllegalStateException if a program is missing or a script fails
  public static Cluster of(@Nullable Image image, List<Script> scripts, Instant now)
      throws InterruptedException {
    return withTemplates(
        all -> new Cluster(all, all.copy(image, scripts, now), Templates.settingsOf(image)));
  }

  /// Returns the names of the settings that a simulated server cannot have with these values.
  public static List<String> refused(Map<String, String> settings) throws InterruptedException {
    return withTemplates(all -> all.refused(settings));
  }

  public static Release release() throws InterruptedException {
    return withTemplates(all -> all.release);
  }

  private interface Use<T> {
    T of(Templates templates) throws IOException, InterruptedException;
  }

  private static <T> T withTemplates(Use<T> use) throws InterruptedException {
    try {
      return use.of(Templates.ofJvm());
    } catch (IOException e) {
      throw new IllegalStateException("PostgreSQL cannot start: " + e.getMessage(), e);
    }
  }

  /// Starts the server. A running server is crashed first, so the new one recovers from the WAL.
  public void restart(Instant now) throws IOException, InterruptedException {
    crash();
    server = Postmaster.start(templates.programs, templates.workspace, data, settings, now, true);
  }

  /// Stops the server with a checkpoint. All backends must have exited.
  public void shutDown() throws InterruptedException {
    Objects.requireNonNull(server).shutDown();
  }

  /// Whether a container or a script has chosen a value for this setting.
  public boolean isSetByTest(String setting) throws IOException {
    return settings.containsKey(setting) || Settings.altered(data).containsKey(setting);
  }

  /// Opens a connection, and returns the backend (the server process) that handles it. The backend
  /// does not run until the simulation lets it.
  public Backend connect(Backend.Identity identity) throws IOException {
    backends.removeIf(each -> !each.isOpen());
    SocketChannel client =
        SocketChannel.open(UnixDomainSocketAddress.of(data.resolve(".s.PGSQL.5432")));
    var _ = selector.select(_ -> {}, Workspace.TIMEOUT.toMillis());
    SocketChannel controlChannel = gate.accept();
    if (controlChannel == null) {
      client.close();
      throw new IOException("the server did not start a backend");
    }
    Backend backend = new Backend(identity, client, controlChannel, this::hasBackend);
    backends.add(backend);
    return backend;
  }

  private boolean hasBackend(int pid) {
    return backends.stream().anyMatch(each -> each.pid == pid && each.isOpen());
  }

  /// Crashes the server. All backends are closed first. Otherwise a backend that is waiting for a
  /// lock could acquire it and commit when the lock's holder dies.
  private void crash() throws IOException, InterruptedException {
    for (Backend each : backends) {
      each.close();
    }
    if (server != null) {
      server.crash();
      server = null;
    }
  }

  /// Stops the server, and deletes its data.
  public void discard() throws IOException, InterruptedException {
    selector.close();
    gate.close();
    crash();
    Workspace.delete(data);
  }
}
