/*
 * Preloaded into PostgreSQL. It replaces the clocks, timers, random numbers, process ids and signals
 * of backends, and lets a backend run only during a turn. All decisions are made in Java:
 * Backend.java is the other end of the socket "gate".
 *
 * Without DCORE_GATE, as while a template's scripts run, only time and random numbers are replaced.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

/* PostgreSQL's symbols, which are the same from release 14 on. So no server headers are needed. */
extern uint32_t *my_wait_event_info;
extern uint64_t XactLastCommitEnd;
extern int MyBackendType;
extern void (*ExecutorStart_hook)(void *, int);
extern void standard_ExecutorStart(void *, int);
extern const char *GetBackendTypeDesc(int);
extern uint32_t GetTopTransactionIdIfAny(void);
extern void RegisterXactCallback(void (*)(int, void *), void *);
extern void XLogFlush(uint64_t);
enum { XACT_EVENT_PRE_COMMIT = 5, WAIT_EVENT_CLIENT_READ = 0x06000000 };

enum {
  PID_BASE = 5000000, /* Above Linux's limit, so a simulated id never names a real process. */
  YIELD_EVERY = 32,   /* A trigger may run a statement for each of many rows. */
  MILLION = 1000000
};
enum { WAITS, SIGNALS, COMMITTED, EXITS };
#define NEVER INT64_MAX

/* Times are in microseconds. */
static struct { int64_t wall, monotonic, signals, pid, seed; } turn;
static int64_t alarm_at = NEVER;
static uint64_t random_state, reported_commit, statements;
static int gated, gate = -1, accepted, connections;

/* ---------------------------------------------------------------------------------------- turns */

static void report(int64_t kind, int64_t first, int64_t second) {
  int64_t words[] = {kind, first, second};
  if (TEMP_FAILURE_RETRY(write(gate, words, sizeof words)) != sizeof words) _exit(2);
}

static void await_turn(void) {
  if (TEMP_FAILURE_RETRY(recv(gate, &turn, sizeof turn, MSG_WAITALL)) != sizeof turn) _exit(2);
}

/* Ends this turn, and begins the next. The event is 0 if the backend could continue at once. */
static void rest(uint32_t event, int64_t deadline) {
  if (event == WAIT_EVENT_CLIENT_READ) {
    statements = 0;
    if (reported_commit != XactLastCommitEnd) {
      reported_commit = XactLastCommitEnd;
      XLogFlush(reported_commit); /* For an asynchronous commit, in place of the WAL writer. */
      report(COMMITTED, 0, 0);
    }
  }
  report(WAITS, event, deadline < alarm_at ? deadline : alarm_at);
  await_turn();
  for (int number = 1; number < 32; number++) {
    if (turn.signals >> number & 1) raise(number);
  }
  if (alarm_at <= turn.monotonic) {
    alarm_at = NEVER;
    raise(SIGALRM);
  }
}

/* Every wait for a client, a lock, a latch or a time ends up here. */
int epoll_wait(int set, struct epoll_event *events, int most, int millis) {
  if (gate < 0) {
    int count = epoll_pwait(set, events, most, millis, NULL);
    if (count == 0 && accepted) turn.wall += millis * 1000L; /* A script sleeps. */
    return count;
  }
  int64_t deadline = millis < 0 ? NEVER : turn.monotonic + millis * 1000L;
  for (;;) {
    int count = epoll_pwait(set, events, most, 0, NULL);
    if (count != 0 || deadline <= turn.monotonic) return count;
    rest(*my_wait_event_info, deadline);
  }
}

/*
 * The statement has its snapshot by now. A request's first statements all yield. Some later ones
 * do too, or a loop that waits for another session or for a timeout would never end.
 */
static void before_statement(void *query, int flags) {
  if (++statements < YIELD_EVERY || statements % YIELD_EVERY == 0) rest(0, NEVER);
  standard_ExecutorStart(query, flags);
}

static void before_commit(int event, void *unused) {
  if (event == XACT_EVENT_PRE_COMMIT && GetTopTransactionIdIfAny()) rest(0, NEVER);
}

/* ------------------------------------------------------------------------------------ processes */

/* When the JVM closes the standard input, or dies, the kernel asks for an immediate shutdown. */
__attribute__((constructor)) static void start(void) {
  unsetenv("LD_PRELOAD");
  gated = getenv("DCORE_GATE") != NULL;
  turn.wall = atoll(getenv("DCORE_TIME"));
  setsid();
  struct pollfd input = {0, POLLIN, 0};
  if (fcntl(0, F_SETOWN, getpid()) || fcntl(0, F_SETSIG, SIGQUIT) || fcntl(0, F_SETFL, O_ASYNC)
      || poll(&input, 1, 0)) {
    perror("FATAL: cannot watch the JVM");
    _exit(1);
  }
  if (!dlsym(RTLD_NEXT, "RAND_bytes")) {
    fputs("FATAL: its random numbers cannot repeat: install a build with OpenSSL\n", stderr);
    _exit(1);
  }
  fputs("lock step\n", stderr);
}

