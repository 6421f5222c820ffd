package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.persistence.SimDisk;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The files of one run: one tree, in which each machine's disk is mounted at its data directory.
/// Confined to the run's carrier.
public final class SimFileSystem extends FileSystem {
  private final Mounts mounts;
  private final SimFiles provider;

  /// @param root holds the files of no machine
  /// @param caller gives, for the calling thread's process, whether it still runs
  public SimFileSystem(SimDisk root, Supplier<BooleanSupplier> caller) {
    this.mounts = new Mounts(new DirectFiles(root));
    this.provider = new SimFiles(mounts, caller);
  }

  /// The path of this file system with the same name, absolute.
  public Path own(Path named) {
    return getPath(named.toString()).toAbsolutePath().normalize();
  }

  /// From now on the directory is on that disk, with the files that it has.
  public void mount(Path directory, SimDisk disk) {
    mounts.add(SimPath.of(directory).key(), new DirectFiles(disk));
  }

  @Override
  public Path getPath(String first, String... more) {
    return new SimPath(this, Path.of(first, more));
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    PathMatcher real = FileSystems.getDefault().getPathMatcher(pattern);
    return path -> real.matches(SimPath.of(path).text());
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {}

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Collections.singleton("basic");
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw SimFiles.lacks("owners");
  }

  @Override
  public WatchService newWatchService() {
    throw SimFiles.lacks("watches");
  }
}
