/*
 * Preloaded into PostgreSQL. It replaces the clocks, timers, random numbers, process ids and signals
 * of backends, and lets a backend run only during a turn. All decisions are made in Java:
 * Backend.java is the other end of the socket "gate".
 *
 * Without DCORE_GATE, as while a template's scripts run, only time and random numbers are replaced.
 */
#include "lockstep.h"
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

/* SockAddr, and the beginning of Port. */
typedef struct { struct sockaddr_storage address; socklen_t length; } Address;
typedef struct { int others[3]; Address server, client; } Port;

extern uint32_t *my_wait_event_info;
extern uint64_t XactLastCommitEnd, XactLastRecEnd, ProcLastRecPtr;
extern int MyBackendType;
extern volatile uint32_t InterruptHoldoffCount, CritSectionCount;
extern volatile sig_atomic_t CheckClientConnectionPending, ClientConnectionLost, ShutdownRequestPending;
extern void (*ClientAuthentication_hook)(Port *, int);
extern const char *GetBackendTypeDesc(int), *pgstat_get_wait_event(uint32_t);
extern void XLogFlush(uint64_t);

/* Wait events. The last two are PostgreSQL's. LOCK is a class, with the lock's type in its low byte. */
enum { RUNNABLE, WORKING, SPINNING, LOCK = 0x03000000, CLIENT_READ = 0x06000000 };

enum {
  PID_BASE = 5000000, /* Above Linux's limit, so a simulated id never names a real process. */
  MILLION = 1000000,
  TURN_NANOS = MILLION,    /* After this much work, timeouts and other sessions get their chance. */
  CLOCK_READ_NANOS = 1000, /* The resolution of a timestamp. */
  TEMPORARY_BYTE_NANOS = 12,
  SPIN_SECONDS = 2
};
#define NEVER INT64_MAX

/* Times are in microseconds. */
static struct { int64_t pid, seed, server, client; } identity;
static struct Turn { int64_t monotonic, wall, signals, row_seed, client_gone; } turn;
static int64_t alarm_at = NEVER, work_nanos;
static uint64_t random_state, reported_commit;
static int gated, gate = -1, accepted, is_backend, connections;
static volatile sig_atomic_t resting, progressed;

static int64_t wall(void) { return turn.wall + work_nanos / 1000; }
static int64_t monotonic(void) { return turn.monotonic + work_nanos / 1000; }

/* ---------------------------------------------------------------------------------------- turns */

void report(int64_t kind, int64_t first, int64_t second) {
  int64_t words[] = {kind, work_nanos / 1000, first, second};
  if (TEMP_FAILURE_RETRY(write(gate, words, sizeof words)) != sizeof words) _exit(2);
}

static void receive(void *message, ssize_t size) {
  if (TEMP_FAILURE_RETRY(recv(gate, message, size, MSG_WAITALL)) != size) _exit(2);
}

/* Both counts are 0 only while the backend holds none of the server's internal locks. */
static bool may_yield(void) {
  return gate >= 0 && !resting && !InterruptHoldoffCount && !CritSectionCount;
}

/*
 * In place of the WAL writer, this saves asynchronous commits, and the sequence values of open and
 * aborted transactions.
 */
static void flush_wal(void) {
  uint64_t end = XactLastRecEnd > XactLastCommitEnd ? XactLastRecEnd : XactLastCommitEnd;
  uint32_t event = *my_wait_event_info;
  if (end || ProcLastRecPtr) XLogFlush(end > ProcLastRecPtr ? end : ProcLastRecPtr);
  *my_wait_event_info = event;
}

static void begin_turn(struct Turn next, uint32_t event) {
  turn = next;
  work_nanos = 0;
  if (event == CLIENT_READ) begin_request(turn.row_seed);
  for (int number = 1; number < 32; number++) {
    if (turn.signals >> number & 1) raise(number);
  }
  if (alarm_at <= turn.monotonic) {
    alarm_at = NEVER;
    raise(SIGALRM);
  }
  /* For client_connection_check_interval. The real socket stays open while input remains. */
  if (turn.client_gone && CheckClientConnectionPending && event != CLIENT_READ) ClientConnectionLost = 1;
}

/* Ends this turn, and waits for the next. */
static void rest(uint32_t event, int64_t deadline) {
  int error = errno;
  bool may_flush = may_yield() && event != SPINNING;
  resting = 1;
  if (may_flush) flush_wal();
  if (event == CLIENT_READ && reported_commit != XactLastCommitEnd) {
    reported_commit = XactLastCommitEnd;
    report(WROTE, 0, 0);
  }
  if ((event & ~0xff) == LOCK) report(BLOCKED, blocker_of(identity.pid), event & 0xff);
  report(WAITS, event, deadline < alarm_at ? deadline : alarm_at);
  struct Turn next;
  receive(&next, sizeof next);
  if (next.monotonic) begin_turn(next, event);
  progressed = 1;
  resting = 0;
  errno = error;
}

void yield(void) {
  if (may_yield()) rest(RUNNABLE, NEVER);
}

/* Advances the clocks. Work is counted instead of measured, so it repeats. */
void work(int64_t nanos) {
  progressed = 1;
  work_nanos += nanos;
  if (work_nanos >= TURN_NANOS && may_yield()) rest(WORKING, NEVER);
}

