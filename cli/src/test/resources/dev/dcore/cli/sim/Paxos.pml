/* Paxos.java for the model checker Spin: three nodes, two proposers with TIMERS (0 or 1)
 * attempts each, and CRASHES crashes. A message may be delayed forever, which covers its loss.
 * Mistakes: IGNORES_ACCEPTED, REPLIES_BEFORE_SAVE. */
#define N 3
#define MAJORITY 2
#define PROPOSERS 2
#define link(from, to) links[(from) * N + (to)]

mtype = { PREPARE, PROMISE, ACCEPT, ACCEPTED };

/* A ballot is round * PROPOSERS + proposer, and a value is proposer + 1. Zero is none. */
typedef Acceptor { byte promised, ballot, value };
/* A proposer counts the promises and accepts that it still needs. */
typedef Proposer { byte highest, value, promises, accepts, chosen };

Acceptor memory[N], disk[N];
Proposer proposer[N];
chan links[N * N] = [4] of { mtype, byte, byte }; /* with a ballot and a value */
byte ballot[N]; /* of a node's only attempt, which all its messages and their replies carry */
byte crashes;

inline copy(to, from) {
  to.promised = from.promised; to.ballot = from.ballot; to.value = from.value
}

/* No other node can observe a save before the reply that waits for it, so they are one step.
 * A save that no reply waits for does not complete before the crash. */
inline reply(type, first, second) {
#ifndef REPLIES_BEFORE_SAVE
  copy(disk[me], memory[me]);
#endif
  link(me, peer) !! type, first, second
}

/* The steps of a node that no message causes. */
active [N] proctype Node() {
  byte me = _pid, to;
end:
  do
  :: d_step { me < PROPOSERS && ballot[me] == 0 && TIMERS > 0 ->
       memory[me].promised = (memory[me].promised / PROPOSERS + 1) * PROPOSERS + me;
       ballot[me] = memory[me].promised;
       proposer[me].promises = MAJORITY; proposer[me].accepts = MAJORITY;
       proposer[me].value = me + 1;
       copy(disk[me], memory[me]);
       for (to : 0 .. N - 1) { link(me, to) !! PREPARE, 0, 0 }
       to = 0 }
  :: d_step { crashes < CRASHES ->
       crashes++;
       copy(memory[me], disk[me]);
       proposer[me].highest = 0; proposer[me].value = 0;
       proposer[me].promises = 0; proposer[me].accepts = 0; proposer[me].chosen = 0 }
  od
}

/* What a node does with the messages of one peer, in any order. A message that the node would
 * ignore stays in its link. */
active [N * N] proctype Receiver() {
  byte me = (_pid - N) / N, peer = (_pid - N) % N, to, ab, av;
end:
  do
  :: d_step { link(peer, me) ?? [PREPARE, _, _] && ballot[peer] >= memory[me].promised ->
       link(peer, me) ?? PREPARE, _, _;
       memory[me].promised = ballot[peer];
       reply(PROMISE, memory[me].ballot, memory[me].value) }
  :: d_step { link(peer, me) ?? [PROMISE, _, _] && proposer[me].promises > 0 ->
       link(peer, me) ?? PROMISE, ab, av;
       proposer[me].promises--;
#ifndef IGNORES_ACCEPTED
       if
       :: ab > proposer[me].highest -> proposer[me].highest = ab; proposer[me].value = av
       :: else
       fi;
#endif
       if
       :: proposer[me].promises == 0 ->
          for (to : 0 .. N - 1) { link(me, to) !! ACCEPT, ballot[me], proposer[me].value }
          proposer[me].highest = 0
       :: else
       fi;
       to = 0; ab = 0; av = 0 }
  :: d_step { link(peer, me) ?? [ACCEPT, _, _] && ballot[peer] >= memory[me].promised ->
       link(peer, me) ?? ACCEPT, memory[me].ballot, memory[me].value;
       memory[me].promised = ballot[peer];
       reply(ACCEPTED, 0, 0) }
  :: d_step { link(peer, me) ?? [ACCEPTED, _, _] && proposer[me].accepts > 0 ->
       link(peer, me) ?? ACCEPTED, _, _;
       proposer[me].accepts--;
       proposer[me].chosen = (proposer[me].accepts == 0 -> proposer[me].value : 0);
       assert(!proposer[0].chosen || !proposer[1].chosen ||
           proposer[0].chosen == proposer[1].chosen) }
  od
}
