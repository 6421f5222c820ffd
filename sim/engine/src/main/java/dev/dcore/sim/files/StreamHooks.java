package dev.dcore.sim.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.Descriptors;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.jvm.Jvm;
import dev.dcore.sim.threads.patching.Patch;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hooks that redirect the native methods of `FileInputStream`, `FileOutputStream` and
/// `RandomAccessFile` to simulated files. See [Patch].
///
/// A hook returns null to let the JDK's original method run. Any other value replaces the method's
/// result, and `Patch.DONE` does so for a void method. The `carrier` is the real thread that runs
/// the simulation, and its *home* is the simulated process that is making the call.
///
/// `RandomAccessFile.getFilePointer` is public and native, so it cannot be patched. To make it
/// work, each simulated `RandomAccessFile` also opens an arbitrary real file, and keeps the real
/// file pointer equal to the simulated position.
// Some parameters are unused. Generated code passes arguments by position, so a hook must declare
// every parameter up to the last one that it needs.
@SuppressWarnings({"UnusedVariable", "ReferenceEquality"})
public final class StreamHooks {
  private static final String INPUT = "java/io/FileInputStream";
  private static final String OUTPUT = "java/io/FileOutputStream";
  private static final String RANDOM = "java/io/RandomAccessFile";
  private static final String DESCRIPTOR = "java/io/FileDescriptor";

  /// The modes of `RandomAccessFile`.
  private static final int READ_ONLY = 1;

  private static final int SYNCED = 4 | 8;

  private static final String ANY_REAL_FILE = System.getProperty("java.home") + "/lib/modules";
  private static final Method OPEN = Privates.method("java.io.RandomAccessFile", "open0", 2);
  private static final Method SEEK = Privates.method("java.io.RandomAccessFile", "seek0", 1);
  private static final Field INPUT_FD = Privates.field("java.io.FileInputStream", "fd");
  private static final Field OUTPUT_FD = Privates.field("java.io.FileOutputStream", "fd");
  private static final Field RANDOM_FD = Privates.field("java.io.RandomAccessFile", "fd");

  private StreamHooks() {}

  private static FileDescriptor descriptor(Object stream) {
    if (stream instanceof FileDescriptor fd) {
      return fd;
    }
    Field field =
        stream instanceof FileInputStream
            ? INPUT_FD
            : stream instanceof FileOutputStream ? OUTPUT_FD : RANDOM_FD;
    return (FileDescriptor) Objects.requireNonNull(Privates.get(field, stream));
  }

  private static @Nullable SimChannel channelOf(Carrier carrier, Object stream) {
    return carrier.where().isInProcess()
        ? ((DiskUser) carrier.home()).files().streams.get(descriptor(stream))
        : null;
  }

  private static @Nullable OpenFile find(Carrier carrier, Object stream) {
    SimChannel channel = channelOf(carrier, stream);
    return channel == null ? null : channel.file;
  }

