// release: org.quartz-scheduler:quartz:2.5.2 org.postgresql:postgresql:42.7.15 com.zaxxer:HikariCP:7.1.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// needs:   postgresql gcc libc6-dev
//
// finding: quartz-1
// options: --faults connection-reset
// seed:    2
// fails:   the job runs twice at once
// real:    -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=off RealRepeatedCompletion.java JDBC_URL
// prints:  run 5 reads the count 1, other runs in progress: 1

import dev.dcore.sim.program.Simulated;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.quartz.*;

/// A job that disallows concurrent execution runs alone, and sees the data of its previous run.
/// This holds only while no scheduler dies or is taken for dead.
class QuartzCounter {
  public static void main(String[] arguments) throws Exception {
    run(1);
  }

  static void run(int triggers) throws Exception {
    Simulated.share("triggers", new AtomicInteger(triggers));
    Simulated.share("running", new AtomicInteger());
    Simulated.share("runs", new AtomicInteger());
    QuartzNodes.suffer(Node.class, 12);
    int before = shared("runs").get();
    for (int second = 0; shared("runs").get() < before + 2; second++) {
      assert second < 150 : "the job never runs again";
      Thread.sleep(1_000);
    }
  }

  static AtomicInteger shared(String name) {
    return Simulated.shared(name, AtomicInteger.class);
  }

  @DisallowConcurrentExecution
  @PersistJobDataAfterExecution
  public static class Count implements Job {
    public void execute(JobExecutionContext context) {
      JobDataMap data = context.getJobDetail().getJobDataMap();
      int count = data.getInt("count");
      IO.println("starts with the count " + count + ", for " + context.getTrigger().getKey());
      assert shared("running").incrementAndGet() == 1 : "the job runs twice at once";
      assert shared("runs").getAndIncrement() == count : "the job's data has gone back to " + count;
      LockSupport.parkNanos(new Random().nextLong(1_000_000_000));
      data.put("count", count + 1);
      shared("running").decrementAndGet();
      IO.println("ends");
    }
  }

  static class Node {
    public static void main(String[] arguments) throws Exception {
      Scheduler scheduler = QuartzNodes.start(arguments[0]);
      JobDetail job = JobBuilder.newJob(Count.class).withIdentity("count").usingJobData("count", 0).build();
      Set<Trigger> triggers = new LinkedHashSet<>();
      for (int i = 1; i <= shared("triggers").get(); i++) {
        triggers.add(TriggerBuilder.newTrigger().withIdentity("every-" + i)
            .withSchedule(SimpleScheduleBuilder.repeatSecondlyForever(i)).build());
      }
      while (!QuartzNodes.succeeds(() -> {
        if (!scheduler.checkExists(job.getKey())) {
          scheduler.scheduleJob(job, triggers, false);
        }
      })) {
        Thread.sleep(500);
      }
    }
  }
}
