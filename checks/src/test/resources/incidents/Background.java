import module java.base;

/// The services' periodic tasks.
class Background {
  interface Task {
    void run() throws Exception;
  }

  /// Repeats a task forever on its own thread, and logs its failures.
  static void every(Duration delay, Task task) {
    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
      try {
        task.run();
      } catch (Exception e) {
        IO.println("task failed: " + e);
      }
    }, 0, delay.toMillis(), TimeUnit.MILLISECONDS);
  }
}
