package dev.dcore.sim.threads.races;

import org.jspecify.annotations.Nullable;

/// The recent accesses to a field, an element, or the structure of a JDK object: the last write,
/// and two reads since. As in ThreadSanitizer, further concurrent reads replace one of those.
final class Variable {
  /// The field's name, or the element's index or key.
  final Object key;

  /// Another field of the same object.
  final @Nullable Variable next;

  private @Nullable Access write;
  private @Nullable Access read;
  private @Nullable Access otherRead;

  /// Kept apart, so that a read that is validated later does not replace another.
  private @Nullable Access optimisticRead;

  Variable(Object key, @Nullable Variable next) {
    this.key = key;
    this.next = next;
  }

  /// Records a read, and returns the write that races with it, if any.
  @Nullable Access read(ThreadClock thread, Access access) {
    if (access.optimistic() != null) {
      optimisticRead = access;
    } else if (thread.follows(read)) {
      read = access;
    } else {
      otherRead = access;
    }
    return thread.follows(write) ? null : write;
  }

  /// Records a write, and returns an access that races with it, if any.
  @Nullable Access write(ThreadClock thread, Access access) {
    Access rival = thread.follows(optimisticRead) ? null : optimisticRead;
    rival = thread.follows(otherRead) ? rival : otherRead;
    rival = thread.follows(read) ? rival : read;
    rival = thread.follows(write) ? rival : write;
    write = access;
    read = null;
    otherRead = null;
    optimisticRead = null;
    return rival;
  }
}
