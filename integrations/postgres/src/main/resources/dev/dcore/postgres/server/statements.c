/*
 * Follows a backend through its statements. It yields before a statement, between rows and before
 * a commit, charges virtual time for the work, and reports transactions and blockers.
 */
#include "lockstep.h"

/* The beginnings of TupleTableSlot, PlanState and QueryDesc. */
typedef struct { int tag; uint16_t flags; } Slot;
typedef struct Node { int tag; void *plan, *state; Slot *(*next_row)(struct Node *); } Node;
typedef struct { void *others[11]; Node *root; } Query;

/* An ArrayType of integers without nulls. An empty one has no dimensions. */
typedef struct { int size, dimensions, offset, type, length, lower_bound, first; } Integers;

typedef void Utility(void *, const char *, bool, int, void *, void *, void *, void *);

extern uint64_t XactLastRecEnd;
extern void (*ExecutorStart_hook)(Query *, int);
extern Utility *ProcessUtility_hook, standard_ProcessUtility;
extern void standard_ExecutorStart(Query *, int);
extern int CreateCommandTag(void *);
extern const char *GetCommandTagName(int);
extern uint32_t GetTopTransactionIdIfAny(void);
extern void RegisterXactCallback(void (*)(int, void *), void *);
extern void **find_rendezvous_variable(const char *);
extern void *CurrentMemoryContext, *AllocSetContextCreateInternal(void *, const char *, size_t, size_t, size_t);
extern void MemoryContextDelete(void *);
extern uintptr_t pg_blocking_pids(void *), DirectFunctionCall1Coll(uintptr_t (*)(void *), uint32_t, uintptr_t);
enum { EVENT_COMMIT = 0, EVENT_ABORT = 2, EVENT_PREPARE = 4, EVENT_PRE_COMMIT = 5, SLOT_EMPTY = 2 };

enum {
  YIELD_EVERY = 32, /* A trigger may run a statement for each of many rows. */
  STEP_NANOS = 40,  /* The pace of a fast server, so that no timeout expires too early. */
  STATEMENT_NANOS = 4000,
  FIRST_ROWS = 8,   /* These all yield, because tests have small tables. */
  READ_SPREAD = 8,  /* The order of reads seldom matters, so they yield less often. */
  WRITE_SPREAD = 1
};

/* Counts a request's rows, up to the next one at which it yields. */
typedef struct { uint64_t count, due; } Rows;

static Rows reads, writes;
static uint64_t statements, row_random, last_record;
static bool in_transaction;
static bool (*walk_children)(Node *, bool (*)(Node *, void *), void *);
static Slot *(*original_next_row)(Node *);

/* With a seed of 0, the request does not yield between rows. */
void begin_request(uint64_t row_seed) {
  statements = 0;
  row_random = row_seed;
  last_record = XactLastRecEnd;
  reads = writes = (Rows) {0, 1};
}

/* ----------------------------------------------------------------------------------------- rows */

/* The gaps are random, so any row can be chosen. They grow, so n rows cost O(log n) turns. */
static bool is_due(Rows *rows, int spread) {
  if (++rows->count < rows->due) return false;
  rows->due++;
  if (rows->count >= FIRST_ROWS) rows->due += next_random(&row_random) % (rows->count * spread);
  return true;
}

/*
 * A new WAL record means that the previous row was written or locked. Such rows have their own
 * count, because a statement may read a million rows before it writes two.
 */
static void before_row(void) {
  bool wrote = last_record != XactLastRecEnd;
  last_record = XactLastRecEnd;
  if (wrote ? is_due(&writes, WRITE_SPREAD) : is_due(&reads, READ_SPREAD)) yield();
}

static Slot *next_row(Node *node) {
  work(STEP_NANOS);
  Slot *row = original_next_row(node);
  node->next_row = next_row; /* The original, ExecProcNodeFirst, has overwritten it. */
  if (row_random && row && !(row->flags & SLOT_EMPTY)) before_row();
  return row;
}

/* All nodes of a plan begin with the same function. A subplan can be visited twice. */
static bool hook_node(Node *node, void *unused) {
  if (!node || node->next_row == next_row) return false;
  original_next_row = node->next_row;
  node->next_row = next_row;
  return walk_children(node, hook_node, NULL);
}

/* ------------------------------------------------------------------ statements and transactions */

static void begin_transaction(void) {
  if (!in_transaction) report(BEGINS, 0, 0);
  in_transaction = true;
}

/* The statement has its snapshot by now. A request's first statements all yield. */
static void on_statement(Query *query, int flags) {
  begin_transaction();
  if (++statements < YIELD_EVERY || statements % YIELD_EVERY == 0) yield();
  work(STATEMENT_NANOS);
  standard_ExecutorStart(query, flags);
  hook_node(query->root, NULL);
}

/* A command is a statement without a plan, such as BEGIN or CREATE TABLE. */
static void on_command(void *statement, const char *sql, bool read_only, int context,
                       void *arguments, void *environment, void *receiver, void *result) {
  const char *command = GetCommandTagName(CreateCommandTag(statement));
  if (!MATCHES(command, "SET|RESET|SHOW|COMMIT*|ROLLBACK*")) begin_transaction();
  check_command(command, sql);
  bool borrowed = borrow_superuser(command);
  standard_ProcessUtility(statement, sql, read_only, context, arguments, environment, receiver, result);
  if (borrowed) return_superuser();
}

static void on_function_statement(void *state, void *statement) {
  work(STEP_NANOS);
}

/* The server's own transactions run no statement, so their commits are not reported. */
static void on_transaction(int event, void *unused) {
  if (event == EVENT_PRE_COMMIT && GetTopTransactionIdIfAny()) yield();
  if (event == EVENT_ABORT) begin_transaction(); /* A statement may fail before it starts. */
  if (in_transaction && (event == EVENT_COMMIT || event == EVENT_PREPARE || event == EVENT_ABORT)) {
    in_transaction = false;
    report(event == EVENT_ABORT ? ROLLS_BACK : COMMITS, 0, 0);
  }
}

/* Returns 0 if no session blocks the process. This reads no catalog, so it changes nothing. */
int blocker_of(int pid) {
  void *outer = CurrentMemoryContext;
  void *scratch = CurrentMemoryContext = AllocSetContextCreateInternal(outer, "blockers", 0, 1024, 8192);
  Integers *pids = (Integers *) DirectFunctionCall1Coll(pg_blocking_pids, 0, pid);
  int blocker = pids->dimensions ? pids->first : 0;
  CurrentMemoryContext = outer;
  MemoryContextDelete(scratch);
  return blocker;
}

void hook_statements(void) {
  static void *plugin[16] = {[3] = on_function_statement}; /* PLpgSQL_plugin.stmt_beg */
  *find_rendezvous_variable("PLpgSQL_plugin") = plugin;
  walk_children = dlsym(RTLD_DEFAULT, "planstate_tree_walker_impl"); /* From release 16 on. */
  if (!walk_children) walk_children = dlsym(RTLD_DEFAULT, "planstate_tree_walker");
  ExecutorStart_hook = on_statement;
  ProcessUtility_hook = on_command;
  RegisterXactCallback(on_transaction, NULL);
}
