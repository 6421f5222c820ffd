/// Access control: permissions, etcd accounts, and their replicated state. Start with [Rights],
/// which authorizes every call, and [AccessMachine], which makes revocation linearizable.
///
/// Invariant: this package never allows an action unless a right grants it.
@NullMarked
package dev.dcore.kernel.internal.store.access;

import org.jspecify.annotations.NullMarked;
