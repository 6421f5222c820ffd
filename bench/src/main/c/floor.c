// The least that a replicated write costs. This program is a peer of the benchmarks, and no part of
// the product. A client sends records to a leader, which forwards them to two followers over
// loopback TCP. Each of the three appends to a preallocated file and syncs it. A record is
// acknowledged once the leader and one follower have synced it. Nothing is elected or applied.
//
// Usage: floor DIRECTORY
// The first process is the client. It answers each line "IN_FLIGHT MILLIS" of its input with
// "> OPERATIONS ERRORS NANOS P50_NANOS P99_NANOS ", as Floor.java expects.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum {
  RECORD_BYTES = 256,
  IN_FLIGHT_MAX = 4096,
  LOG_BYTES = 64 << 20, // A full log is overwritten from its start.
  MICROS_MAX = 1000000, // Longer latencies count as this one.
  PAGE_BYTES = 4096,
};

static char records[IN_FLIGHT_MAX * RECORD_BYTES];

static void require(int condition, const char *what) {
  if (!condition) {
    perror(what);
    _exit(1);
  }
}

static uint64_t now_nanos(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * UINT64_C(1000000000) + time.tv_nsec;
}

static void connect_pair(int ends[2]) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  struct sockaddr *any = (struct sockaddr *)&address;
  socklen_t size = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  require(!bind(listener, any, size) && !listen(listener, 1) && !getsockname(listener, any, &size),
          "listen");
  ends[0] = socket(AF_INET, SOCK_STREAM, 0);
  require(!connect(ends[0], any, size), "connect");
  ends[1] = accept(listener, NULL, NULL);
  close(listener);
  for (int i = 0; i < 2; i++) {
    require(!setsockopt(ends[i], IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), "setsockopt");
  }
}

static void send_all(int peer, const void *bytes, size_t size) {
  for (size_t sent = 0; sent < size;) {
    ssize_t count = write(peer, (const char *)bytes + sent, size - sent);
    require(count > 0, "send");
    sent += count;
  }
}

// Receives all whole units that have arrived, at least one, and returns their number.
static size_t receive_units(int peer, void *bytes, size_t capacity, size_t unit) {
  size_t size = 0;
  do {
    ssize_t count = read(peer, (char *)bytes + size, capacity - size);
    require(count > 0, "receive");
    size += count;
  } while (size % unit);
  return size / unit;
}

// An acknowledgement is the number of all records so far, so only the last one matters.
static uint64_t receive_acknowledgement(int peer) {
  uint64_t counts[512];
  return counts[receive_units(peer, counts, sizeof counts, sizeof *counts) - 1];
}

struct log {
  int file;
  size_t offset;
  uint64_t synced;
};

// Writes the whole file first, so that a later sync changes no metadata.
static struct log create_log(const char *name) {
  static const char zeros[PAGE_BYTES];
  int file = open(name, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  require(file >= 0, name);
  for (size_t offset = 0; offset < LOG_BYTES; offset += PAGE_BYTES) {
    require(write(file, zeros, PAGE_BYTES) == PAGE_BYTES, name);
  }
  require(!fsync(file), name);
  return (struct log){.file = file};
}

static void append(struct log *log, size_t count) {
  size_t size = count * RECORD_BYTES;
  if (log->offset + size > LOG_BYTES) {
    log->offset = 0;
  }
  require(pwrite(log->file, records, size, log->offset) == (ssize_t)size, "append");
  require(!fdatasync(log->file), "sync");
  log->offset += size;
  log->synced += count;
}

static _Noreturn void follow(struct log log, int leader) {
  for (;;) {
    append(&log, receive_units(leader, records, sizeof records, RECORD_BYTES));
    send_all(leader, &log.synced, sizeof log.synced);
  }
}

// The leader syncs a batch before it reads an acknowledgement, so one follower makes a majority.
static _Noreturn void lead(struct log log, int client, int first, int second) {
  struct pollfd peers[] = {{first, POLLIN, 0}, {second, POLLIN, 0}, {client, POLLIN, 0}};
  uint64_t committed = 0;
  for (;;) {
    require(poll(peers, 3, -1) > 0, "poll");
    for (int i = 0; i < 2; i++) {
      uint64_t synced = peers[i].revents ? receive_acknowledgement(peers[i].fd) : 0;
      if (synced > committed) {
        committed = synced;
        send_all(client, &committed, sizeof committed);
      }
    }
    if (peers[2].revents) {
      size_t count = receive_units(client, records, sizeof records, RECORD_BYTES);
      send_all(first, records, count * RECORD_BYTES);
      send_all(second, records, count * RECORD_BYTES);
      append(&log, count);
    }
  }
}

static uint64_t quantile_nanos(const uint32_t *histogram, uint64_t count, int percent) {
  uint64_t micros = 0;
  for (uint64_t seen = histogram[0]; seen * 100 < count * percent;) {
    seen += histogram[++micros];
  }
  return micros * 1000;
}

static void run_turn(int leader, uint64_t in_flight, uint64_t nanos) {
  static uint64_t sent, acknowledged, sent_at[IN_FLIGHT_MAX];
  static uint32_t histogram[MICROS_MAX + 1];
  memset(histogram, 0, sizeof histogram);
  uint64_t first = sent, start = now_nanos(), now = start;
  do {
    if (now - start <= nanos) {
      size_t count = in_flight - (sent - acknowledged);
      for (size_t i = 0; i < count; i++) {
        sent_at[sent++ % IN_FLIGHT_MAX] = now;
      }
      send_all(leader, records, count * RECORD_BYTES);
    }
    uint64_t committed = receive_acknowledgement(leader);
    now = now_nanos();
    while (acknowledged < committed) {
      uint64_t micros = (now - sent_at[acknowledged++ % IN_FLIGHT_MAX]) / 1000;
      histogram[micros < MICROS_MAX ? micros : MICROS_MAX]++;
    }
  } while (now - start <= nanos || acknowledged < sent);
  uint64_t count = sent - first;
  printf("> %" PRIu64 " 0 %" PRIu64 " %" PRIu64 " %" PRIu64 " \n", count, now - start,
         quantile_nanos(histogram, count, 50), quantile_nanos(histogram, count, 99));
  fflush(stdout);
}

// Returns true in the new process, which ends when the client does.
static int fork_server(void) {
  pid_t client = getpid(), server = fork();
  require(server >= 0, "fork");
  if (server == 0) {
    require(!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == client, "prctl");
  }
  return server == 0;
}

int main(int count, char **arguments) {
  require(count == 2 && !chdir(arguments[1]), "usage: floor DIRECTORY");
  struct log logs[] = {create_log("n0.log"), create_log("n1.log"), create_log("n2.log")};
  int links[3][2];
  for (int i = 0; i < 3; i++) {
    connect_pair(links[i]);
  }
  if (fork_server()) {
    lead(logs[0], links[0][1], links[1][0], links[2][0]);
  }
  for (int i = 1; i < 3; i++) {
    if (fork_server()) {
      follow(logs[i], links[i][1]);
    }
  }
  memset(records, 'v', sizeof records);
  for (uint64_t in_flight, millis; scanf("%" SCNu64 " %" SCNu64, &in_flight, &millis) == 2;) {
    require(in_flight >= 1 && in_flight <= IN_FLIGHT_MAX, "writes in flight");
    run_turn(links[0][0], in_flight, millis * 1000000);
  }
  return 0;
}
