// release: com.github.kagkarlsson:db-scheduler:16.12.0 org.postgresql:postgresql:42.7.15 com.zaxxer:HikariCP:7.1.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// needs:   postgresql gcc libc6-dev
//
// finding: db-scheduler-1
// options: --faults none --preempt none
// seed:    18
// fails:   runs before its time
// real:    RealEarlyTask.java JDBC_URL
// prints:  runs now: bob, due in 30 days

import com.github.kagkarlsson.scheduler.*;
import com.github.kagkarlsson.scheduler.jdbc.PostgreSqlJdbcCustomization;
import com.github.kagkarlsson.scheduler.task.helper.*;
import com.zaxxer.hikari.HikariDataSource;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.program.Simulated;
import java.io.Serializable;
import java.time.*;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/// A one-time task of db-scheduler runs to its end, and not before its time. It is repeated only
/// after it has been found dead. Each customer has at most one reminder pending, and may
/// postpone it.
class DbSchedulerReminders {
  record Reminder(int number, Instant due) implements Serializable {}

  public static void main(String[] arguments) throws Exception {
    run("fetch");
  }

  static void run(String polling) throws Exception {
    Simulated.share("reminders", new Reminders());
    Simulated.heal();
    SimulatedPostgres db = SimulatedPostgres.on(Simulated.machine("db")).sql(TaskTable.SQL).start();
    for (String name : new String[] {"a", "b"}) {
      Simulated.machine(name).property("org.slf4j.simpleLogger.defaultLogLevel", "off")
          .start(Node.class, db.jdbcUrl() + "&socketTimeout=5", polling);
    }
    Simulated.faults(Duration.ofSeconds(15));
    Thread.sleep(15_000);
    Simulated.heal();
    Reminders.shared().awaitAll();
  }

  static class Node {
    static final Random RANDOM = new Random();
    static final OneTimeTask<Reminder> REMIND = Tasks.oneTime("remind", Reminder.class).execute((task, context) -> {
      int number = task.getData().number();
      IO.println("sends reminder " + number + " to " + task.getId());
      boolean revived = context.getExecution().consecutiveFailures > 0;
      assert revived || !Instant.now().isBefore(task.getData().due()) : "reminder " + number + " runs before its time";
      assert revived || Reminders.shared().begin(number) : "reminder " + number + " runs twice";
      LockSupport.parkNanos(RANDOM.nextLong(1_000_000_000));
      Reminders.shared().sent(number);
    });

    public static void main(String[] arguments) throws Exception {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(arguments[0]);
      pool.setMaximumPoolSize(2);
      SchedulerBuilder builder = Scheduler.create(pool, REMIND).threads(1).registerShutdownHook()
          .jdbcCustomization(new PostgreSqlJdbcCustomization(false, false))
          .pollingInterval(Duration.ofSeconds(1)).heartbeatInterval(Duration.ofMillis(500)).missedHeartbeatsLimit(4);
      Scheduler scheduler = (arguments[1].equals("fetch") ? builder : builder.pollUsingLockAndFetch(0.5, 1)).build();
      scheduler.start();
      Reminders reminders = Reminders.shared();
      while (reminders.isOpen()) {
        String customer = "customer-" + RANDOM.nextInt(4);
        Reminder reminder = new Reminder(reminders.next(),
            Instant.ofEpochMilli(System.currentTimeMillis() + RANDOM.nextInt(1_000)));
        try {
          if (scheduler.scheduleIfNotExists(REMIND.instance(customer, reminder), reminder.due())) {
            IO.println("has scheduled " + reminder + " for " + customer);
            reminders.accepted(reminder.number());
            if (RANDOM.nextInt(3) == 0) {
              scheduler.reschedule(REMIND.instance(customer), reminder.due().plusSeconds(3));
            }
          }
        } catch (RuntimeException e) {
          IO.println(e);
        }
        Thread.sleep(RANDOM.nextInt(1_000));
      }
    }
  }
}
