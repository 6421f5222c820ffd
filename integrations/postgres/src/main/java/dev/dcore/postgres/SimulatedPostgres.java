package dev.dcore.postgres;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.postgres.relay.Database;
import dev.dcore.postgres.server.Script;
import dev.dcore.sim.program.SimulatedMachine;
import java.util.Objects;

/// Runs the locally installed PostgreSQL in lock step with a simulation. Clients reach it over the
/// simulated network with their ordinary driver. The seed decides the order of statements, the time
/// and all random numbers.
///
/// ```java
/// SimulatedPostgres db =
/// SimulatedPostgres.on(Simulated.machine("db")).script("schema.sql").start();
/// String url = db.jdbcUrl() + "&socketTimeout=5";
/// Simulated.machine("orders").environment("DATABASE_URL", url).startJar("orders.jar");
/// ```
///
/// It needs Linux, PostgreSQL (15 and 18 are tested), and a C compiler. Use an instance only inside
/// the simulated run that created it.
@Api
public final class SimulatedPostgres {
  private final SimulatedMachine machine;
  private final Database database;

  private SimulatedPostgres(SimulatedMachine machine) {
    this.machine = machine;
    this.database = Database.on(machine.name());
  }

  /// Returns the PostgreSQL server for the given machine. The server does not run until you call
  /// [#start]. Faults injected into the machine affect the server.
  public static SimulatedPostgres on(SimulatedMachine machine) {
    return new SimulatedPostgres(machine);
  }

  /// Adds a script that prepares the database. `psql` runs the scripts in order, with superuser
  /// rights. Each simulation run starts with its own copy of the prepared database.
  ///
  /// @param path the path of a UTF-8 file on the real file system
  /// @throws IllegalArgumentException if the file cannot be read, or is not text
  /// @throws IllegalStateException if called after [#start]
  public SimulatedPostgres script(String path) {
    database.add(() -> Script.read(path));
    return this;
  }

  /// Like [#script], but takes the SQL text instead of a file path.
  public SimulatedPostgres sql(String statements) {
    Objects.requireNonNull(statements);
    database.add(() -> new Script(null, statements));
    return this;
  }

  /// Starts the server on its machine, and waits until it accepts sessions on port 5432. Call this
  /// again after stopping or killing the machine, and the server recovers its data.
  ///
  /// @throws IllegalStateException if PostgreSQL or the C compiler is missing, a script fails, or
  ///   the machine is already running a process
  public SimulatedPostgres start() throws InterruptedException {
    database.start(machine);
    return this;
  }

  /// Returns the JDBC URL. It connects to the database `test` as the user `test`, who owns that
  /// database. Any password is accepted. Append `&user=postgres` to connect as a superuser.
  public String jdbcUrl() {
    return "jdbc:postgresql://" + machine.name() + ":" + Database.PORT + "/test?user=test";
  }
}
