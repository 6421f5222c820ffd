package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.MethodTypeDesc;

/// The simulator methods (*hooks*) that a program's rewritten bytecode calls when it uses a monitor
/// or is about to wait.
public enum WaitHook {
  /// Takes an object that the code is about to lock, and returns the object to lock instead. This
  /// keeps simulated processes from sharing a monitor. See `ProcessMonitors`.
  MONITOR("monitorOf", MethodTypeDesc.of(CD_Object, CD_Object, CD_Class)),

  /// Takes an object, and returns the substitute monitor that the thread already holds for it.
  HELD_MONITOR("heldMonitorOf", MethodTypeDesc.of(CD_Object, CD_Object)),

  /// Lets the simulator schedule a spurious wake-up for the following wait. See `WakeUpHooks`.
  BEFORE_WAIT("beforeWait", MethodTypeDesc.of(CD_void, CD_int));

  private final String method;

  @SuppressWarnings("ImmutableEnumChecker") // A descriptor is immutable.
  private final MethodTypeDesc type;

  WaitHook(String method, MethodTypeDesc type) {
    this.method = method;
    this.type = type;
  }

  /// Emits a call to this hook. The arguments must already be on the operand stack.
  public void call(CodeBuilder code) {
    code.invokestatic(Bridge.TYPE, method, type);
  }
}
