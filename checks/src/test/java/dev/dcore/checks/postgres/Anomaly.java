package dev.dcore.checks.postgres;

import java.util.List;

/// The anomalies that Kleppmann's Hermitage lists, with their usual abbreviations. Each is a
/// history on the table `t (k, v)`, which begins with the rows (1, 100) and (2, 200).
///
/// A line has a session and its statement. The anomaly appears if no statement fails, and each
/// query returns what follows its arrow.
enum Anomaly {
  /// G0.
  DIRTY_WRITE(
      """
      a UPDATE t SET v = 1 WHERE k = 1
      b UPDATE t SET v = 2 WHERE k = 1
      b UPDATE t SET v = 2 WHERE k = 2
      a UPDATE t SET v = 1 WHERE k = 2
      a COMMIT
      b COMMIT
      c SELECT count(DISTINCT v) FROM t -> 2
      """),
  /// G1a.
  ABORTED_READ(
      """
      a UPDATE t SET v = 1 WHERE k = 1
      b SELECT v FROM t WHERE k = 1 -> 1
      a ROLLBACK
      b COMMIT
      """),
  /// G1b.
  INTERMEDIATE_READ(
      """
      a UPDATE t SET v = 1 WHERE k = 1
      b SELECT v FROM t WHERE k = 1 -> 1
      a UPDATE t SET v = 2 WHERE k = 1
      a COMMIT
      b COMMIT
      """),
  /// G1c.
  CIRCULAR_INFORMATION_FLOW(
      """
      a UPDATE t SET v = 1 WHERE k = 1
      b UPDATE t SET v = 2 WHERE k = 2
      a SELECT v FROM t WHERE k = 2 -> 2
      b SELECT v FROM t WHERE k = 1 -> 1
      a COMMIT
      b COMMIT
      """),
  /// OTV.
  OBSERVED_TRANSACTION_VANISHES(
      """
      a UPDATE t SET v = 1
      b UPDATE t SET v = 2 WHERE k = 1
      a COMMIT
      c SELECT v FROM t WHERE k = 1 -> 2
      c SELECT v FROM t WHERE k = 2 -> 1
      b UPDATE t SET v = 2 WHERE k = 2
      b COMMIT
      c COMMIT
      """),
  /// PMP.
  PHANTOM(
      """
      a SELECT count(*) FROM t WHERE v > 250 -> 0
      b INSERT INTO t VALUES (3, 300)
      b COMMIT
      a SELECT count(*) FROM t WHERE v > 250 -> 1
      a COMMIT
      """),
  /// PMP, in the predicate of a write.
  MISSED_DELETE(
      """
      a UPDATE t SET v = 300 - v
      b DELETE FROM t WHERE v = 100
      a COMMIT
      b SELECT count(*) FROM t WHERE v = 100 -> 1
      b COMMIT
      """),
  /// P4.
  LOST_UPDATE(
      """
      a SELECT v FROM t WHERE k = 1 -> 100
      b SELECT v FROM t WHERE k = 1 -> 100
      a UPDATE t SET v = 105 WHERE k = 1
      b UPDATE t SET v = 107 WHERE k = 1
      a COMMIT
      b COMMIT
      c SELECT v FROM t WHERE k = 1 -> 107
      """),
  /// G-single.
  READ_SKEW(
      """
      a SELECT v FROM t WHERE k = 1 -> 100
      b UPDATE t SET v = 150
      b COMMIT
      a SELECT v FROM t WHERE k = 2 -> 150
      a COMMIT
      """),
  /// G2-item.
  WRITE_SKEW(
      """
      a SELECT v FROM t WHERE k = 2 -> 200
      b SELECT v FROM t WHERE k = 1 -> 100
      a UPDATE t SET v = -200 WHERE k = 1
      b UPDATE t SET v = -100 WHERE k = 2
      a COMMIT
      b COMMIT
      c SELECT sum(v) FROM t -> -300
      """),
  /// G2.
  PREDICATE_WRITE_SKEW(
      """
      a SELECT count(*) FROM t WHERE v = 7 -> 0
      b SELECT count(*) FROM t WHERE v = 7 -> 0
      a INSERT INTO t VALUES (3, 7)
      b INSERT INTO t VALUES (4, 7)
      a COMMIT
      b COMMIT
      c SELECT count(*) FROM t WHERE v = 7 -> 2
      """),
  /// G2, where only a transaction that writes nothing closes the cycle.
  READ_ONLY_ANOMALY(
      """
      a SELECT sum(v) FROM t -> 300
      b UPDATE t SET v = 250 WHERE k = 2
      b COMMIT
      c SELECT sum(v) FROM t -> 350
      c COMMIT
      a UPDATE t SET v = 0 WHERE k = 1
      a COMMIT
      """);

  /// The result of a statement that returns no rows.
  static final String DONE = "done";

  /// @param session from 0
  /// @param anomalous its result if the anomaly appears
  record Step(int session, String sql, String anomalous) {
    static Step parse(String line) {
      String[] parts = line.substring(2).split(" -> ", 2);
      return new Step(line.charAt(0) - 'a', parts[0], parts.length == 2 ? parts[1] : DONE);
    }
  }

  private final String history;

  Anomaly(String history) {
    this.history = history;
  }

  List<Step> steps() {
    return history.lines().map(Step::parse).toList();
  }
}