/* The last resort for a loop in which nothing is counted, as in a regular expression. */
static void on_processor_time(int number) {
  if (!progressed && may_yield()) rest(SPINNING, NEVER);
  progressed = 0;
}

/* Every wait for a client, a lock, a latch or a time ends up here. */
int epoll_wait(int set, struct epoll_event *events, int most, int millis) {
  if (gate < 0) {
    int count = epoll_pwait(set, events, most, millis, NULL);
    if (count == 0 && is_backend) turn.wall += millis * 1000L; /* A script sleeps. */
    return count;
  }
  int64_t deadline = millis < 0 ? NEVER : monotonic() + millis * 1000L;
  for (;;) {
    int count = epoll_pwait(set, events, most, 0, NULL);
    if (count != 0 || deadline <= monotonic()) return count;
    rest(*my_wait_event_info, deadline);
  }
}

/* A sort or a function can fill temporary files without returning a row. */
ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
  const char *event = may_yield() ? pgstat_get_wait_event(*my_wait_event_info) : NULL;
  if (event && !strcasecmp(event, "BufFileWrite")) work(count * TEMPORARY_BYTE_NANOS);
  progressed = 1;
  return syscall(SYS_pwrite64, file, bytes, count, offset);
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

static void set_address(Address *target, int64_t host_and_port) {
  struct sockaddr_in address = {AF_INET, htons(host_and_port), {htonl(host_and_port >> 16)}};
  target->length = sizeof address;
  memcpy(&target->address, &address, sizeof address);
}

static void on_authenticated(Port *port, int status) {
  set_address(&port->server, identity.server);
  set_address(&port->client, identity.client);
  hook_statements();
  hook_rights();
  struct itimerval period = {{SPIN_SECONDS, 0}, {SPIN_SECONDS, 0}};
  signal(SIGVTALRM, on_processor_time);
  syscall(SYS_setitimer, ITIMER_VIRTUAL, &period, NULL);
}

static void become_backend(void) {
  struct sockaddr_un address = {AF_UNIX, "gate"};
  gate = socket(AF_UNIX, SOCK_STREAM, 0);
  if (syscall(SYS_connect, gate, &address, sizeof address)) _exit(2);
  receive(&identity, sizeof identity);
  receive(&turn, sizeof turn);
  random_state = identity.seed;
  ClientAuthentication_hook = on_authenticated;
}

/* The child that follows an accept is a backend. */
pid_t fork(void) {
  pid_t child = ORIGINAL(fork)();
  if (child != 0) {
    accepted = 0;
    return child;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  random_state = connections;
  is_backend = accepted;
  if (is_backend) turn.wall += connections * 60L * MILLION; /* A script is later than the last. */
  if (is_backend && gated) become_backend();
  return 0;
}

pid_t getpid(void) {
  return gate < 0 ? syscall(SYS_getpid) : identity.pid;
}

/* Another backend gets the signal in its next turn. That is also how a lock's waiter is woken. */
int kill(pid_t pid, int number) {
  if (gate < 0 || abs(pid) < PID_BASE) return syscall(SYS_kill, pid, number);
  if (abs(pid) == identity.pid) return raise(number);
  report(SIGNALS, abs(pid), number);
  if (number != 0) return 0;
  char exists;
  receive(&exists, 1);
  errno = ESRCH;
  return exists ? 0 : -1;
}

/* ----------------------------------------------------------------------------------------- time */

/* The clock of background processes stands still, so their periodic work is never due. */
int gettimeofday(struct timeval *now, void *zone) {
  /* The WAL writer reads the clock before it writes. Its pace would decide what a crash keeps. */
  while (gated && gate < 0 && !ShutdownRequestPending
         && !strcmp(GetBackendTypeDesc(MyBackendType), "walwriter")) sleep(1);
  if (is_backend && !resting) work(CLOCK_READ_NANOS);
  *now = (struct timeval) {wall() / MILLION, wall() % MILLION};
  return 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  if (clock != CLOCK_REALTIME && gate < 0) return syscall(SYS_clock_gettime, clock, now);
  int64_t micros = clock == CLOCK_REALTIME ? wall() : monotonic();
  *now = (struct timespec) {micros / MILLION, micros % MILLION * 1000};
  return 0;
}

time_t time(time_t *now) {
  if (now) *now = wall() / MILLION;
  return wall() / MILLION;
}

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *old) {
  int64_t micros = timer->it_value.tv_sec * MILLION + timer->it_value.tv_usec;
  alarm_at = micros ? monotonic() + micros : NEVER;
  return 0;
}

/* ------------------------------------------------------------------------------- random numbers */

uint64_t next_random(uint64_t *state) { /* SplitMix64 */
  uint64_t z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

/* The source of gen_random_uuid(), of pgcrypto, and of the seeds of random() and all sampling. */
int RAND_bytes(unsigned char *bytes, int count) {
  for (int i = 0; i < count; i++) bytes[i] = next_random(&random_state);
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
  uint64_t stamp = (wall() * 10 + 0x01b21dd213814000) | 1ULL << 60;
  uuid_generate_random(id);
  for (int i = 0; i < 8; i++) id[i] = stamp >> shifts[i];
}
