/*
 * Keeps superusers away from real files, programs, servers and background processes, which the seed
 * does not control. It prevents accidents, and is no sandbox: a superuser can still load C code.
 */
#include "lockstep.h"
#include <limits.h>
#include <sys/socket.h>

extern char my_exec_path[];
extern void (*object_access_hook)(int, uint32_t, uint32_t, int, void *);
extern void (*emit_log_hook)(void *);
extern bool errstart(int, const char *);
extern int errcode(int), errmsg(const char *, ...), errhint(const char *, ...), geterrcode(void);
extern void errfinish(const char *, int, const char *);
extern char *get_func_name(uint32_t);
extern void get_share_path(const char *, char *);
extern void GetUserIdAndSecContext(uint32_t *, int *), SetUserIdAndSecContext(uint32_t, int);
extern void pfree(void *);
extern bool superuser(void);
enum { ERROR = 21, SQLSTATE_42501 = 16797828, LOCAL_USER_CHANGE = 1 };
enum { DROP = 1, FUNCTION_EXECUTE = 4, PG_DATABASE = 1262, PG_TABLESPACE = 1213, PG_SUBSCRIPTION = 6100 };

/* The ids of the first two objects that Templates.SETUP creates. */
enum { TEST = 16384, POSTGRES };

static bool confined, refusing;

static void refuse(const char *what, const char *remedy) {
  refusing = true;
  errstart(ERROR, NULL);
  errcode(SQLSTATE_42501);
  errmsg("%s would leave the simulation: %s", what, remedy);
  errfinish("rights.c", 0, "refuse");
}

void check_command(const char *command, const char *sql) {
  if (MATCHES(command, "ALTER SYSTEM|CREATE DATABASE")) {
    refuse(command, "move it to a script of SimulatedPostgres");
  } else if (MATCHES(command, "CHECKPOINT|@(CREATE|ALTER) @(TABLESPACE|SUBSCRIPTION)")) {
    refuse(command, "omit it in this test");
  } else if (MATCHES(command, "CREATE LANGUAGE") && !strcasestr(sql, " trusted ")) {
    refuse("an untrusted language", "omit it in this test");
  }
}

/* The object exists, so a DROP ... IF EXISTS without effect is not refused. */
static void check_drop(uint32_t catalog) {
  if (catalog == PG_DATABASE) refuse("DROP DATABASE", "move it to a script of SimulatedPostgres");
  if (catalog == PG_TABLESPACE) refuse("DROP TABLESPACE", "omit it in this test");
  if (catalog == PG_SUBSCRIPTION) refuse("DROP SUBSCRIPTION", "omit it in this test");
}

/* The role pg_monitor may list directories of the run's own server, as with pg_ls_waldir. */
static void check_function(uint32_t id) {
  char *name = get_func_name(id);
  if (!name) return;
  if (MATCHES(name, "pg_read_*file*|pg_stat_file|pg_ls_dir|pg_file_*|lo_import|lo_export|pg_reload_conf"
                    "|pg_backup_start|pg_start_backup|pg_import_system_collations|autoprewarm_*")) {
    refuse(name, "omit it in this test");
  }
  pfree(name);
}

static void check_access(int access, uint32_t catalog, uint32_t id, int column, void *unused) {
  if (access == DROP) check_drop(catalog);
  if (access == FUNCTION_EXECUTE) check_function(id);
}

/* COPY and file_fdw use AllocateFile. So does the server, for its data and its installed files. */
FILE *fopen(const char *path, const char *mode) {
  Dl_info caller;
  if (confined && (path[0] == '/' || strstr(path, ".."))) {
    char installed[PATH_MAX];
    get_share_path(my_exec_path, installed);
    if ((mode[0] != 'r' || strncmp(path, installed, strlen(installed)) || strstr(path, ".."))
        && dladdr(__builtin_return_address(0), &caller) && caller.dli_sname
        && !strcmp(caller.dli_sname, "AllocateFile")) {
      refuse("a real file", "use COPY with STDIN or STDOUT");
    }
  }
  return ORIGINAL(fopen)(path, mode);
}

/* Even scripts cannot use dblink, foreign servers, or COPY with a program. */
int connect(int client, __CONST_SOCKADDR_ARG address, socklen_t length) {
  errno = EPERM;
  return -1;
}

FILE *popen(const char *command, const char *mode) {
  errno = EPERM;
  return NULL;
}

/* -------------------------------------------------------------------------------- the user test */

/* This user is no superuser, so that grants and row security apply to it. A container's user is one. */
static bool is_test(void) {
  uint32_t user;
  int context;
  GetUserIdAndSecContext(&user, &context);
  return user == TEST && context == 0;
}

/* No grant allows all extensions. After an error, the rollback restores the user. */
bool borrow_superuser(const char *command) {
  if (!MATCHES(command, "CREATE EXTENSION|ALTER EXTENSION") || !is_test() || superuser()) return false;
  SetUserIdAndSecContext(POSTGRES, LOCAL_USER_CHANGE);
  return true;
}

void return_superuser(void) {
  SetUserIdAndSecContext(TEST, 0);
}

static void add_hint(void *error) {
  if (geterrcode() == SQLSTATE_42501 && !refusing && is_test()) {
    errhint("If this needs a superuser, add &user=postgres to the JDBC URL.");
  }
  refusing = false;
}

void hook_rights(void) {
  confined = true;
  object_access_hook = check_access;
  emit_log_hook = add_hint;
}
