package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A cache of PostgreSQL data directories in which setup scripts have already run. Each simulated
/// run gets a copy of a whole directory. Copying a single database would not isolate the runs,
/// because all databases in a directory share the counters for object and transaction ids.
/// Thread-safe.
final class Templates {
  /// The first PostgreSQL release that has everything `lockstep.c` needs.
  private static final int RELEASE_MIN = 14;

  /// The first PostgreSQL release that reads files in background I/O workers, which must be turned
  /// off.
  private static final int RELEASE_WITH_IO_WORKERS = 18;

  /// Maximum number of cached data directories (templates). Each takes 10 MB or more, and a test
  /// may generate a different script for each seed.
  private static final int TEMPLATES_MAX = 16;

  /// What a template is made from.
  private record Recipe(@Nullable Image image, List<Script> scripts, Instant time) {}

  /// Creates the user and database `test`. The user also gets the role `postgres`, because most
  /// dumps name that role as the owner of their objects. `rights.c` relies on the order.
  private static final String SETUP =
      "create user test superuser; create user postgres superuser role test; create database test owner test";

  /// Grants and row security must apply to the user `test`, but migrations need these rights.
  private static final String LIMIT_TEST =
      """
      alter role test nosuperuser createrole;
      select 'grant set on parameter session_replication_role to test'
      where current_setting('server_version_num')::int >= 150000 \\gexec
      """;

  /// Fails if a script has left a transaction open, which `psql` would silently roll back. It runs
  /// after each script.
  private static final String REQUIRE_COMMIT =
      """
      do $$ begin
        if pg_current_xact_id_if_assigned() is not null then
          raise 'a script ends inside a transaction: add COMMIT';
        end if;
      end $$""";

  private static @Nullable Templates instance;

  final Programs programs;
  final Workspace workspace;
  final Release release;
  private final Path emptyTemplate;

  /// Null until a test changes a setting.
  private @Nullable Settings settings;

  /// The templates, least recently used first.
  private final Map<Recipe, Path> templates = new LinkedHashMap<>(TEMPLATES_MAX, 1, true);

  /// Returns the cache that is shared by the whole JVM, and creates it on first use.
  static synchronized Templates ofJvm() throws IOException, InterruptedException {
    if (instance == null) {
      Programs programs =
          Programs.find(System.getProperty("os.name"), System.getenv(), Programs.DEBIAN);
      Workspace workspace = new Workspace(Workspace.NOBODY);
      try {
        instance = new Templates(programs, workspace);
      } catch (IOException | InterruptedException e) {
        workspace.discard();
        throw e;
      }
    }
    return instance;
  }

  Templates(Programs programs, Workspace workspace) throws IOException, InterruptedException {
    this.programs = programs;
    this.workspace = workspace;
    if (!workspace.isReachable(programs.bin())) {
      throw new IOException(
          "the server must run as the user nobody instead of root, but that user cannot enter "
              + programs.bin()
              + ": install PostgreSQL in a public directory such as /opt");
    }
    Files.writeString(workspace.resolve("lockstep.h"), resource("lockstep.h"));
    compile(Postmaster.LIBRARY, "lockstep.c", "statements.c", "rights.c");
    compile("passwd.so", "passwd.c");
    emptyTemplate = workspace.newDirectory();
    var _ =
        workspace.run(
            workspace.asServer(
                emptyTemplate,
                "env",
                "LD_PRELOAD=../passwd.so",
                programs.path("initdb"),
                "--pgdata=" + emptyTemplate,
                "--username=dcore",
                "--auth=trust",
                "--no-sync",
                "--locale=C",
                "--lc-ctype=C.UTF-8",
                "--encoding=UTF8",
                "--wal-segsize=1"));
    int major = (int) Double.parseDouble(Files.readString(emptyTemplate.resolve("PG_VERSION")));
    release = new Release(major, programs.isChosen());
    if (major < RELEASE_MIN) {
      throw new IOException(
          "the release in " + programs.bin() + " is too old: install " + RELEASE_MIN + " or later");
    }
    String extraSettings = major >= RELEASE_WITH_IO_WORKERS ? "io_method = sync\n" : "";
    Files.writeString(
        emptyTemplate.resolve("postgresql.conf"), resource("postgresql.conf") + extraSettings);
  }

