/// Everything that goes into a node and comes out of it: configuration, inputs, commands, what it
/// delivers, and the ports by which it reaches the world. Start with [RuntimeInput] and [Delivery].
///
/// A call to a port never blocks and never calls back: its result arrives later as an input. The
/// first four have contract suites in the kernel's test jar. In a node that was started with chaos,
/// `FaultyTransport` and `FaultyDisk` wrap the real ones.
///
/// ```text
/// port          for                    real                                simulated
/// Transport     datagrams and streams  NettyTransport, InProcessTransport  SimNetwork
/// Disk          files and syncs        FileDisk                            SimDisk
/// OrderedBytes  the replica's state    MemoryBytes, KeptState              MemoryBytes, SimState
/// Alarm         timers                 LoopAlarm                           SimAlarm
/// Crypto        sealed datagrams       AesGcm                              KeyedHash
/// Entropy       secret random bits     SystemEntropy                       drawn from the seed
/// Outlet        events and answers     ResponseRouter                      checkers
/// Tracer        events of each step    log files                           hashes, golden files
/// ```
///
/// Invariant: this package decides nothing.
@NullMarked
package dev.dcore.kernel.runtime;

import org.jspecify.annotations.NullMarked;
