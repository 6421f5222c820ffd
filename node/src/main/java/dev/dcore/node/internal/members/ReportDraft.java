package dev.dcore.node.internal.members;

import dev.dcore.node.ApplicationReport;
import java.util.List;

/// Collects the sections of a [dev.dcore.node.MemberReport] while the report is being built. The
/// node's application, queue and topic features each fill in their own section. See [Reports].
public final class ReportDraft {
  volatile List<ApplicationReport> applications = List.of();
  volatile int queues;
  volatile long jobs;
  volatile int topics;

  ReportDraft() {}

  public void applications(List<ApplicationReport> reports) {
    applications = reports;
  }

  /// Sets the number of queues and of their unfinished jobs.
  ///
  /// @param unfinishedJobs the number of jobs that are waiting, delayed or held by a worker
  public void queues(int count, long unfinishedJobs) {
    queues = count;
    jobs = unfinishedJobs;
  }

  public void topics(int count) {
    topics = count;
  }
}
