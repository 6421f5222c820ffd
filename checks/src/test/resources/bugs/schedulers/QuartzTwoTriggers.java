// release: org.quartz-scheduler:quartz:2.5.2 org.postgresql:postgresql:42.7.15 com.zaxxer:HikariCP:7.1.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// needs:   postgresql gcc libc6-dev
//
// finding: quartz-3
// options: --faults none --preempt none
// seed:    2
// fails:   the job runs twice at once

/// [QuartzCounter], with two triggers for the job.
class QuartzTwoTriggers {
  public static void main(String[] arguments) throws Exception {
    QuartzCounter.run(2);
  }
}
