import module java.base;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.*;

/// One user's access to a room. Each change is a transaction on the replicated store, so
/// permissions are checked against the current state, whichever agent handles the request.
///
/// ```text
/// chat/user/NAME                      the user's proof: a hash of the secret
/// chat/last/ROOM                      number of the last message
/// chat/sent/ROOM/NAME/ID              number of the message that was sent with this id
/// chat/changed/ROOM/NAME/NUMBER/ID    this change of a message has taken effect
/// chat/room/ROOM/message/NUMBER       Message
/// chat/room/ROOM/role/NAME            one of ROLES, unless it is "member"
/// chat/room/ROOM/presence/NAME/LEASE  a device of this person
/// ```
record Room(TextKeyValues store, String name, String user, String proof) {
  private static final int ROOMS_MAX = 1_000;

  /// The presence lease. It is renewed every five seconds, so at least ten always remain.
  private static final Duration PRESENCE = Duration.ofSeconds(15);

  /// In ascending rank. Each role has the rights of those before it, and outranks them.
  static final List<String> ROLES = List.of("banned", "reader", "member", "moderator", "owner");

  /// @param note `edited`, or `deleted by` a person
  record Message(long message, String at, String by, String text, String note) {}

  static void require(boolean condition, int status, String why) throws RequestRefused {
    if (!condition) {
      throw new RequestRefused(status, why);
    }
  }

  String key(String rest) {
    return "chat/room/" + name + "/" + rest;
  }

  String message(long number) {
    return key("message/%010d".formatted(number));
  }

  private int rank(TextTransaction keys, String person) throws Exception {
    return ROLES.indexOf(keys.get(key("role/" + person)).orElse("member"));
  }

  /// Authenticates the user, and returns their index in ROLES. The first use of a name registers
  /// its secret, and the first user of a room becomes its owner.
  private int enter(TextTransaction keys, String leastRole) throws Exception {
    Optional<String> known = keys.get("chat/user/" + user);
    require(known.orElse(proof).equals(proof), 401, "the name " + user + " has another secret");
    if (known.isEmpty()) {
      keys.put("chat/user/" + user, proof);
    }
    if (keys.get("chat/last/" + name).isEmpty()) {
      int rooms = Integer.parseInt(keys.get("chat/rooms").orElse("0"));
      require(rooms < ROOMS_MAX, 403, "there are " + rooms + " rooms, which is the limit");
      keys.put("chat/rooms", "" + (rooms + 1));
      keys.put("chat/last/" + name, "0");
      keys.put(key("role/" + user), "owner");
    }
    int rank = rank(keys, user);
    String lacks = user + " is " + ROLES.get(rank) + " in " + name + ": this needs a " + leastRole;
    require(rank >= ROLES.indexOf(leastRole), 403, lacks);
    return rank;
  }

  Room enter() throws Exception {
    store.transact(keys -> enter(keys, "reader"));
    return this;
  }

  /// Returns a lease for the presence of one device.
  KeptLease arrive() throws Exception {
    return store.lease(PRESENCE);
  }

  /// @param id an idempotency key: a retry with the same id returns the same message number
  long post(String id, String text) throws Exception {
    return store.transact(
        keys -> {
          enter(keys, "member");
          String sent = "chat/sent/" + name + "/" + user + "/" + id;
          long last = Long.parseLong(keys.get("chat/last/" + name).orElseThrow());
          long number = Long.parseLong(keys.get(sent).orElse("" + (last + 1)));
          if (number > last) {
            String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
            keys.put("chat/last/" + name, "" + number);
            keys.put(sent, "" + number);
            keys.put(message(number), JSON.std.asString(new Message(number, now, user, text, "")));
          }
          return number;
        });
  }

  /// @param id an idempotency key: a late copy of the request cannot undo a later edit
  /// @param text empty to delete the message, which moderators can do, too
  long change(String id, long number, String text) throws Exception {
    return store.transact(
        keys -> {
          int rank = enter(keys, "member");
          String done = "chat/changed/" + name + "/" + user + "/" + number + "/" + id;
          if (keys.get(done).isPresent()) {
            return number;
          }
          Optional<String> found = keys.get(message(number));
          require(found.isPresent(), 404, "there is no message " + number + " in " + name);
          Message old = JSON.std.beanFrom(Message.class, found.get());
          boolean moderates = text.isEmpty() && rank > 2 && rank > rank(keys, old.by);
          require(
              moderates || old.by.equals(user), 403, "message " + number + " belongs to " + old.by);
          require(!old.text.isEmpty(), 410, "message " + number + " is deleted");
          String note = text.isEmpty() ? "deleted by " + user : "edited";
          Message changed = new Message(number, old.at, old.by, text, note);
          keys.put(message(number), JSON.std.asString(changed));
          keys.put(done, "");
          return number;
        });
  }

  String appoint(String person, String role) throws Exception {
    return store.transact(
        keys -> {
          int rank = enter(keys, "moderator");
          int next = ROLES.indexOf(role);
          require(next >= 0, 400, "a role is one of " + String.join(", ", ROLES));
          require(keys.get("chat/user/" + person).isPresent(), 404, "there is no user " + person);
          boolean may = rank > rank(keys, person) && (rank > next || rank == 4);
          require(may, 403, "as " + ROLES.get(rank) + " you cannot make " + person + " " + role);
          keys.put(key("role/" + person), role);
          return role;
        });
  }
}
