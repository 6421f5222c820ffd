package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.persistence.state.Entry;
import org.jspecify.annotations.Nullable;

/// Implemented by built-in state machines whose records count towards storage
/// [quotas][QuotaMachine]. Each record belongs to a named object, such as a queue, and is charged
/// to every quota whose prefix matches that name.
///
/// The results of replicated commands depend on all methods. A later release must therefore never
/// change what they return, or replicas would diverge.
public interface Metered {
  /// Returns the kinds of records that are charged. A record's kind is the first byte of its key;
  /// see [NamedRules#keys].
  byte[] meteredKinds();

  /// Returns the number of bytes to charge for a record's value. The key and a fixed overhead are
  /// charged separately. The charge must not grow when a consumer makes progress. Otherwise a queue
  /// that has reached its quota could never be drained.
  long meteredBytes(Entry record);

  /// Returns the command to execute in place of one whose data the store cannot keep.
  ///
  /// @return null if the command is useless without its data, and must be refused
  default byte @Nullable [] withoutOptionalData(byte[] command) {
    return null;
  }
}
