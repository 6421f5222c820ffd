package dev.dcore.kernel.persistence.log;

import java.nio.ByteBuffer;

/// A reusable buffer that collects the records of one write to the write-ahead log. The first
/// [BatchHeader#BYTES] bytes are reserved for the header, and the records have consecutive sequence
/// numbers.
final class Batch {
  private final ByteBuffer bytes;
  private final RecordRuns runs = new RecordRuns();
  private long firstSequence;

  /// @param bytes the backing buffer. It must have room for the largest batch, plus one header's
  ///   length of zeros that marks the end of the log.
  Batch(ByteBuffer bytes) {
    this.bytes = bytes;
  }

  /// Empties the buffer to start a new batch.
  ///
  /// @param sequence the sequence number of the first record to be added
  void begin(long sequence) {
    bytes.clear().position(BatchHeader.BYTES);
    runs.clear();
    firstSequence = sequence;
  }

  int records() {
    return runs.records();
  }

  long firstSequence() {
    return firstSequence;
  }

  long lastSequence() {
    return firstSequence + runs.records() - 1;
  }

  /// Returns a run-length summary of the records in this batch.
  RecordRuns runs() {
    return runs;
  }

  /// Returns the size in bytes, including the header.
  int length() {
    return bytes.position();
  }

  boolean fits(int length) {
    return RecordFormat.bytes(length) <= bytes.remaining() - BatchHeader.BYTES;
  }

  void put(int stream, RecordKind kind, long index, byte[] payload, int offset, int length) {
    runs.add(stream, kind, index, bytes.position());
    RecordFormat.write(bytes, stream, kind, index, payload, offset, length);
  }

  ByteBuffer bytes() {
    return bytes;
  }
}
