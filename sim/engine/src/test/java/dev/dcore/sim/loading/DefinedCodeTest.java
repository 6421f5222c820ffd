package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.dcore.sim.runtime.Preemption;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class DefinedCodeTest {
  private static byte[] file(int flags) {
    return ClassFile.of().build(ClassDesc.of("Defined"), type -> type.withFlags(flags));
  }

  @Test
  void aFileIsRewrittenOnceForItsContentAndItsPoints() {
    byte[] buffer = file(0);
    Resettable.Code first = DefinedCode.of(buffer, Preemption.FIELDS, false);
    Arrays.fill(buffer, (byte) 0);
    assertSame(first, DefinedCode.of(file(0), Preemption.FIELDS, false));
    assertNotSame(first, DefinedCode.of(file(ClassFile.ACC_FINAL), Preemption.FIELDS, false));
    assertNotSame(first, DefinedCode.of(file(0), Preemption.NONE, false));
    assertNotSame(first, DefinedCode.of(file(0), Preemption.FIELDS, true));
  }
}
