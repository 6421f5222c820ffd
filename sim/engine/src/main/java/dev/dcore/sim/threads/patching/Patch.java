package dev.dcore.sim.threads.patching;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a *hook*: a static method that runs at the start of the named JDK methods.
///
/// A hook's first parameter is the real thread on which the caller is running. If that parameter
/// has the type `Carrier`, the hook is called only inside a simulation. If it has the type
/// `Thread`, the hook is always called. The remaining parameters are the patched method's receiver
/// and as many of its leading arguments as the hook needs.
///
/// If the hook returns a non-null value, the patched method returns that value immediately.
/// Otherwise the method runs as usual.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Patch {
  /// Returned by a hook to make the patched method return null, or to end a void method.
  public Object DONE = new Object();

  /// Separates alternative methods in [#value].
  public String OR = " or ";

  /// The methods to patch, each as a class, a name and a parameter descriptor:
  /// `java/lang/Thread.join(J)`.
  ///
  /// Where builds of the JDK differ, join the alternatives with [#OR]. Only the first one that
  /// exists is patched. If none exists, the simulator refuses the method's [Facility], or does not
  /// start.
  ///
  /// Each method must exist on every operating system, with these exceptions: `sun/nio/fs/Unix…` is
  /// skipped on Windows, `sun/nio/fs/Windows…` is skipped on Unix, and `sun/misc/…` is skipped if
  /// its module is absent.
  String[] value();

  /// Whether the hook also runs before the method returns. Such a hook must be void, and take only
  /// the thread.
  boolean alsoAtEnd() default false;

  /// The classes whose calls to the method should be patched. If any are listed, the method's own
  /// body is left unchanged. This is the only way to patch a native or abstract method.
  String[] callsIn() default {};
}
