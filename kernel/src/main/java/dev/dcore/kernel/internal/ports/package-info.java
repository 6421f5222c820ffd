/// The inputs and outputs of a node: its configuration, commands, answers and events. The package
/// also lists the node's *ports*, which are its interfaces to the outside world. Start with
/// [RuntimeInput] and [Delivery].
///
/// A call to a port never blocks and never calls back. Its result arrives later as an input. The
/// first four ports in the table have contract tests in the kernel's test jar. If fault injection
/// (chaos) is enabled, `FaultyTransport` and `FaultyDisk` wrap the real transport and disk.
///
/// ```text
/// port          purpose                real implementation                 in the simulator
/// Transport     datagrams and streams  NettyTransport, InProcessTransport  SimNetwork
/// Disk          files and syncs        FileDisk                            SimDisk
/// OrderedBytes  the replica's state    MemoryBytes, KeptState              MemoryBytes, SimState
/// Alarm         timers                 LoopAlarm                           SimAlarm
/// Crypto        datagram encryption    AesGcm                              KeyedHash
/// Entropy       secret random bits     SystemEntropy                       drawn from the seed
/// Outlet        events and answers     ResponseRouter                      checkers
/// Tracer        trace events           log files                           hashes, golden files
/// ```
///
/// Invariant: this package never makes a protocol decision. It only defines types and interfaces.
@NullMarked
package dev.dcore.kernel.internal.ports;

import org.jspecify.annotations.NullMarked;
