/// The scenario `raft`: a replicated store under faults. Start with [RaftScenario].
///
/// | in Ongaro's thesis | checked by |
/// |---|---|
/// | the safety properties (figure 3.2) | [RaftChecker] |
/// | the election restriction (3.6.1) and joint consensus (4.3) | [QuorumChecker] |
/// | persistent term and vote (3.8) | [HardStateChecker] |
/// | client sessions and linearizability (6.3) | [RaftWorkload] |
/// | read index (6.4) | [ReadChecker] |
///
/// The four `Nemesis` classes inject faults at critical moments, and [RaftOperations] changes
/// leaders and voters.
///
/// Invariant: this package never uses a back door into a node. It sends only requests that an
/// application or an operator could send.
@NullMarked
package dev.dcore.sim.consensus;

import org.jspecify.annotations.NullMarked;
