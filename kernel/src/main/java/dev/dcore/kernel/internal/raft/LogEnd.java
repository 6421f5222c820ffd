package dev.dcore.kernel.internal.raft;

/// The term and index of a log's last entry. Logs are compared by term first, then by index: the
/// "up to date" order of section 3.6.1 of Ongaro's dissertation.
public record LogEnd(long term, long index) {
  static final LogEnd NONE = new LogEnd(0, 0);

  /// Whether this log is at least as up to date as the other.
  boolean isAtLeast(LogEnd other) {
    return term > other.term || (term == other.term && index >= other.index);
  }

  /// Returns the more up-to-date of the two.
  public static LogEnd furthest(LogEnd a, LogEnd b) {
    return a.isAtLeast(b) ? a : b;
  }
}
