package dev.dcore.sim.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static java.nio.file.StandardWatchEventKinds.OVERFLOW;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.channels.FileLock;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Cases for file access through `java.nio.file` and `java.io`.
final class FileContract extends Contract {
  private Path path(String name) {
    return directory.resolve(name);
  }

  private File file(String name) {
    return path(name).toFile();
  }

  private Path written(String name, String text) throws IOException {
    return Files.writeString(path(name), text);
  }

  private List<String> tree() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.map(Path::toString).sorted().toList();
    }
  }

  public void openingFailsForItsReasons() throws Exception {
    written("file", "text");
    see(() -> Files.readString(path("none")));
    see(() -> Files.readString(directory));
    see(() -> Files.writeString(directory, "text"));
    see(() -> written("none/below", "text"));
    see(() -> written("file/below", "text"));
    see(() -> Files.writeString(path("file"), "again", CREATE_NEW));
    see(() -> Files.writeString(path("none"), "more", APPEND));
    see(() -> FileChannel.open(path("file"), READ, APPEND));
    see(() -> new FileInputStream(file("none")));
    see(() -> new FileInputStream(directory.toFile()));
    see(() -> new FileOutputStream(file("none/below")));
    see(() -> new RandomAccessFile(file("none"), "r"));
    see(() -> file("none/below").createNewFile());
    see(this::tree);
  }

  public void directoriesAreMadeListedAndDeleted() throws Exception {
    see(() -> Files.createDirectory(path("a/b")));
    see(() -> Files.createDirectories(path("a/b/c")));
    see(() -> Files.createDirectory(path("a")));
    written("a/b/file", "text");
    see(() -> Files.createDirectories(path("a/b/file")));
    tries(
        () -> {
          try (var names = Files.list(path("a/b/file"))) {
            see(names::count);
          }
        });
    tries(() -> Files.delete(path("a/b")));
    tries(() -> Files.delete(path("none")));
    see(() -> List.of(file("a").mkdir(), file("d/e").mkdir(), file("d/e").mkdirs()));
    see(() -> List.of(file("d").delete(), file("d/e").delete(), file("d/e").delete()));
    see(() -> new Object[] {file("d").list(), file("none").list(), file("a/b/file").list()});
    see(() -> List.of(file("a").isDirectory(), file("a").isFile(), file("none").canRead()));
    see(() -> path("a/./b/../b").toRealPath().endsWith("a/b"));
    see(() -> path("none").toRealPath());
    see(this::tree);
  }

  public void namesMoveAndCopy() throws Exception {
    Files.createDirectories(path("full/inner"));
    Files.createDirectory(path("empty"));
    written("full/inner/file", "deep");
    written("one", "1");
    written("two", "2");
    see(() -> Files.move(path("one"), path("two")));
    see(() -> Files.move(path("none"), path("three")));
    see(() -> Files.move(path("one"), path("empty"), ATOMIC_MOVE));
    see(() -> Files.move(path("one"), path("full"), REPLACE_EXISTING));
    see(() -> Files.move(path("full"), path("full/inner/below")));
    see(() -> Files.copy(path("one"), path("two")));
    see(() -> Files.readString(Files.copy(path("one"), path("copy"))));
    see(() -> Files.readString(Files.move(path("one"), path("two"), ATOMIC_MOVE)));
    see(() -> Files.readString(Files.move(path("full"), path("moved")).resolve("inner/file")));
    see(() -> List.of(file("copy").renameTo(file("two")), file("two").renameTo(file("moved"))));
    see(() -> Files.copy(Path.of(System.getProperty("java.home"), "release"), path("real")));
    see(() -> Files.size(path("real")));
    see(this::tree);
  }

  public void aChannelHasAPositionAndAMode() throws Exception {
    try (FileChannel channel = FileChannel.open(path("file"), CREATE, READ, WRITE)) {
      channel.write(UTF_8.encode("hello"));
      channel.write(UTF_8.encode("!"), 8);
      see(() -> channel.position() + " " + channel.size());
      see(() -> Files.readAllBytes(path("file")));
      see(() -> channel.read(ByteBuffer.allocate(4), 20));
      see(() -> channel.read(ByteBuffer.allocate(0)));
      see(() -> channel.position(-1));
      see(() -> channel.truncate(50).size());
      see(() -> channel.truncate(2).position());
      channel.force(true);
      Files.delete(path("file"));
      see(() -> channel.write(UTF_8.encode("still")) + " " + channel.size());
    }
    try (FileChannel reading = FileChannel.open(written("other", "text"));
        FileChannel appending = FileChannel.open(path("other"), APPEND);
        FileChannel parent = FileChannel.open(directory)) {
      see(() -> reading.write(ByteBuffer.allocate(1)));
      see(() -> appending.read(ByteBuffer.allocate(1)));
      see(() -> appending.position(0).write(UTF_8.encode("s")) + " " + appending.position());
      see(() -> UTF_8.decode(reading.map(MapMode.READ_ONLY, 1, 4)));
      see(() -> reading.map(MapMode.READ_ONLY, 1, 9));
      tries(() -> parent.force(true));
    }
    FileChannel brief = FileChannel.open(path("brief"), CREATE, WRITE, DELETE_ON_CLOSE);
    brief.close();
    see(brief::size);
    see(this::tree);
  }

  public void anInterruptClosesAChannelButNoStream() throws Exception {
    try (FileChannel channel = FileChannel.open(path("file"), CREATE, WRITE);
        FileOutputStream stream = new FileOutputStream(file("stream"))) {
      Thread.currentThread().interrupt();
      tries(() -> stream.write(1));
      see(() -> Files.readString(written("other", "text")));
      see(() -> channel.write(ByteBuffer.allocate(1)));
      see(() -> channel.isOpen() + " " + Thread.interrupted());
    }
  }

  public void locksExclude() throws Exception {
    try (FileChannel one = FileChannel.open(path("lock"), CREATE, WRITE);
        FileChannel two = FileChannel.open(path("lock"), WRITE)) {
      FileLock lock = one.lock(0, 10, false);
      see(two::tryLock);
      see(() -> two.tryLock(10, 5, false).isValid());
      see(() -> two.tryLock(20, 5, true));
      lock.release();
      see(() -> lock.isValid() + " " + two.tryLock(0, 5, false).isValid());
    }
  }

  public void streamsShareTheirFileWithTheirChannel() throws Exception {
    FileOutputStream out = new FileOutputStream(file("file"));
    out.write("hello".getBytes(UTF_8));
    out.getChannel().write(UTF_8.encode(" world"));
    out.getFD().sync();
    see(() -> out.getFD().valid() + " " + out.getChannel().position());
    out.close();
    tries(() -> out.write(1));
    tries(() -> out.getFD().sync());
    see(() -> out.getChannel().size());
    try (FileOutputStream more = new FileOutputStream(file("file"), true);
        FileInputStream in = new FileInputStream(file("file"));
        FileOutputStream copy = new FileOutputStream(file("copy"))) {
      more.write('!');
      see(() -> in.read() + " " + in.skip(2) + " " + in.available());
      see(() -> new String(in.readNBytes(2), UTF_8));
      see(() -> in.read(new byte[1], 1, 1));
      see(() -> in.transferTo(copy) + Files.readString(path("copy")));
      see(() -> in.read() + " " + in.readAllBytes().length);
    }
  }

  public void aRandomAccessFileSeeks() throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(file("file"), "rwd")) {
      file.writeInt(7);
      file.writeBytes("line\n");
      see(() -> file.getFilePointer() + " " + file.length());
      file.seek(0);
      see(() -> file.readInt() + file.readLine() + file.read());
      file.setLength(20);
      see(() -> file.readLong() + " " + file.getFilePointer());
      see(file::readLong);
      file.setLength(3);
      see(file::getFilePointer);
      file.getChannel().position(1);
      see(() -> file.skipBytes(9) + " " + file.getFilePointer());
      tries(() -> file.seek(-1));
    }
    try (RandomAccessFile reading = new RandomAccessFile(file("file"), "r")) {
      tries(() -> reading.write(1));
    }
  }

  public void attributesAreKept() throws Exception {
    Path file = written("file", "text");
    Files.setLastModifiedTime(file, FileTime.fromMillis(5_000));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    see(() -> file.toFile().lastModified() + " " + file.toFile().length());
    see(() -> PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    see(() -> Files.getAttribute(file, "basic:size"));
    see(() -> Files.getLastModifiedTime(written("file", "new")).toMillis() > 5_000);
    see(() -> Files.getLastModifiedTime(path("none")));
    see(() -> Files.readSymbolicLink(file));
    see(() -> Files.getFileStore(file).getUsableSpace() > 0 && file.toFile().getUsableSpace() > 0);
    see(() -> File.createTempFile("some", null, directory.toFile()).isFile());
    see(() -> Files.isDirectory(Files.createTempDirectory(directory, "some")));
  }

  public void aZipFileIsAFileSystem() throws Exception {
    try (var zip = FileSystems.newFileSystem(path("new.zip"), Map.of("create", "true"))) {
      Files.writeString(zip.getPath("entry"), "text");
    }
    try (var zip = FileSystems.newFileSystem(path("new.zip"))) {
      see(() -> Files.readString(zip.getPath("entry")));
    }
  }

  public void aZipFileIsWrittenAndRead() throws Exception {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(path("a.zip")))) {
      zip.putNextEntry(new ZipEntry("entry"));
      zip.write("packed".getBytes(UTF_8));
    }
    try (ZipFile zip = new ZipFile(file("a.zip"))) {
      see(() -> new String(zip.getInputStream(zip.getEntry("entry")).readAllBytes(), UTF_8));
    }
    see(() -> path("a.zip").toUri().toURL().openStream().readNBytes(2));
  }

  private Path link(String name, String target) throws IOException {
    return Files.createSymbolicLink(path(name), Path.of(target));
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path(name)));
  }

  public void symbolicLinksAreFollowed() throws Exception {
    Files.createDirectories(path("a/b"));
    written("a/file", "text");
    link("deep", "a/b");
    link("a/b/up", "../file");
    link("broken", "none");
    link("loop", "loop");
    link("jdk", System.getProperty("java.home"));
    for (String name : List.of("deep", "deep/up", "deep/../file", "broken", "loop", "none/../a")) {
      see(() -> Files.readString(path(name)));
      see(() -> List.of(file(name).exists(), Files.exists(path(name), NOFOLLOW_LINKS)));
      see(() -> List.of(file(name).isDirectory(), Files.isSymbolicLink(path(name))));
      see(() -> Files.readSymbolicLink(path(name)));
      see(() -> directory.toRealPath().relativize(path(name).toRealPath()));
      see(() -> Files.isSameFile(path(name), path("a/file")));
    }
    see(() -> file("deep/new").getCanonicalPath().endsWith("a/b/new"));
    see(() -> file("broken").getCanonicalFile().getName());
    see(() -> Files.readString(path("jdk/release")));
    see(() -> Files.getAttribute(path("deep"), "size", NOFOLLOW_LINKS));
    see(() -> Files.newInputStream(path("deep/up"), NOFOLLOW_LINKS));
    see(() -> link("broken", "other"));
    see(() -> Files.createFile(path("broken")));
    see(() -> written("broken", "creates the target"));
    see(() -> Files.createDirectories(path("deep")));
    see(() -> Files.isSymbolicLink(Files.copy(path("deep/up"), path("content"))));
    see(() -> Files.isSymbolicLink(Files.copy(path("deep"), path("copy"), NOFOLLOW_LINKS)));
    see(() -> Files.readSymbolicLink(Files.move(path("loop"), path("copy"), ATOMIC_MOVE)));
    see(() -> file("deep").delete() && file("jdk").delete());
    see(this::tree);
  }

  public void hardLinksShareAFile() throws Exception {
    Path two = Files.createLink(path("two"), written("one", "old"));
    written("one", "new");
    see(() -> Files.isSameFile(two, path("one")) + " " + Files.getAttribute(two, "unix:nlink"));
    see(
        () ->
            Files.getAttribute(two, "unix:ino")
                .equals(Files.getAttribute(path("one"), "unix:ino")));
    see(() -> Files.createLink(two, path("one")));
    see(() -> Files.createLink(path("three"), path("none")));
    see(() -> Files.createLink(path("three"), directory));
    Files.move(path("one"), two);
    Files.delete(path("one"));
    see(() -> Files.readString(two) + Files.getAttribute(two, "unix:nlink"));
  }

  public void timesAndModesChangeAndAreCopied() throws Exception {
    FileTime old = FileTime.fromMillis(5_000);
    Path inner = Files.setLastModifiedTime(Files.createDirectory(path("a")), old);
    see(() -> Files.getLastModifiedTime(Files.move(inner, path("b"))));
    Path file = written("b/file", "text");
    see(() -> file("b").lastModified() > 5_000);
    Files.setLastModifiedTime(file, old);
    Files.setAttribute(file, "lastAccessTime", FileTime.fromMillis(7_000));
    see(() -> new TreeMap<>(Files.readAttributes(file, "lastAccessTime,lastModifiedTime")));
    Files.setAttribute(file, "unix:mode", 0600);
    see(
        () ->
            List.of(
                file.toFile().canExecute(),
                file.toFile().setExecutable(true),
                Files.isExecutable(file)));
    see(() -> file.toFile().setReadOnly() + mode("b/file"));
    see(
        () ->
            Files.getLastModifiedTime(Files.copy(file, path("all"), COPY_ATTRIBUTES))
                + mode("all"));
    see(
        () ->
            Files.getLastModifiedTime(Files.copy(file, path("plain"))).equals(old) + mode("plain"));
    see(() -> Files.copy(file, path("other"), ATOMIC_MOVE));
    see(() -> Files.move(file, path("other"), COPY_ATTRIBUTES));
    for (String names : List.of("*", "posix:*", "unix:*", "dos:*", "owner:*", "acl:*", "mode")) {
      see(() -> new TreeSet<>(Files.readAttributes(file, names).keySet()));
    }
    see(() -> Files.setAttribute(file, "size", 1L));
  }

  public void devicesKeepNothing() throws Exception {
    Path sink = Files.writeString(Path.of("/dev/null"), "text");
    see(() -> Files.readString(sink) + Files.size(sink) + sink.toFile().isFile());
    try (var one = new FileInputStream("/dev/urandom");
        var two = Files.newInputStream(Path.of("/dev/urandom"))) {
      see(() -> Arrays.equals(one.readNBytes(16), two.readNBytes(16)));
      see(() -> one.readNBytes(100_000).length + two.readNBytes(100_000).length);
    }
  }

  public void namesHaveLimitsUrisAndGlobs() throws Exception {
    see(() -> written("n".repeat(255), "text"));
    see(() -> written("n".repeat(256), "text"));
    see(() -> file("n".repeat(256)).mkdir());
    see(() -> List.of(directory.toUri(), written("a b.txt", "").toUri(), path("none").toUri()));
    see(() -> Files.size(path("a b.txt/below")));
    see(() -> Files.newInputStream(path("a b.txt"), WRITE));
    see(() -> Files.newOutputStream(path("a b.txt"), READ));
    try (var entries = Files.newDirectoryStream(directory, "*.txt")) {
      entries.forEach(each -> see(() -> each));
      see(entries::iterator);
    }
  }

  public void aListingBeginsAtItsFirstRead() throws Exception {
    Path early = written("early", "");
    try (var entries = Files.newDirectoryStream(directory)) {
      Files.move(early, path("late"));
      entries.forEach(each -> see(() -> each));
    }
  }

  public void aMapEndsWithItsArenaOrItsCleaner() throws Exception {
    try (FileChannel channel = FileChannel.open(written("file", "old"))) {
      MemorySegment segment;
      try (Arena arena = Arena.ofConfined()) {
        segment = channel.map(MapMode.READ_ONLY, 0, 3, arena);
        see(() -> segment.toArray(ValueLayout.JAVA_BYTE));
      }
      see(() -> segment.toArray(ValueLayout.JAVA_BYTE));
      var unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
      unsafe.setAccessible(true);
      unsafe
          .getType()
          .getMethod("invokeCleaner", ByteBuffer.class)
          .invoke(unsafe.get(null), channel.map(MapMode.READ_ONLY, 0, 3));
      see(() -> channel.map(MapMode.READ_WRITE, 0, 3));
    }
    see(() -> Files.readString(written("file", "new")));
  }

  private static String stored(ByteBuffer map) {
    return UTF_8.decode(map.duplicate().clear()).toString().replace('\0', '.');
  }

  public void mapsAndTheirFileShowTheSameBytes() throws Exception {
    MappedByteBuffer map;
    try (FileChannel channel = FileChannel.open(written("file", "abcdef"), READ, WRITE)) {
      MappedByteBuffer reading = channel.map(MapMode.READ_ONLY, 0, 6);
      map = channel.position(20).map(MapMode.READ_WRITE, 2, 8);
      see(() -> channel.size() + " " + channel.position());
      map.put(0, (byte) 'C');
      see(() -> stored(reading));
      channel.write(UTF_8.encode("D"), 3);
      see(() -> stored(map) + stored(reading));
      map.put(7, (byte) 'J');
      see(() -> Files.readAllBytes(Files.copy(path("file"), path("copy"))));
      MappedByteBuffer grown = channel.map(MapMode.READ_WRITE, 0, 10_000);
      grown.putLong(4_092, -1).put(4, (byte) 'E');
      see(() -> stored(map));
      channel.truncate(4_094).write(UTF_8.encode("z"), 9_999);
      see(() -> grown.getLong(4_092) + " " + grown.get(9_999));
      MappedByteBuffer own = channel.map(MapMode.PRIVATE, 1, 5);
      own.put(0, (byte) '!');
      see(() -> stored(own.force()) + stored(reading.force()));
      see(() -> reading.put((byte) 1));
      see(() -> channel.map(MapMode.READ_WRITE, 3, 0).force());
      see(() -> channel.map(MapMode.PRIVATE, 0, 0).force());
      see(() -> channel.map(MapMode.READ_WRITE, Long.MAX_VALUE, 1));
    }
    Files.move(path("file"), path("moved"));
    map.put(3, (byte) 'F');
    see(() -> stored(map.slice(2, 3).force().load()));
    see(() -> map.force(4, 5));
    see(() -> Arrays.copyOf(Files.readAllBytes(path("moved")), 12));
    Files.delete(path("moved"));
    see(() -> stored(map.force()));
  }

  public void aMappedSegmentLeavesItsStoresInTheFile() throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(file("file"), "rw")) {
      Arena closed;
      MemorySegment segment;
      try (Arena arena = Arena.ofShared()) {
        closed = arena;
        segment = file.getChannel().map(MapMode.READ_WRITE, 8, 16, arena);
        see(() -> segment.isMapped() + " " + segment.address() % 4_096);
        segment.set(ValueLayout.JAVA_LONG, 0, 7);
        tries(segment::unload);
        tries(segment.asSlice(4)::force);
        tries(((MappedByteBuffer) segment.asByteBuffer())::force);
        segment.set(ValueLayout.JAVA_LONG, 8, 9);
      }
      tries(segment::force);
      see(() -> file.getChannel().map(MapMode.READ_WRITE, 0, 99, closed));
    }
    see(() -> Files.readAllBytes(path("file")));
  }

  /// Returns the distinct events so far, because the number of repeats depends on timing.
  private Set<String> events(WatchService watcher) throws Exception {
    Files.delete(Files.createFile(path("end")));
    Set<String> events = new LinkedHashSet<>();
    while (!events.contains("ENTRY_DELETE end")) {
      WatchKey key = watcher.take();
      key.pollEvents().forEach(each -> events.add(each.kind() + " " + each.context()));
      key.reset();
    }
    return events;
  }

  public void aWatchReportsChanges() throws Exception {
    try (WatchService watcher = FileSystems.getDefault().newWatchService()) {
      WatchKey key = directory.register(watcher, ENTRY_CREATE, ENTRY_MODIFY, ENTRY_DELETE);
      see(() -> watcher.poll(1, TimeUnit.MILLISECONDS));
      try (var out = Files.newOutputStream(written("one", "1"), APPEND)) {
        Files.move(path("one"), path("two"));
        out.write(2);
      }
      Files.createDirectories(path("inner/unseen"));
      see(() -> events(watcher));
      Files.setAttribute(path("two"), "unix:mode", 0600);
      Files.move(written("inner/next", "3"), path("two"), ATOMIC_MOVE);
      see(() -> events(watcher));
      see(() -> key.equals(directory.register(watcher, ENTRY_DELETE)) + " " + key.watchable());
      see(() -> events(watcher));
    }
  }

  public void aWatchEndsWithItsDirectoryOrItsService() throws Exception {
    WatchService watcher = FileSystems.getDefault().newWatchService();
    see(() -> path("none").register(watcher, ENTRY_CREATE));
    see(() -> written("file", "").register(watcher, ENTRY_CREATE));
    see(() -> directory.register(watcher, OVERFLOW));
    WatchKey inner = Files.createDirectory(path("inner")).register(watcher, ENTRY_CREATE);
    Files.delete(path("inner"));
    see(() -> inner.equals(watcher.take()) + " " + inner.pollEvents() + inner.reset());
    WatchKey outer = directory.register(watcher, ENTRY_CREATE);
    Thread waiter = Thread.ofPlatform().start(() -> see(watcher::take));
    Thread.sleep(5);
    watcher.close();
    waiter.join();
    see(outer::isValid);
    see(watcher::poll);
    see(() -> directory.register(watcher, ENTRY_CREATE));
  }
}
