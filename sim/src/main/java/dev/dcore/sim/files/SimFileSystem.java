package dev.dcore.sim.files;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.persistence.SimDisk;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The files of `main` and of a `LocalCluster`: one tree, in which each machine's disk is mounted
/// at its data directory. Confined to the run's carrier.
public final class SimFileSystem extends FileSystem {
  private final Mounts mounts;
  private final SimFiles provider;

  /// @param root holds the files of no machine
  /// @param caller gives the calling thread's process; null outside a run
  public SimFileSystem(SimDisk root, Choices choices, Supplier<@Nullable DiskUser> caller) {
    this.mounts = new Mounts(new DirectFiles(root));
    this.provider = new SimFiles(mounts, choices, caller);
  }

  /// The path of this file system with the same name, absolute.
  public Path own(Path named) {
    return getPath(named.toString()).toAbsolutePath().normalize();
  }

  /// From now on the directory is on that disk, with the files that it has.
  public void mount(Path directory, SimDisk disk) {
    mounts.add(mounts.key(directory.toString()), new DirectFiles(disk));
  }

  /// From now on `java.io` and `Path.of` find this file, and all below it, by its name.
  void simulate(Path file) {
    mounts.simulate(mounts.key(file.toString()));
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
  public SimFiles provider() {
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
    return new SimWatchService(provider.calls.caller());
  }
}
