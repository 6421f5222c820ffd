package dev.dcore.node.internal.base.process;

/// The operating systems that differ in how they handle processes. Code takes one as an argument,
/// so that tests can cover every branch on any system.
public enum OperatingSystem {
  /// Linux, or any other Unix except macOS.
  LINUX,
  MACOS,

  /// Windows has no signals: a process can be killed, but not asked to exit.
  WINDOWS;

  /// The system that runs this JVM.
  public static OperatingSystem current() {
    return named(System.getProperty("os.name", ""));
  }

  static OperatingSystem named(String name) {
    return name.startsWith("Windows") ? WINDOWS : name.startsWith("Mac") ? MACOS : LINUX;
  }
}
