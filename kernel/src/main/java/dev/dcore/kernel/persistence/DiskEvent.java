package dev.dcore.kernel.persistence;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// Reports that a [Disk] operation has completed. Each operation produces exactly one event.
@Internal
public sealed interface DiskEvent {
  /// Returns the operation's ticket, a request id that the caller chose.
  long ticket();

  /// Returns a copy with another ticket.
  default DiskEvent withTicket(long newTicket) {
    return switch (this) {
      case Read(long _, byte[] bytes) -> new Read(newTicket, bytes);
      case Filled(long _, int bytes) -> new Filled(newTicket, bytes);
      case Listed(long _, var files) -> new Listed(newTicket, files);
      case Done _ -> new Done(newTicket);
      case Failed(long _, String reason, boolean full) -> new Failed(newTicket, reason, full);
    };
  }

  /// The result of reading a whole file.
  ///
  /// @param bytes the file's content; empty when there is no such file
  record Read(long ticket, byte[] bytes) implements DiskEvent {}

  /// The result of reading into the caller's buffer.
  ///
  /// @param bytes the number of bytes read; fewer than requested at the end of the file
  record Filled(long ticket, int bytes) implements DiskEvent {}

  /// The result of listing a directory.
  ///
  /// @param files the directory's files, sorted by name
  record Listed(long ticket, List<DiskFile> files) implements DiskEvent {
    public Listed {
      files = List.copyOf(files);
    }
  }

  /// An operation without a result has succeeded.
  record Done(long ticket) implements DiskEvent {}

  /// The operation has failed.
  ///
  /// @param reason the file's name and the operating system's error message
  /// @param full whether the operation failed only because the disk is full
  record Failed(long ticket, String reason, boolean full) implements DiskEvent {
    public Failed(long ticket, String reason) {
      this(ticket, reason, false);
    }
  }
}
