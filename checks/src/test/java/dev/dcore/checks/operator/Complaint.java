package dev.dcore.checks.operator;

/// Something wrong that a user or the operator saw.
///
/// @param steps how many steps of the plan had begun
/// @param certain whether the product promises the opposite. Otherwise, the complaint counts only
///   if an earlier release gives no reason for it
record Complaint(Kind kind, int steps, boolean certain, String text) {
  enum Kind {
    /// No member can write, although all servers run.
    NO_STORE,
    /// The same, after a graceful stop beside unmarked members, and with a warning.
    NEEDS_TAKE_OVER,
    LOST_WRITE,
    /// The other zones cannot write without one.
    ZONE_NEEDED,
    /// An update of a replicated data type that a majority acknowledged is missing.
    LOST_UPDATE,
    /// An update finds no majority, although all servers run.
    NO_QUORUM,
    /// A member cannot use the store that others use.
    LEFT_OUT,
    TWO_STORES,
    TWO_HOLDERS,
    /// Graceful stops ended the majority without a warning.
    NO_WARNING,
    /// A node or one of the operator's commands failed.
    FAILURE;

    /// Whether the rest of the plan would tell nothing more.
    boolean endsRun() {
      return switch (this) {
        case NEEDS_TAKE_OVER, ZONE_NEEDED, LOST_UPDATE, NO_QUORUM -> false;
        case NO_STORE, LOST_WRITE, LEFT_OUT, TWO_STORES, TWO_HOLDERS, NO_WARNING, FAILURE -> true;
      };
    }
  }

  Complaint {
    text = text.replaceAll("\\s+", " ");
  }

  static Complaint parse(String line) {
    String[] words = line.split(" ", 4);
    return new Complaint(
        Kind.valueOf(words[0]),
        Integer.parseInt(words[1]),
        Boolean.parseBoolean(words[2]),
        words[3]);
  }

  String line() {
    return kind + " " + steps + " " + certain + " " + text;
  }
}
