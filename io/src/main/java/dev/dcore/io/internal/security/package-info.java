/// Identity and cryptography: the cluster's certificate authority, credentials, join tokens, TLS
/// and datagram encryption. Start with [Credentials] and [Tls]. [SystemEntropy] is the source of
/// secure random numbers.
///
/// Invariant: this package never hands out random bits that can be reproduced.
@NullMarked
package dev.dcore.io.internal.security;

import org.jspecify.annotations.NullMarked;
