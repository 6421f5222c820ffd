package dev.dcore.node.internal.security;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of a node's certificate, for monitoring.
///
/// @param remaining the time until the certificate expires; negative once it has expired
/// @param authorityRemaining the time until the earliest expiry among the CA certificates in the
///   chain
/// @param missingHosts how many of the node's names and addresses the certificate does not cover
/// @param issuers the number of live members with the CA key; null before the node has joined, and
///   when the user's own tools issue the certificates
/// @param authorityStale whether the node's `--authority-dir` does not contain the cluster's
///   current CA
public record CertificateStatus(
    Duration remaining,
    Duration lifetime,
    Duration authorityRemaining,
    int missingHosts,
    @Nullable Integer issuers,
    boolean authorityStale) {}
