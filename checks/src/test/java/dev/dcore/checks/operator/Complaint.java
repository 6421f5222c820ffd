package dev.dcore.checks.operator;

/// The first broken promise of a run.
///
/// @param plan the steps that had begun by then
/// @param schedule the seed of the nodes' ids, and of the delays of threads, messages and disks
record Complaint(Kind kind, String text, Plan plan, long schedule) {
  enum Kind {
    /// A member is not ready or cannot use the store, although it reaches a majority of the voters.
    NO_STORE,
    /// The same for an update of a replicated data type at `MAJORITY`.
    NO_QUORUM,
    LOST_WRITE,
    LOST_UPDATE,
    TWO_STORES,
    TWO_HOLDERS,
    /// The votes are not with the members that the operator named.
    WRONG_VOTERS,
    /// A pattern of the manual gives a result that its reader would not expect.
    MISLED,
    /// A pattern of the manual does not work, although the cluster is whole.
    STUCK,
    /// A node or one of the operator's commands failed.
    FAILURE
  }

  Complaint {
    text = text.replaceAll("\\s+", " ");
  }

  static Complaint parse(String line) {
    String[] fields = line.split("\t", -1);
    return new Complaint(
        Kind.valueOf(fields[0]), fields[1], Plan.parse(fields[2]), Long.parseLong(fields[3]));
  }

  String line() {
    return kind + "\t" + text + "\t" + plan + "\t" + schedule;
  }

  @Override
  public String toString() {
    return "%s: %s%n  -Ddcore.operator.schedule=%d -Ddcore.operator.plan='%s'"
        .formatted(kind, text, schedule, plan);
  }
}