  /// Returns the operating system's error text for a failure.
  static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "No such file or directory";
    }
    return String.valueOf(
        failure instanceof FileSystemException e ? e.getReason() : failure.getMessage());
  }

  // --------------------------------------------------------------------------- opening and closing

  private static @Nullable Object open(
      Carrier carrier, Object stream, String name, List<OpenOption> options)
      throws FileNotFoundException {
    SimFiles files = FileHooks.filesOf(carrier, name, options.contains(CREATE));
    if (files == null) {
      return null;
    }
    try {
      OpenFile file = files.open(Path.of(name), options);
      try {
        long _ = file.size(); // Throws for a directory.
      } catch (IOException e) {
        file.close();
        throw e;
      }
      SimChannel opened = new SimChannel(file, true);
      opened.stream = (Closeable) stream;
      files.streams.put(descriptor(stream), opened);
    } catch (IOException e) {
      throw new FileNotFoundException(name + " (" + reason(e) + ")");
    }
    if (stream instanceof RandomAccessFile) {
      var _ = Privates.call(OPEN, stream, ANY_REAL_FILE, READ_ONLY);
      SimChannel channel = Objects.requireNonNull(channelOf(carrier, stream));
      channel.file.onMoved(position -> Privates.call(SEEK, stream, position));
    } else {
      int _ = Descriptors.simulate(descriptor(stream));
    }
    return Patch.DONE;
  }

  @Patch(INPUT + ".open(Ljava/lang/String;)")
  public static @Nullable Object openInput(Carrier carrier, Object stream, String name)
      throws FileNotFoundException {
    return open(carrier, stream, name, List.of(READ));
  }

  @Patch(OUTPUT + ".open(Ljava/lang/String;Z)")
  public static @Nullable Object openOutput(
      Carrier carrier, Object stream, String name, boolean appends) throws FileNotFoundException {
    return open(
        carrier, stream, name, List.of(CREATE, WRITE, appends ? APPEND : TRUNCATE_EXISTING));
  }

  @Patch(RANDOM + ".open(Ljava/lang/String;I)")
  public static @Nullable Object openRandom(Carrier carrier, Object stream, String name, int mode)
      throws FileNotFoundException {
    // The second READ is only a filler, for when SYNC is not requested.
    List<OpenOption> writing = List.of(READ, WRITE, CREATE, (mode & SYNCED) == 0 ? READ : SYNC);
    return open(carrier, stream, name, mode == READ_ONLY ? List.of(READ) : writing);
  }

  @Patch({INPUT + ".getChannel()", OUTPUT + ".getChannel()", RANDOM + ".getChannel()"})
  public static @Nullable FileChannel channel(Carrier carrier, Object stream) {
    return channelOf(carrier, stream);
  }

  /// Closes a simulated file. Closing a standard stream does nothing, because the test still needs
  /// the real stream.
  @Patch(value = DESCRIPTOR + ".close0()", callsIn = DESCRIPTOR)
  public static @Nullable Object closeStream(Carrier carrier, FileDescriptor fd)
      throws IOException {
    if (isStandard(carrier, fd)) {
      return Patch.DONE;
    }
    SimChannel channel = channelOf(carrier, fd);
    if (channel == null) {
      return null;
    }
    ((DiskUser) carrier.home()).files().streams.remove(fd);
    channel.stream = null;
    channel.close();
    if (!Descriptors.isSimulated(Descriptors.number(fd))) {
      return null;
    }
    Descriptors.invalidate(fd);
    return Patch.DONE;
  }

  private static boolean isStandard(Carrier carrier, FileDescriptor fd) {
    return (fd == FileDescriptor.in || fd == FileDescriptor.out || fd == FileDescriptor.err)
        && Jvm.current(carrier) != null;
  }

  // --------------------------------------------------------------------------------------- reading

  @Patch(
      value = {INPUT + ".read0()", RANDOM + ".read0()"},
      callsIn = {INPUT, RANDOM})
  public static @Nullable Integer readByte(Carrier carrier, Object stream) throws IOException {
    byte[] buffer = new byte[1];
    Integer count = readBytes(carrier, stream, buffer, 0, 1);
    return count == null || count < 0 ? count : Integer.valueOf(Byte.toUnsignedInt(buffer[0]));
  }

  /// Reads from a simulated file. Standard input always reports the end of the stream.
  @Patch(
      value = {INPUT + ".readBytes([BII)", RANDOM + ".readBytes0([BII)"},
      callsIn = {INPUT, RANDOM})
  public static @Nullable Integer readBytes(
      Carrier carrier, Object stream, byte[] into, int offset, int length) throws IOException {
    OpenFile file = find(carrier, stream);
    if (file == null) {
      return isStandard(carrier, descriptor(stream)) ? Integer.valueOf(-1) : null;
    }
    Objects.checkFromIndexSize(offset, length, into.length);
    byte[] bytes = file.read(length);
    System.arraycopy(bytes, 0, into, offset, bytes.length);
    return bytes.length == 0 && length > 0 ? -1 : bytes.length;
  }

  @Patch(value = INPUT + ".available0()", callsIn = INPUT)
  public static @Nullable Integer availableBytes(Carrier carrier, Object stream)
      throws IOException {
    OpenFile file = find(carrier, stream);
    return file != null ? Math.clamp(file.size() - file.position(), 0, Integer.MAX_VALUE) : null;
  }

  @Patch(value = INPUT + ".isRegularFile0(Ljava/io/FileDescriptor;)", callsIn = INPUT)
  public static @Nullable Boolean isRegularFile(Carrier carrier, Object stream) {
    OpenFile file = find(carrier, stream);
    return file != null ? file.metadata.device == null : null;
  }

  // ----------------------------------------------------------------------------- position and size

  @Patch(
      value = {INPUT + ".length0()", RANDOM + ".length0()"},
      callsIn = {INPUT, RANDOM})
  public static @Nullable Long size(Carrier carrier, Object stream) throws IOException {
    OpenFile file = find(carrier, stream);
    return file != null ? file.size() : null;
  }

  @Patch(value = INPUT + ".position0()", callsIn = INPUT)
  public static @Nullable Long position(Carrier carrier, Object stream) {
    OpenFile file = find(carrier, stream);
    return file != null ? file.position() : null;
  }

  @Patch(value = INPUT + ".skip0(J)", callsIn = INPUT)
  public static @Nullable Long skip(Carrier carrier, Object stream, long count) throws IOException {
    OpenFile file = find(carrier, stream);
    if (file == null) {
      return null;
    } else if (file.position() + count < 0) {
      throw new IOException("Invalid argument");
    }
    file.position(file.position() + count);
    return count;
  }

  @Patch(value = RANDOM + ".seek0(J)", callsIn = RANDOM)
  public static @Nullable Object seek(Carrier carrier, Object stream, long position) {
    OpenFile file = find(carrier, stream);
    if (file == null) {
      return null;
    }
    file.position(position);
    return Patch.DONE;
  }

  @Patch(value = RANDOM + ".setLength0(J)", callsIn = RANDOM)
  public static @Nullable Object resize(Carrier carrier, Object stream, long length)
      throws IOException {
    OpenFile file = find(carrier, stream);
    if (file == null) {
      return null;
    } else if (length < 0) {
      throw new IOException("Invalid argument");
    }
    file.resize(length);
    return Patch.DONE;
  }

  // --------------------------------------------------------------------------------------- writing

  @Patch(
      value = {OUTPUT + ".write(IZ)", RANDOM + ".write0(I)"},
      callsIn = {OUTPUT, RANDOM})
  public static @Nullable Object writeOne(Carrier carrier, Object stream, int value)
      throws IOException {
    return writeBytes(carrier, stream, new byte[] {(byte) value}, 0, 1);
  }

  @Patch(
      value = {OUTPUT + ".writeBytes([BIIZ)", RANDOM + ".writeBytes0([BII)"},
      callsIn = {OUTPUT, RANDOM})
  public static @Nullable Object writeBytes(
      Carrier carrier, Object stream, byte[] from, int offset, int length) throws IOException {
    FileDescriptor fd = descriptor(stream);
    OpenFile file = find(carrier, stream);
    if (file != null) {
      Objects.checkFromIndexSize(offset, length, from.length);
      // An offset of -1 writes at the file's current position.
      file.write(-1, Arrays.copyOfRange(from, offset, offset + length));
    } else if (!isStandard(carrier, fd)) {
      return null;
    } else if (!carrier.isOver()) {
      String text = new String(from, offset, length, StandardCharsets.UTF_8);
      carrier.home().print(text, fd == FileDescriptor.err);
    }
    return Patch.DONE;
  }

  /// Syncs a range of a mapped buffer or segment. The descriptor identifies the mapping.
  @Patch("java/nio/MappedMemoryUtils.force(Ljava/io/FileDescriptor;JZJJ)")
  public static @Nullable Object force(
      Carrier carrier, FileDescriptor map, long address, boolean isSync, long index, long length) {
    try {
      boolean live =
          carrier.where().isInProcess()
              && ((DiskUser) carrier.home()).files().maps.force(map, address + index, length);
      // Simulated buffers are flagged as non-volatile memory (`isSync`). The JDK must not flush
      // them, even after they are unmapped, because that crashes a JVM that runs without its
      // optimizing compiler.
      return live || isSync ? Patch.DONE : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Patch(value = DESCRIPTOR + ".sync0()", callsIn = DESCRIPTOR)
  public static @Nullable Object sync(Carrier carrier, FileDescriptor fd)
      throws SyncFailedException {
    OpenFile file = find(carrier, fd);
    if (file == null) {
      return null;
    }
    try {
      file.sync();
      return Patch.DONE;
    } catch (IOException _) {
      throw new SyncFailedException("sync failed");
    }
  }
}
