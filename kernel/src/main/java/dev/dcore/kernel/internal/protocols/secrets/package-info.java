/// The confidential state that all members of a secured cluster share: datagram keys, certificate
/// revocations, and access to the admin API. Start with
/// [dev.dcore.kernel.internal.protocols.secrets.Secrets], which
/// [dev.dcore.kernel.internal.protocols.secrets.SecretSharing] replicates.
///
/// Invariant: this package sends secrets only over encrypted stream connections.
@NullMarked
package dev.dcore.kernel.internal.protocols.secrets;

import org.jspecify.annotations.NullMarked;

// Design decisions of security
//
// Streams use mutual TLS, and datagrams use keys that all members share: see the threat model. A
// sender's counter starts at a random number, so copies of a directory reuse no nonce. See
// docs/operation/security.md#threat-model.
//
// Rejected alternatives:
//
// - One shared key for everything. A compromised machine could impersonate any other.
// - Signed datagrams. Probes would be slower and larger, and still readable.
// - DTLS. It needs a handshake for each pair, and SWIM contacts a different member each period.
// - Keys in the replicated store. A cluster need not have a store, and a member needs the keys to
//   reach it.
// - The first seed creates the CA. After a lost disk it would create a second CA.
// - Members send each other the CA key. A revoked member could issue itself a new certificate.
// - Agents always follow their authority directory. An early swap would cut an agent off, and a
//   late one would bring back a stolen key.
// - Revoking only serial numbers. Certificates renew automatically, and disks get replaced.
// - Tombstones of secrets expire. A long-absent member could revive a revoked token.
// - Idle topics, subscribers and deleted settings expire. Programs rely on their numbering, offsets
//   and rollback. One command deletes many.
// - Former holders are forgotten after a while. Certificates are issued offline and renewed, so one
//   could regain its default rights. A Bloom filter has a fixed size, and errs only by refusing.
//   See docs/reference/rights.md#former-holders.
// - Grants in the Raft store. Clusters without one need them too, and a restore would undo
//   revocations. The store keeps only each grant's version.
// - Agents hold a lease on their copy of the rights. A suspended machine's clock stops. A call
//   carries the version of its grant instead, as etcd's carry the auth revision.
// - A stored owner for each lease. Each put would read it first. The owner is in the lease's ID.
// - A new grant ends all leases of its holder. Rotating a token would cost a program its locks. A
//   renewal checks the lease's keys instead.
