/// The audit log, which records who changed what, and who was denied access. Each API describes a
/// finished call as an [AuditEntry], and hands it to the [AuditLog]. [AuditFeature] searches the
/// logs of all members.
///
/// Invariant: this package never logs stored values or secrets, and never blocks an audited call on
/// disk I/O.
@NullMarked
package dev.dcore.node.internal.audit;

import org.jspecify.annotations.NullMarked;
