package dev.dcore.sim.monitoring.evidence;

import java.util.List;

/// The events that [Evidence] counts.
public enum Count {
  /// HTTP requests that got 2xx or 3xx.
  SUCCEEDED("succeeded", "succeeded"),
  CLIENT_ERRORS("clientErrors", "got 4xx"),
  SERVER_ERRORS("serverErrors", "got 5xx"),
  /// HTTP requests whose client never read a status.
  UNANSWERED("unanswered", "unanswered"),
  /// HTTP requests that got 101. What follows on their connections is not counted.
  UPGRADED("upgraded", "switched protocols"),
  COMMITS("commits", "committed"),
  ROLLBACKS("rollbacks", "rolled back"),
  /// Transactions that were open while another one was.
  OVERLAPPING("overlappingTransactions", "overlapped another"),
  /// Requests of a protocol's clients.
  ANSWERED_OPERATIONS("answeredOperations", "answered"),
  /// Those that were refused, or whose outcome is unknown.
  UNANSWERED_OPERATIONS("unansweredOperations", "unanswered");

  static final List<Count> OF_REQUESTS =
      List.of(SUCCEEDED, CLIENT_ERRORS, SERVER_ERRORS, UNANSWERED, UPGRADED);
  static final List<Count> OF_TRANSACTIONS = List.of(COMMITS, ROLLBACKS, OVERLAPPING);
  static final List<Count> OF_OPERATIONS = List.of(ANSWERED_OPERATIONS, UNANSWERED_OPERATIONS);

  private final String field;

  /// What follows the number in a summary.
  final String words;

  Count(String field, String words) {
    this.field = field;
    this.words = words;
  }

  /// The name of this count in JSON.
  public String field() {
    return field;
  }
}
