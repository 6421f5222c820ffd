package dev.dcore.bench.process;

/// The earlier releases that this build is compared with.
public enum Release {
  V0_5("release 0.5", "85863692"),
  V0_6("release 0.6", "6228418b");

  private final String title;
  private final String commit;

  Release(String title, String commit) {
    this.title = title;
    this.commit = commit;
  }

  /// The name shown in reports.
  public String title() {
    return title;
  }

  public String commit() {
    return commit;
  }
}
