package dev.dcore.checks.agents;

import dev.dcore.io.internal.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A mutant of [FileDisk] that silently drops writes, starting a few seconds after startup. Merely
/// skipping syncs would leave torn logs, and the agents would refuse to serve instead.
public final class LyingDisk {
  static final Duration HONEST = Duration.ofSeconds(4);

  private static final long START_NANOS = System.nanoTime();

  private LyingDisk() {}

  /// The mutant calls this in place of [FileChannel#write(ByteBuffer, long)].
  public static int write(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
    if (System.nanoTime() - START_NANOS < HONEST.toNanos()) {
      return channel.write(bytes, offset);
    }
    int count = bytes.remaining();
    bytes.position(bytes.limit());
    return count;
  }

  /// Writes the mutant to a directory, which must precede the agent's jars on the class path.
  static void writeTo(Path classes) throws IOException {
    CodeTransform redirect =
        (code, element) -> {
          if (element instanceof InvokeInstruction call
              && call.name().equalsString("write")
              && call.owner().name().equalsString("java/nio/channels/FileChannel")) {
            code.invokestatic(
                ClassDesc.of(LyingDisk.class.getName()),
                "write",
                call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
          } else {
            code.with(element);
          }
        };
    copy(FileDisk.class, ClassTransform.transformingMethodBodies(redirect), classes);
    copy(LyingDisk.class, ClassTransform.ACCEPT_ALL, classes);
  }

  private static void copy(Class<?> type, ClassTransform change, Path classes) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    Files.createDirectories(classes.resolve(name).getParent());
    try (InputStream in = type.getResourceAsStream("/" + name)) {
      ClassFile files = ClassFile.of();
      Files.write(
          classes.resolve(name), files.transformClass(files.parse(in.readAllBytes()), change));
    }
  }
}
