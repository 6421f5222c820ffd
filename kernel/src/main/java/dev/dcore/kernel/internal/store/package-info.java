/// Replicated state machines, which execute the commands in the Raft log.
///
/// Start with `StateMachine`, which users implement, and [ReplicatedState], which applies log
/// entries to it. The key layout and the compaction of history are in `mvcc`.
///
/// ## Applying the log
///
/// | idea | classes |
/// |---|---|
/// | a log entry | [ReplicatedEntry], [Operation], `Applied` |
/// | the state machine and its view of the state | `StateMachine`, `StateReader`, `StateHistory`, `StateWriter`, [UserMachine] |
/// | local work that is not replicated | `Companion`, [WakingCompanion] |
/// | several state machines in one log | [NamedMachines], [NamedCompanions], [NamedRules], [StoreTransaction] |
///
/// ## Clients
///
/// Section numbers refer to Ongaro's dissertation, "Consensus: Bridging Theory and Practice".
///
/// | section | classes |
/// |---|---|
/// | 6.3, linearizable semantics through sessions | [Sessions], `SessionId`, [SessionLimits]; [SessionDisuse] for their expiry |
/// | 6.4, read-only queries | `ReadLevel`, `ClientCall.Query` |
///
/// ## The key-value store
///
/// It follows etcd's MVCC store, except that a revision is a log position.
///
/// | idea | classes |
/// |---|---|
/// | commands and queries | [KvMachine], [KvState]; `KvMutation`, `KvQuery` and `KvAnswer`, encoded by [KvMessages] |
/// | commands that are encoded as transactions | [TxnCommand], [KvSwap], [LargePut] |
/// | the rules of each command version | [StoreVersion] |
/// | leases, as in etcd's lessor | `Lease`, [LeaseDeadlines], [KvCompanion] |
/// | listings and times to live in a transaction | [ListedRange], [KeyExpiry] |
/// | etcd's own requests | [EtcdCommands], [EtcdQueries], [EtcdReads] |
/// | limits | `StoreLimits`, [HistoryLimits], [KvResultSize]; [QuotaMachine] and [QuotaLedger] for quotas |
///
/// Invariant: this package never lets a clock or local data affect the replicated state. The result
/// of an entry depends only on the entry and the preceding state.
@NullMarked
package dev.dcore.kernel.internal.store;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// A transaction's time to live is a deadline in the state, not a lease. A lease for each key would
// cost a third record, a timer on the leader and a log entry at its expiry, and a lock's lease
// would queue behind millions of them. A lease shared by many keys could be revoked by one owner.