  private void compile(String name, String... sources) throws IOException, InterruptedException {
    Path library = workspace.resolve(name);
    ProcessBuilder compiler =
        Workspace.command(
            programs.compiler().toString(), "-shared", "-fPIC", "-o", library.toString());
    for (String each : sources) {
      compiler.command().add(Files.writeString(workspace.resolve(each), resource(each)).toString());
    }
    compiler.command().add("-ldl");
    try {
      var _ = workspace.run(compiler);
    } catch (IOException e) {
      throw new IOException(
          "the C compiler needs glibc's headers, as in Debian's package libc6-dev: "
              + e.getMessage(),
          e);
    }
    workspace.restrictToServerUser(library);
  }

  /// Returns a new data directory with the result of these scripts. They run at midnight on the day
  /// before `now`, so that the seeds of a test share a template.
  synchronized Path copy(@Nullable Image image, List<Script> scripts, Instant now)
      throws IOException, InterruptedException {
    Recipe recipe =
        new Recipe(
            image,
            List.copyOf(scripts),
            now.truncatedTo(ChronoUnit.DAYS).minus(1, ChronoUnit.DAYS));
    Path template = templates.get(recipe);
    if (template == null) {
      template = workspace.copy(emptyTemplate);
      try {
        prepare(template, recipe);
      } catch (IOException e) {
        Workspace.delete(template);
        throw e;
      }
      templates.put(recipe, template);
      if (templates.size() > TEMPLATES_MAX) {
        var oldest = templates.values().iterator();
        Workspace.delete(oldest.next());
        oldest.remove();
      }
    }
    return workspace.copy(template);
  }

  static Map<String, String> settingsOf(@Nullable Image image) {
    return image == null ? Map.of() : image.settings();
  }

  /// See [Settings#refused].
  synchronized List<String> refused(Map<String, String> wanted)
      throws IOException, InterruptedException {
    if (wanted.isEmpty()) {
      return List.of();
    } else if (settings == null) {
      Path data = workspace.copy(emptyTemplate);
      Postmaster server =
          Postmaster.start(programs, workspace, data, Map.of(), Instant.now(), /* gated= */ false);
      try {
        ProcessBuilder query = psql(data, "dcore", "postgres");
        query.command().addAll(List.of("--no-align", "--tuples-only", "-c", Settings.QUERY));
        settings = new Settings(workspace.run(query).lines().toList());
      } finally {
        server.crash();
        Workspace.delete(data);
      }
    }
    return settings.refused(wanted);
  }

  private void prepare(Path data, Recipe recipe) throws IOException, InterruptedException {
    Image image = recipe.image;
    Postmaster server =
        Postmaster.start(
            programs, workspace, data, settingsOf(image), recipe.time, /* gated= */ false);
    try {
      String database = image == null ? "test" : image.database();
      run(psql(data, "dcore", "postgres"), new Script(null, image == null ? SETUP : image.setUp()));
      for (Script each : recipe.scripts) {
        ProcessBuilder psql = psql(data, image == null ? "test" : image.user(), database);
        if (image != null && image.scriptZone() != null) {
          psql.environment().put("PGTZ", image.scriptZone());
        }
        run(psql, each);
      }
      List<String> refused = refused(Settings.altered(data));
      if (!refused.isEmpty()) {
        throw new IOException(
            "the simulation needs its own value of %s: remove that ALTER SYSTEM from the scripts"
                .formatted(String.join(", ", refused)));
      }
      String seal = (image == null ? LIMIT_TEST : "") + resource("seal.sql");
      run(psql(data, "dcore", database), new Script(null, seal));
      server.shutDown();
    } finally {
      server.crash();
    }
    if (image != null && image.password() != null) {
      // Unlike SCRAM, this method does not have the simulated client compute thousands of hashes.
      Files.writeString(data.resolve("pg_hba.conf"), "local all all password\n");
    }
  }

  private ProcessBuilder psql(Path data, String user, String database) {
    ProcessBuilder psql =
        Workspace.command(
            programs.path("psql"),
            "--no-psqlrc",
            "--quiet",
            "--set=ON_ERROR_STOP=1",
            "--host=" + data,
            "--username=" + user);
    psql.environment().put("PGDATABASE", database);
    psql.environment().put("PGOPTIONS", "-c client_min_messages=error");
    return psql;
  }

  private void run(ProcessBuilder psql, Script script) throws IOException, InterruptedException {
    Path file =
        script.file() != null
            ? script.file()
            : Files.writeString(workspace.resolve("sql"), script.text());
    psql.command()
        .addAll(
            List.of(
                "--output=/dev/null",
                "--file=" + file,
                "--command=\\set VERBOSITY terse",
                "--command=" + REQUIRE_COMMIT));
    try {
      var _ = workspace.run(psql);
    } catch (IOException e) {
      throw script.explain(e);
    }
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(Templates.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
