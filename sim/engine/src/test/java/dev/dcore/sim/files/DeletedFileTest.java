package dev.dcore.sim.files;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.time.EventQueue;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A process that keeps rotating its files must not fill the simulator's heap.
final class DeletedFileTest {
  @Test
  void metadataIsFreedOnceNoPowerLossCanUndoTheDeletion() throws IOException {
    EventQueue queue = new EventQueue();
    SimDisk disk = new SimDisk(queue, Choices.seeded(1, "disk"));
    SimFiles files = SimFiles.of(new Overlay(queue, disk, Choices.seeded(1, "names")), () -> null);
    Path file = Path.of("/segment");
    files.newOutputStream(file).close();
    var metadata =
        new WeakReference<>(files.readAttributes(file, BasicFileAttributes.class).fileKey());
    files.delete(file);
    System.gc();
    assertNotNull(metadata.get());

    queue.runFor(Duration.ofMinutes(1).toNanos());

    System.gc();
    assertNull(metadata.get());
    assertFalse(files.exists(file));
  }
}
