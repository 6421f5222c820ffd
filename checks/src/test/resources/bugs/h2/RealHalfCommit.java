import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.locks.LockSupport;

/// Crashes a child JVM during the commit of one large `UPDATE`, and opens its database twice. There
/// is one session, with H2's default settings.
class RealHalfCommit {
  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 1) {
      crashInCommit(arguments[0]);
      return;
    }
    for (int attempt = 0; attempt < 3; attempt++) {
      String name = runChild();
      if (isPartial(name) && isPartial(name)) {
        IO.println("the transaction stays half committed");
        return;
      }
    }
  }

  static String runChild() throws Exception {
    String name = Files.createTempDirectory(Path.of("").toAbsolutePath(), "h2") + "/db";
    String java = ProcessHandle.current().info().command().orElseThrow();
    String libraries = System.getProperty("java.class.path");
    String source = System.getProperty("jdk.launcher.sourcefile");
    int status = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", libraries, source, name)
        .inheritIO()
        .start()
        .waitFor();
    if (status != 9) {
      throw new IllegalStateException("the child has failed with the status " + status);
    }
    return name;
  }

  static void crashInCommit(String name) throws SQLException {
    Connection db = DriverManager.getConnection("jdbc:h2:" + name);
    Statement sql = db.createStatement();
    sql.execute(
        "CREATE TABLE account(id INT PRIMARY KEY, balance INT, name CHAR(200))"
            + " AS SELECT x, 0, x FROM SYSTEM_RANGE(1, 100000)");
    db.setAutoCommit(false);
    sql.execute("UPDATE account SET balance = 1");
    sql.execute("CHECKPOINT SYNC");
    File file = new File(name + ".mv.db");
    long grownBytes = file.length() + 6_000_000;
    Runnable crash =
        () -> {
          while (file.length() < grownBytes) {
            LockSupport.parkNanos(1_000_000);
          }
          Runtime.getRuntime().halt(9);
        };
    Thread.ofPlatform().daemon().start(crash);
    db.commit();
    Runtime.getRuntime().halt(9);
  }

  static boolean isPartial(String name) throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:h2:" + name)) {
      int updated = countRows(db, "SELECT id FROM account WHERE balance = 1");
      int free = countRows(db, "SELECT id FROM account FOR UPDATE SKIP LOCKED");
      IO.println(updated + " of 100000 rows are updated, and " + (100_000 - free) + " are locked");
      return updated % 100_000 != 0;
    }
  }

  static int countRows(Connection db, String query) throws SQLException {
    int count = 0;
    for (ResultSet rows = db.createStatement().executeQuery(query); rows.next(); ) {
      count++;
    }
    return count;
  }
}
