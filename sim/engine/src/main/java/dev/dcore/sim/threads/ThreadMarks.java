package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;
import org.jspecify.annotations.Nullable;

/// Lets each thread mark itself, any number of times. Unlike a `ThreadLocal`, it calls no method of
/// the JDK that an agent could have rewritten. It never blocks. Thread-safe.
@SuppressWarnings("ReferenceEquality")
final class ThreadMarks {
  private static final int LISTS = 256;
  private static final Memory MEMORY = Memory.raw();
  private static final long ID = MEMORY.objectFieldOffset(Thread.class, "tid");
  private static final long BASE = MEMORY.arrayBaseOffset(Mark[].class);
  private static final long SCALE = MEMORY.arrayIndexScale(Mark[].class);

  /// It is no record, because the constructor of `Record` can be rewritten, and so can `Object`'s.
  private static final class Mark {
    @Nullable Thread thread;
    @Nullable Mark next;

    static Mark of(@Nullable Thread thread, @Nullable Mark next) {
      Mark mark = (Mark) MEMORY.allocateInstance(Mark.class);
      mark.thread = thread;
      mark.next = next;
      return mark;
    }
  }

  /// Immutable lists, chosen by the thread's ID.
  private final @Nullable Mark[] lists = new Mark[LISTS];

  boolean isMarked() {
    Thread thread = Thread.currentThread();
    Mark mark = lists[indexOf(thread)];
    while (mark != null && mark.thread != thread) {
      mark = mark.next;
    }
    return mark != null;
  }

  /// Adds or removes one mark of the calling thread.
  void change(boolean adds) {
    Thread thread = Thread.currentThread();
    int index = indexOf(thread);
    Mark old;
    do {
      old = lists[index];
    } while (!MEMORY.compareAndSetReference(
        lists, BASE + index * SCALE, old, adds ? Mark.of(thread, old) : without(thread, old)));
  }

  private static @Nullable Mark without(Thread thread, @Nullable Mark list) {
    if (list == null) {
      return null;
    }
    return list.thread == thread ? list.next : Mark.of(list.thread, without(thread, list.next));
  }

  private static int indexOf(Thread thread) {
    return (int) (MEMORY.getLong(thread, ID) % LISTS);
  }
}
