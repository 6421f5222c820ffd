package dev.dcore.sim.evidence;

/// The events that [Evidence] counts.
public enum Count {
  /// HTTP requests that got a status below 400.
  SUCCEEDED("succeeded"),
  CLIENT_ERRORS("clientErrors"),
  SERVER_ERRORS("serverErrors"),
  /// HTTP requests that got no status before their connection or the run ended.
  UNANSWERED("unanswered"),
  COMMITS("commits"),
  ROLLBACKS("rollbacks"),
  /// Transactions that were open while another one was.
  OVERLAPPING("overlappingTransactions");

  private final String field;

  Count(String field) {
    this.field = field;
  }

  /// The name of this count in JSON.
  public String field() {
    return field;
  }
}
