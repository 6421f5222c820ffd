/// What every HTTP port needs, whichever protocol it speaks: admitting and evicting connections,
/// pacing their TLS handshakes, timing them out, and accounting for their memory. The admin API and
/// etcd's port are both built on it. Start with [ConnectionTable].
///
/// Invariant: this package never reads or writes a request, and never lets silent clients lock
/// others out.
@NullMarked
package dev.dcore.io.internal.http;

import org.jspecify.annotations.NullMarked;
