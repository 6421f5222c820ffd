/* TwoPhaseCommit.java for the model checker Spin: three nodes, TIMERS (0 or 1) timeouts, and
 * CRASHES crashes. A message may be delayed forever, which covers its loss.
 * Mistakes: IGNORES_NO, DECIDES_BEFORE_SAVE. */
#define N 3
#define ALL 7 /* a bit for each node */
#define TRANSACTIONS 2 /* a timeout and a restart cannot begin a third */
#define COORDINATOR N /* its entry follows those of the participants; it runs on node 0 */

mtype = { PREPARE, VOTE, DECISION, ACK };
#define ABORTED 0
#define OPEN 1
#define COMMITTED 2

typedef Entry { byte transaction, state };

Entry memory[N + 1], disk[N + 1];
chan down[N] = [6] of { mtype, byte, byte }; /* to a participant: transaction, and state */
chan up[N] = [6] of { mtype, byte, byte }; /* from a participant */
chan unsaved[N + 1] = [6] of { mtype, byte, byte };
byte votes, acks, crashes;
bool started, timedOut;

#define is(e, t, s) (memory[e].transaction == (t) && memory[e].state == (s))
#define clash(a, b) (memory[a].state == COMMITTED && is(b, memory[a].transaction, ABORTED))
#define agree(a, b) (!clash(a, b) && !clash(b, a))

inline copy(to, from) { to.transaction = from.transaction; to.state = from.state }

inline sendToAll(type, number, outcome) {
  down[0] !! type, number, outcome;
  down[1] !! type, number, outcome;
  down[2] !! type, number, outcome
}

inline decide(outcome) {
  memory[COORDINATOR].state = outcome;
#ifdef DECIDES_BEFORE_SAVE
  sendToAll(DECISION, memory[COORDINATOR].transaction, outcome)
#else
  unsaved[COORDINATOR] ! DECISION, memory[COORDINATOR].transaction, outcome
#endif
}

inline onTimeout() {
  if
  :: memory[COORDINATOR].state == OPEN -> decide(ABORTED)
  :: memory[COORDINATOR].state != OPEN && memory[COORDINATOR].transaction > 0 && acks != ALL ->
     decide(memory[COORDINATOR].state)
  :: else ->
     votes = 0; acks = 0;
     memory[COORDINATOR].transaction++;
     assert(memory[COORDINATOR].transaction <= TRANSACTIONS);
     memory[COORDINATOR].state = OPEN;
     unsaved[COORDINATOR] ! PREPARE, memory[COORDINATOR].transaction, 0
  fi
}

inline recover(e) {
  if
  :: copy(disk[e], memory[e]) /* the save in flight survives */
  :: copy(memory[e], disk[e])
  fi;
  do
  :: unsaved[e] ? _, _, _
  :: empty(unsaved[e]) -> break
  od
}

/* Completes the saves of one entry, and sends what waited for them. */
active [N + 1] proctype Disk() {
  byte e = _pid, t, s;
  mtype m;
end:
  do
  :: d_step {
       len(unsaved[e]) > 0 || !is(e, disk[e].transaction, disk[e].state) ->
       copy(disk[e], memory[e]);
       do
       :: unsaved[e] ? m, t, s ->
          if
          :: e == COORDINATOR -> sendToAll(m, t, s)
          :: else -> up[e] !! m, t, s
          fi
       :: empty(unsaved[e]) -> break
       od;
       m = 0; t = 0; s = 0 }
  od
}

/* Both ends of the messages about one transaction between the coordinator and one participant. */
active [N * TRANSACTIONS] proctype Messages() {
  byte p = (_pid - N - 1) % N, t = (_pid - N - 1) / N + 1, s;
end:
  do
  :: atomic { down[p] ?? PREPARE, eval(t), _ ->
       if
       :: t > memory[p].transaction ->
          memory[p].transaction = t;
          if
          :: memory[p].state = OPEN
          :: memory[p].state = ABORTED
          fi;
          unsaved[p] ! VOTE, t, memory[p].state
       :: else
       fi }
  :: d_step { up[p] ?? VOTE, eval(t), s ->
       if
       :: is(COORDINATOR, t, OPEN) ->
          votes = votes | (1 << p);
#ifdef IGNORES_NO
          s = OPEN;
#endif
          if
          :: s == ABORTED -> decide(ABORTED)
          :: s == OPEN && votes == ALL -> decide(COMMITTED)
          :: else
          fi
       :: else
       fi;
       s = 0 }
  :: atomic {
       if
       :: down[p] ?? DECISION, eval(t), ABORTED -> s = ABORTED
       :: down[p] ?? DECISION, eval(t), COMMITTED -> s = COMMITTED
       fi;
       if
       :: t >= memory[p].transaction ->
          assert(is(p, t, s) || is(p, t, OPEN) || s == ABORTED);
          memory[p].transaction = t; memory[p].state = s;
          unsaved[p] ! ACK, t, 0
       :: else
       fi;
       s = 0 }
  :: d_step { up[p] ?? ACK, eval(t), _ ->
       if
       :: t == memory[COORDINATOR].transaction -> acks = acks | (1 << p)
       :: else
       fi }
  od
}

active proctype Events() {
end:
  do
  :: d_step { !started -> started = true; onTimeout() }
  :: d_step { started && timedOut < TIMERS -> timedOut = true; onTimeout() }
  :: atomic { started && crashes < CRASHES ->
       crashes++;
       if
       :: recover(0); recover(COORDINATOR); votes = 0; acks = 0; onTimeout()
       :: recover(1)
       :: recover(2)
       fi }
  :: atomic { !(agree(0, 1) && agree(0, 2) && agree(1, 2)) -> assert(false) }
  od
}
