/*
 * The library that is preloaded into PostgreSQL has three parts: lockstep.c replaces the operating
 * system, statements.c finds the points at which a backend yields, and rights.c confines superusers.
 *
 * Each declares the symbols and fields of PostgreSQL that it uses. They are the same from release 14
 * on, so no server headers are needed.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The C library's version of a function that this library replaces. */
#define ORIGINAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))
#define MATCHES(text, patterns) (!fnmatch("@(" patterns ")", text, FNM_EXTMATCH))

/* The kinds of reports; see Backend.java. */
enum { WAITS, SIGNALS, WROTE, EXITS, BEGINS, COMMITS, ROLLS_BACK, BLOCKED };

#pragma GCC visibility push(hidden)
/* lockstep.c */
void report(int64_t kind, int64_t first, int64_t second);
void yield(void);
void work(int64_t nanos);
uint64_t next_random(uint64_t *state);

/* statements.c */
void hook_statements(void);
void begin_request(uint64_t row_seed);
int blocker_of(int pid);

/* rights.c */
void hook_rights(void);
void check_command(const char *command, const char *sql);
bool borrow_superuser(const char *command);
void return_superuser(void);
#pragma GCC visibility pop
