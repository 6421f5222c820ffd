package dev.dcore.kernel.internal.storage.log;

/// Explains why the write-ahead log did not find the expected batch at some offset. A *batch* holds
/// the records of one write. A defect alone does not distinguish a torn write from corruption;
/// [LogRecovery] decides that.
///
/// @param reason the message for the operator
record BatchDefect(String reason) {
  static final BatchDefect ZEROS = new BatchDefect("there are zeros in place of a batch");
  static final BatchDefect INVALID_HEADER = new BatchDefect("the batch header is invalid");
  static final BatchDefect MISPLACED =
      new BatchDefect("the batch does not belong at this position");
  static final BatchDefect TOO_LARGE = new BatchDefect("the batch is too large");
  static final BatchDefect BROKEN_CHAIN =
      new BatchDefect("the batch does not follow the previous one");
  static final BatchDefect INVALID_BODY =
      new BatchDefect("the checksum of the records does not match");
  static final BatchDefect END_OF_FILE = new BatchDefect("the file ends unexpectedly");
  static final BatchDefect INCOMPLETE = new BatchDefect("the file ends within a batch");

  static BatchDefect beginsWith(long sequence) {
    return new BatchDefect("the batch begins with record " + sequence);
  }

  static BatchDefect extendsBeyond(long sequence) {
    return new BatchDefect("the batch extends beyond record " + sequence);
  }

  static BatchDefect fileTruncated(long capacity, long fileBytes) {
    return new BatchDefect("the file was cut from " + capacity + " to " + fileBytes + " bytes");
  }
}
