/// What a node keeps about its identity ([SavedIdentity]) and its keys ([Keyring]), and the ports
/// [Crypto] and [Entropy].
///
/// Invariant: this package never uses a disk or a network. Other packages store and send its types.
@NullMarked
package dev.dcore.kernel.internal.identity;

import org.jspecify.annotations.NullMarked;
