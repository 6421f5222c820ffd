package dev.dcore.postgres;

import dev.dcore.sim.program.Simulated;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;

/// What the tests do with a database. They share one schema, so that one template serves all.
final class Sql {
  private static final String SCHEMA =
      """
      create extension pgcrypto;
      create extension "uuid-ossp";
      create extension dblink;
      create table account (id int primary key, balance int, token uuid default gen_random_uuid());
      insert into account values (1, 0), (2, 0);
      create table entry (id serial, name text);
      create function deposit() returns void language plpgsql as $$
        declare old int;
        begin
          select balance into old from account where id = 1;
          update account set balance = old + 1 where id = 1;
        end $$;
      """;

  private Sql() {}

  /// Without faults.
  static SimulatedPostgres start() throws InterruptedException {
    Simulated.heal();
    return SimulatedPostgres.on(Simulated.machine("db")).sql(SCHEMA).start();
  }

  static Connection connect(SimulatedPostgres db) throws SQLException {
    return DriverManager.getConnection(db.jdbcUrl());
  }

  /// Returns the first value, "ok" if there is none, or the SQLSTATE of an error.
  static String ask(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : "ok";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  static FutureTask<String> askLater(Connection connection, String sql) {
    FutureTask<String> answer = new FutureTask<>(() -> ask(connection, sql));
    Thread.ofPlatform().start(answer);
    return answer;
  }
}