__attribute__((destructor)) static void end(void) {
  if (gate >= 0) report(EXITS, 0, 0);
}

int accept(int listener, __SOCKADDR_ARG address, socklen_t *length) {
  int client = accept4(listener, address, length, 0);
  accepted = client >= 0;
  connections += accepted;
  return client;
}

static void become_backend(void) {
  struct sockaddr_un address = {AF_UNIX, "gate"};
  gate = socket(AF_UNIX, SOCK_STREAM, 0);
  if (syscall(SYS_connect, gate, &address, sizeof address)) _exit(2);
  await_turn();
  random_state = turn.seed;
  ExecutorStart_hook = before_statement;
  RegisterXactCallback(before_commit, NULL);
}

/* The child that follows an accept is a backend. */
pid_t fork(void) {
  pid_t child = ((pid_t (*)(void)) dlsym(RTLD_NEXT, "fork"))();
  if (child != 0) {
    accepted = 0;
    return child;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  random_state = connections;
  if (accepted && gated) become_backend();
  return 0;
}

pid_t getpid(void) {
  return gate < 0 ? syscall(SYS_getpid) : turn.pid;
}

/* Another backend gets the signal in its next turn. That is also how a lock's waiter is woken. */
int kill(pid_t pid, int number) {
  if (gate < 0 || abs(pid) < PID_BASE) return syscall(SYS_kill, pid, number);
  if (abs(pid) == turn.pid) return raise(number);
  report(SIGNALS, abs(pid), number);
  if (number != 0) return 0;
  char exists;
  if (TEMP_FAILURE_RETRY(read(gate, &exists, 1)) != 1) _exit(2);
  errno = ESRCH;
  return exists ? 0 : -1;
}

/* dblink, foreign servers and COPY with a program would leave the simulation. */
int connect(int client, __CONST_SOCKADDR_ARG address, socklen_t length) {
  errno = EPERM;
  return -1;
}

FILE *popen(const char *command, const char *mode) {
  errno = EPERM;
  return NULL;
}

/* ----------------------------------------------------------------------------------------- time */

int gettimeofday(struct timeval *now, void *zone) {
  /* The WAL writer reads the clock before it writes. Its pace would decide what a crash keeps. */
  while (gated && gate < 0 && !strcmp(GetBackendTypeDesc(MyBackendType), "walwriter")) pause();
  *now = (struct timeval) {turn.wall / MILLION, turn.wall % MILLION};
  return 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  if (clock != CLOCK_REALTIME && gate < 0) return syscall(SYS_clock_gettime, clock, now);
  int64_t micros = clock == CLOCK_REALTIME ? turn.wall : turn.monotonic;
  *now = (struct timespec) {micros / MILLION, micros % MILLION * 1000};
  return 0;
}

time_t time(time_t *now) {
  if (now) *now = turn.wall / MILLION;
  return turn.wall / MILLION;
}

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *old) {
  int64_t micros = timer->it_value.tv_sec * MILLION + timer->it_value.tv_usec;
  alarm_at = micros ? turn.monotonic + micros : NEVER;
  return 0;
}

/* ------------------------------------------------------------------------------- random numbers */

/* The source of gen_random_uuid(), of pgcrypto, and of the seeds of random() and all sampling. */
int RAND_bytes(unsigned char *bytes, int count) {
  for (int i = 0; i < count; i++) { /* SplitMix64 */
    uint64_t z = random_state += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    bytes[i] = z ^ z >> 31;
  }
  return 1;
}

/* These two are libuuid's, for the extension uuid-ossp (RFC 9562, versions 4 and 1). */
void uuid_generate_random(unsigned char *id) {
  RAND_bytes(id, 16);
  id[6] = (id[6] & 0x0f) | 0x40;
  id[8] = (id[8] & 0x3f) | 0x80;
}

void uuid_generate_time(unsigned char *id) {
  static const int shifts[] = {24, 16, 8, 0, 40, 32, 56, 48};
  uint64_t stamp = (turn.wall * 10 + 0x01b21dd213814000) | 1ULL << 60;
  uuid_generate_random(id);
  for (int i = 0; i < 8; i++) id[i] = stamp >> shifts[i];
}
