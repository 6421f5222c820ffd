/// Connects to a key-value store by its name ([KvConnector]), or keeps one in memory
/// ([MemoryStore]).
///
/// Invariant: this package never depends on the client library of a store.
@NullMarked
package dev.dcore.io.internal.coordinators;

import org.jspecify.annotations.NullMarked;
