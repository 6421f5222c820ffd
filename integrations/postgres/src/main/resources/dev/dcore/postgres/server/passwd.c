/* Preloaded into initdb, which insists on a name for its uid. Under "docker run -u" there is none. */
#include <pwd.h>

struct passwd *getpwuid(uid_t uid) {
  static struct passwd user = {.pw_name = "dcore", .pw_dir = "/"};
  user.pw_uid = uid;
  return &user;
}
