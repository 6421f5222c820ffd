package dev.dcore.kernel.persistence.keyed;

import org.jspecify.annotations.Nullable;

/// A task of a keyed log, expressed as a sequence of file operations. [JobRunner] runs them one at
/// a time.
interface Job {
  /// Returns the next operation. Called only after the previous one has completed.
  ///
  /// @return null if the job has finished, or is paused until its caller supplies or consumes
  ///   records
  @Nullable FileOperation next();

  /// Receives the result of the last read.
  default void onBytes(byte[] bytes) throws DamagedSegment {
    throw new IllegalStateException("this job did not request a read");
  }
}
