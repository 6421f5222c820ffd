// release: org.quartz-scheduler:quartz:2.5.2 org.postgresql:postgresql:42.7.15 com.zaxxer:HikariCP:7.1.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// needs:   postgresql gcc libc6-dev
//
// finding: quartz-2
// options: --faults none --preempt none
// seed:    3
// fails:   was accepted, but is never sent
// real:    -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=off RealLostReschedule.java JDBC_URL
// prints:  replaced: true, fired: \[old\], the job exists: false

import dev.dcore.sim.program.Simulated;
import java.util.Random;
import org.quartz.*;

/// Once `rescheduleJob` has replaced a trigger, the new trigger fires.
class QuartzReschedule {
  public static void main(String[] arguments) throws Exception {
    Simulated.share("reminders", new Reminders());
    QuartzNodes.suffer(Node.class, 10);
    Reminders.shared().awaitAll();
  }

  static class Node {
    public static void main(String[] arguments) throws Exception {
      Scheduler scheduler = QuartzNodes.start(arguments[0]);
      Reminders reminders = Reminders.shared();
      while (reminders.isOpen()) {
        int first = reminders.next();
        String name = "reminder-" + first;
        QuartzNodes.succeeds(() ->
            scheduler.scheduleJob(QuartzOnce.Remind.job(name), QuartzOnce.Remind.trigger(name, first)));
        Thread.sleep(new Random().nextInt(2_000));
        int second = reminders.next();
        QuartzNodes.succeeds(() -> {
          if (scheduler.rescheduleJob(new TriggerKey(name), QuartzOnce.Remind.trigger(name, second)) != null) {
            IO.println("has replaced reminder " + first + " with " + second);
            reminders.accepted(second);
          }
        });
        Thread.sleep(new Random().nextInt(3_000));
      }
    }
  }
}
