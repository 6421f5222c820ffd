/// Fallbacks that let clients and commands work with agents of earlier releases. Each fallback
/// tries the current API first. It wraps an existing interface or request, so within `node` only
/// the `assembly` package depends on this package. To drop support for a release, delete the
/// fallbacks that the table lists for it.
///
/// | agents up to | missing feature | fallback |
/// |---|---|---|
/// | 0.2 | pipelining of store calls on one connection | [LegacyCalls] for keys, [LegacyJobs] for queues |
/// | 0.2 | atomic increments | [LegacyCalls] reports them as unsupported, so the caller uses compare-and-set |
/// | 0.2 | returning a job without counting the attempt | [LegacyJobs#giveBack] |
/// | 0.2 | confirming the messages of a subscription | [LegacyRequests#subscribe] |
/// | 0.2 | the health check of etcd and ZooKeeper | [LegacyRequests#coordinatorProblem] |
/// | 0.2 | replicated data types | [LegacyRequests#explainCrdts] |
/// | 0.3 | complete backups | [LegacyRequests#backup] |
///
/// Three more differences of release 0.2 are handled in the connection layer, outside this package.
/// Its agents do not prove their identity (see `AgentProof`), do not send error codes (see
/// `Response`), and lack the pipelining route (`CallPipeline` reports this as `UNSUPPORTED`).
///
/// Invariant: this package never falls back unless the agent has refused the call.
@NullMarked
package dev.dcore.node.legacy;

import org.jspecify.annotations.NullMarked;
