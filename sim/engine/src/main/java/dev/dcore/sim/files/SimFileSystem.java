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

/// The simulated file system that a program's `main` shares with the nodes of a `LocalCluster`.
/// Each node's disk is mounted at its data directory. Confined to the real thread that runs the
/// simulation.
public final class SimFileSystem extends FileSystem {
  private final Mounts mounts;
  private final SimFiles provider;

  /// Creates a file system with only a root disk.
  ///
  /// @param root the disk for all files outside the nodes' data directories
  /// @param caller a supplier of the simulated process that the calling thread belongs to. It
  ///   returns null outside a simulation
  public SimFileSystem(SimDisk root, Choices choices, Supplier<@Nullable DiskUser> caller) {
    this.mounts = new Mounts(new DirectFiles(root));
    this.provider = new SimFiles(mounts, choices, caller);
  }

  /// Converts a path to an absolute path of this file system.
  public Path toSimulatedPath(Path source) {
    return getPath(source.toString()).toAbsolutePath().normalize();
  }

  /// Mounts a disk at the directory, and moves the directory's existing files onto it.
  public void mount(Path directory, SimDisk disk) {
    mounts.add(mounts.key(directory.toString()), new DirectFiles(disk));
  }

  /// Makes this file, and everything below it, reachable through `java.io` and `Path.of`.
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
    throw SimFiles.unsupported("owners");
  }

  @Override
  public WatchService newWatchService() {
    return new SimWatchService(provider.calls.caller());
  }
}
