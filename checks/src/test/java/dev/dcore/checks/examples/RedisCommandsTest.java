package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.node.Application;
import dev.dcore.node.Group;
import dev.dcore.node.LocalCluster;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the example with a real `redis-server`.
@Tag("real-time")
@Needs("redis-server")
@Tag("soak")
class RedisCommandsTest {
  private static final Path SOURCES = Path.of("").toAbsolutePath().resolveSibling("examples/redis");
  private static final int PIPELINES = 60;
  private static final int PIPELINE = 50;

  /// Commands whose replies list their elements in no particular order.
  private static final Set<String> UNORDERED =
      Set.of("smembers", "hkeys", "hvals", "hgetall", "keys", "sinter", "sunion", "sdiff");

  /// Command templates. `$k` is a key, `$m` a member or field, `$v` a value, `$i` an integer, `$f`
  /// a float, `$s` a score bound and `$x` a lexicographic bound. `$n` is the key of a sorted set
  /// whose members all have the same score.
  private static final List<String> COMMANDS =
      """
      set $k $v|set $k $i|set $k $v nx|set $k $v xx get|set $k $v ex 100|set $k $v keepttl|get $k
      getset $k $v|getdel $k|getex $k persist|setnx $k $v|setex $k 100 $v|setex $k 0 $v|mget $k $k $k
      mset $k $v $k $v|mset $k $v $k|msetnx $k $v $k $v|incr $k|decr $k|incrby $k $i|decrby $k $i
      incrbyfloat $k $f|append $k $v|strlen $k|getrange $k $i $i|setrange $k $i $v|getbit $k $i
      setbit $k $i 1|setbit $k $i 2|bitcount $k|bitcount $k $i $i|substr $k 0 -1
      del $k|del $k $k|unlink $k|exists $k $k|type $k|expire $k 100|expire $k -1|expire $k 50 gt
      expire $k 200 nx|pexpire $k 100000|persist $k|rename $k $k|renamenx $k $k|keys *
      keys k[0-2]|dbsize|touch $k|randomkey x|select 0|select 99|ping|ping $v|echo $v|flushdb now
      hset $k $m $v|hset $k $m $v $m $v|hset $k $m|hmset $k $m $v|hsetnx $k $m $v|hget $k $m
      hmget $k $m $m|hgetall $k|hkeys $k|hvals $k|hlen $k|hdel $k $m $m|hexists $k $m|hstrlen $k $m
      hincrby $k $m $i|hincrbyfloat $k $m $f|hrandfield $k 0|hscan $k 0 count 100 match x
      lpush $k $m $m|rpush $k $m $m $m|lpushx $k $m|rpushx $k $m|lpop $k|rpop $k|lpop $k 2|rpop $k $i
      llen $k|lrange $k $i $i|lrange $k 0 -1|lindex $k $i|lset $k $i $m|ltrim $k $i $i|lrem $k $i $m
      linsert $k before $m $v|linsert $k after $m $v|lmove $k $k left right|rpoplpush $k $k
      lpos $k $m|lpos $k $m rank -1|lpos $k $m count 0|lpos $k $m rank 0|lmpop 2 $k $k left count 2
      sadd $k $m $m $m|srem $k $m $m|scard $k|sismember $k $m|smismember $k $m $m|smembers $k
      smove $k $k $m|sinter $k $k|sunion $k $k|sdiff $k $k|sinterstore $k $k $k|sunionstore $k $k $k
      sdiffstore $k $k $k|sintercard 2 $k $k|sintercard 2 $k $k limit 1|spop $k 0|srandmember $k 0
      zadd $k $f $m $f $m|zadd $k nx $f $m|zadd $k xx ch $f $m|zadd $k gt $f $m|zadd $k incr $f $m
      zadd $k $m $f|zincrby $k $f $m|zrem $k $m|zcard $k|zscore $k $m|zmscore $k $m $m|zrank $k $m
      zrevrank $k $m|zcount $k $s $s|zrange $k $i $i|zrange $k 0 -1 withscores|zrange $k $i $i rev
      zrange $k $s $s byscore|zrange $k $s $s byscore rev limit 0 2|zrevrange $k $i $i withscores
      zrangebyscore $k $s $s withscores limit 1 2|zrevrangebyscore $k $s $s|zrangebyscore $k x 1
      zrangebylex $n $x $x|zrevrangebylex $n $x $x|zlexcount $n $x $x|zremrangebyrank $k $i $i
      zadd $n 0 $m 0 $m|zremrangebylex $n - [b|zrange $n $x $x bylex limit 1 2
      zremrangebyscore $k $s $s|zpopmin $k|zpopmax $k 2|zrangestore $k $k 0 2
      zunionstore $k 2 $k $k|zinterstore $k 2 $k $k weights 2 1|zdiffstore $k 2 $k $k|zdiff 2 $k $k
      zunion 2 $k $k withscores aggregate max|zinter 2 $k $k withscores|zunion 0 $k|zunion 3 $k $k
      nosuch $v $v|get|get $k $k|multi|exec|exec|discard|watch $k|unwatch|set $k $v ex|lrange $k a b
      """
          .lines()
          .flatMap(line -> Arrays.stream(line.split("\\|")))
          .toList();

  /// Matches a command in the README's table. An entry with a space covers only part of a command.
  private static final Pattern COMMAND = Pattern.compile("`([A-Z]+)`");

  @TempDir private static Path directory;

  private static Child real;
  private static int realPort;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Path program = Programs.path("redis-server");
    realPort = ThisHost.freePorts(1).getFirst();
    List<String> command =
        new ArrayList<>(List.of(program.toString(), "--port", String.valueOf(realPort)));
    command.addAll(List.of("--bind", "127.0.0.1", "--save", "", "--dir", directory.toString()));
    real = Child.start("redis-server", command, directory.resolve("redis.log"));
    Application example =
        ApplicationFiles.load(List.of(SOURCES), directory.resolve("data"), 1)
            .applications()
            .getFirst();
    cluster =
        LocalCluster.start(
            1, node -> node.transport(TransportKind.IN_PROCESS).application(example));
    ExampleCluster.await("both serve", () -> address().contains(":") && accepts(realPort));
  }

  private static boolean accepts(int port) {
    try (RedisClient client = new RedisClient("127.0.0.1", port)) {
      return client.ask("ping").equals("PONG");
    } catch (IOException _) {
      return false;
    }
  }

  private static String address() {
    return cluster.node(1).applications().list().stream()
        .map(each -> each.state().equals("running") ? each.address() : "")
        .findFirst()
        .orElse("");
  }

  private static RedisClient example() throws IOException {
    String[] address = address().split(":", -1);
    return new RedisClient(address[0], Integer.parseInt(address[1]));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    if (real != null) {
      real.close();
    }
  }

  private static String drawn(String word, Random random) {
    return switch (word) {
      case "$k" -> "k" + random.nextInt(5);
      case "$n" -> "n" + random.nextInt(2);
      case "$m" -> String.valueOf((char) ('a' + random.nextInt(5)));
      case "$v" -> "v\r\n" + "é".repeat(random.nextInt(3)) + random.nextInt(100);
      case "$i" -> String.valueOf(random.nextInt(12) - 4);
      case "$f" -> String.valueOf((random.nextInt(40) - 20) / 4.0).replaceFirst("\\.0$", "");
      case "$s" ->
          random.nextInt(4) == 0
              ? List.of("-inf", "+inf").get(random.nextInt(2))
              : (random.nextBoolean() ? "" : "(") + (random.nextInt(12) - 6);
      case "$x" ->
          random.nextInt(4) == 0
              ? List.of("-", "+").get(random.nextInt(2))
              : (random.nextBoolean() ? "[" : "(") + (char) ('a' + random.nextInt(5));
      default -> word;
    };
  }

  /// Draws a command. It usually gets keys reserved for its data type, which exercises more
  /// behavior than a type error does.
  private static List<String> command(Random random) {
    String template = COMMANDS.get(random.nextInt(COMMANDS.size()));
    List<String> words = new ArrayList<>();
    char type = template.charAt(0);
    boolean own = "hlsz".indexOf(type) >= 0 && random.nextInt(8) > 0;
    for (String word : template.split(" ", -1)) {
      String value = drawn(word, random);
      words.add(own && word.equals("$k") && !template.startsWith("set") ? type + value : value);
    }
    return words;
  }

  /// Sorts unordered replies for comparison. In a transaction, every list is treated as unordered.
  private static Object comparable(List<String> command, Object reply) {
    String name = command.getFirst();
    if (reply instanceof RedisClient.Typed(char type, Object value)) {
      return type + comparable(command, value).toString();
    }
    if (!(reply instanceof List<?> list) || !(UNORDERED.contains(name) || name.equals("exec"))) {
      return String.valueOf(reply);
    }
    List<String> texts = new ArrayList<>();
    int step = name.equals("hgetall") ? 2 : 1;
    for (int i = 0; i < list.size(); i += step) {
      texts.add(
          name.equals("exec")
              ? comparable(List.of("keys"), list.get(i)).toString()
              : list.subList(i, i + step).toString());
    }
    return name.equals("exec") ? texts : texts.stream().sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void repliesMatchRedis(String protocol) throws Exception {
    long seed = Long.getLong("redis.seed", 1);
    Random random = new Random(seed);
    try (RedisClient expected = new RedisClient("127.0.0.1", realPort);
        RedisClient actual = example()) {
      assertEquals(
          expected.ask("hello", protocol).getClass(), actual.ask("hello", protocol).getClass());
      assertEquals("OK", expected.ask("flushall"));
      assertEquals("OK", actual.ask("flushall")); // Other tests leave keys.
      for (int i = 0; i < PIPELINES; i++) {
        List<List<String>> commands = new ArrayList<>();
        while (commands.size() < PIPELINE) {
          commands.add(command(random));
        }
        List<Object> theirs = expected.ask(commands);
        List<Object> ours = actual.ask(commands);
        for (int k = 0; k < PIPELINE; k++) {
          List<String> command = commands.get(k);
          int at = i * PIPELINE + k;
          assertEquals(
              comparable(command, theirs.get(k)),
              comparable(command, ours.get(k)),
              () -> "seed " + seed + ", command " + at + ": " + command);
        }
        assertSameLives(seed);
      }
    }
  }

  /// Compares TTLs with a tolerance, because the servers run each command at different times.
  private static void assertSameLives(long seed) throws IOException {
    try (RedisClient expected = new RedisClient("127.0.0.1", realPort);
        RedisClient actual = example()) {
      for (int i = 0; i < 5; i++) {
        String key = "k" + i;
        long theirs = (long) expected.ask("ttl", key);
        long ours = (long) actual.ask("ttl", key);
        boolean same = theirs < 0 ? ours == theirs : Math.abs(ours - theirs) < 20;
        assertTrue(same, () -> "seed " + seed + ", " + key + ": " + ours + ", not " + theirs);
      }
    }
  }

  @Test
  void manyRandomMembersOfALargeSetAreTaken() throws Exception {
    List<String> add = new ArrayList<>(List.of("sadd", "drawn"));
    for (int i = 0; i < 2_000; i++) {
      add.add("m" + i);
    }
    try (RedisClient client = example()) {
      assertEquals(2_000L, client.ask(add.toArray(new String[0])));
      assertEquals(15_000, ((List<?>) client.ask("srandmember", "drawn", "-15000")).size());
      assertEquals(1_900, Set.copyOf((List<?>) client.ask("spop", "drawn", "1900")).size());
      assertEquals(100L, client.ask("scard", "drawn"));
    }
  }

  @Test
  void aTransactionIsDroppedWhenAWatchedKeyHasChanged() throws Exception {
    try (RedisClient client = example();
        RedisClient other = example()) {
      for (boolean changed : List.of(false, true)) {
        assertEquals("OK", client.ask("watch", "seen"));
        if (changed) {
          assertEquals("OK", other.ask("set", "seen", "new"));
        }
        assertEquals("OK", client.ask("multi"));
        assertEquals("QUEUED", client.ask("incr", "times"));
        assertEquals(changed ? null : List.of(1L), client.ask("exec"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"del came", "rename came went", "flushdb", "exists came"})
  void aTransactionIsDroppedWhenAWatchedKeyWasCreatedAndDeleted(String removal) throws Exception {
    try (RedisClient client = example();
        RedisClient other = example()) {
      for (boolean came : List.of(true, false)) {
        assertEquals("OK", client.ask("watch", "came"));
        if (came) {
          assertEquals(
              "OK",
              other.ask("set", "came", "x", "px", removal.startsWith("exists") ? "1" : "600000"));
          var _ = other.ask(removal.split(" ", -1));
          while (other.ask("get", "came") != null) {
            Thread.onSpinWait();
          }
        }
        assertEquals("OK", client.ask("multi"));
        assertEquals(came ? null : List.of(), client.ask("exec"));
      }
    }
  }

  @Test
  void aPipelineThatFillsTheSocketInBothDirectionsIsAnswered() throws Exception {
    String value = "v".repeat(8_000);
    try (RedisClient client = example()) {
      List<Object> replies = client.ask(Collections.nCopies(3_000, List.of("echo", value)));
      assertTrue(replies.stream().allMatch(value::equals));
    }
  }

  @Test
  void aClientThatClosesItsSendingSideGetsAllReplies() throws Exception {
    try (RedisClient client = example()) {
      client.send("incr sent\r\n".repeat(5_000).getBytes(StandardCharsets.US_ASCII));
      client.closeSendingSide();
      for (long count = 1; count <= 5_000; count++) {
        assertEquals(count, client.read());
      }
      assertThrows(EOFException.class, client::read);
    }
  }

  @Test
  void implicitCommandsOfClientLibrariesGetRedisReplies() throws Exception {
    List<List<String>> commands =
        Stream.of(
                "auth default any",
                "auth other any",
                "auth any",
                "command info nosuch",
                "multi",
                "client setname me",
                "set bits foobar",
                "exec",
                "client getname",
                "bitcount bits 5 30 bit",
                "bitcount bits -9 -2 BIT",
                "bitcount bits 1 1 byte",
                "bitcount bits 1 1 word",
                "zadd stamps 1766745600123456800 a",
                "zscore stamps a")
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    try (RedisClient expected = new RedisClient("127.0.0.1", realPort);
        RedisClient actual = example()) {
      assertEquals(expected.ask(commands), actual.ask(commands));
      Object inTransaction =
          actual.ask(List.of(List.of("multi"), List.of("info"), List.of("exec")));
      assertTrue(inTransaction.toString().contains("redis_version"), inTransaction::toString);
    }
  }

  @Test
  void messagesReachChannelAndPatternSubscribers() throws Exception {
    try (RedisClient subscriber = example();
        RedisClient publisher = example()) {
      assertEquals(List.of("subscribe", "news", 1L), subscriber.ask("subscribe", "news"));
      assertEquals(List.of("psubscribe", "n*", 2L), subscriber.ask("psubscribe", "n*"));
      assertEquals(2L, publisher.ask("publish", "news", "one"));
      assertEquals(List.of("message", "news", "one"), subscriber.read());
      assertEquals(List.of("pmessage", "n*", "news", "one"), subscriber.read());
    }
  }

  @Test
  void aResp3SubscriberGetsPipelinedMessagesInOrderAndCanSendCommands() throws Exception {
    List<List<String>> messages =
        IntStream.range(0, 100).mapToObj(i -> List.of("publish", "typed", "m" + i)).toList();
    try (RedisClient subscriber = example();
        RedisClient publisher = example()) {
      var _ = subscriber.ask("hello", "3");
      assertEquals(pushed("subscribe", "typed", 1L), subscriber.ask("subscribe", "typed"));
      assertEquals(Collections.nCopies(100, 1L), publisher.ask(messages));
      for (List<String> each : messages) {
        assertEquals(pushed("message", "typed", each.getLast()), subscriber.read());
      }
      assertEquals(0L, subscriber.ask("exists", "typed"));
    }
  }

  private static RedisClient.Typed pushed(Object... parts) {
    return new RedisClient.Typed('>', List.of(parts));
  }

  /// Nothing else is written during the wait, so the replicated state's clock does not advance.
  @Test
  void aKeyExpiresOnTime() throws Exception {
    try (RedisClient client = example()) {
      assertEquals("OK", client.ask("set", "short", "life", "px", "100"));
      Thread.sleep(110);
      assertNull(client.ask("get", "short"));
    }
  }

  @Test
  void aKeyThatExpiresInCenturiesLeavesTheLogAlone() throws Exception {
    try (RedisClient client = example()) {
      assertEquals("OK", client.ask("set", "old", "age"));
      assertEquals(1L, client.ask("expire", "old", "9999999999"));
      Group store = cluster.node(1).group().orElseThrow();
      long before = store.status().get().state();
      Thread.sleep(500);
      long entries = store.status().get().state() - before;
      assertTrue(entries < 20, () -> entries + " entries");
      assertEquals(1L, client.ask("del", "old"));
    }
  }

  @Test
  void anOversizedRequestIsRefusedAndTheConnectionStaysOpen() throws Exception {
    String most = "x".repeat(512 << 10);
    try (RedisClient client = example()) {
      assertEquals("OK", client.ask("set", "large", most));
      List<Object> replies =
          client.ask(
              List.of(
                  List.of("set", "large", most + "x"),
                  List.of("rpush", "all", most, most),
                  List.of("strlen", "large")));
      assertTrue(replies.getFirst().toString().startsWith("-ERR the command is too large"));
      assertTrue(replies.get(1).toString().startsWith("-ERR the command is too large"));
      assertEquals((long) most.length(), replies.getLast());
      // More data than fits in one response from the store.
      for (long i = 1; i <= 6; i++) {
        assertEquals(i, client.ask("rpush", "all", most));
      }
      List<String> all = Collections.nCopies(6, most);
      assertEquals(all, client.ask("lrange", "all", "0", "-1"));
      List<String> write = List.of("set", "large", "");
      List<String> read = List.of("lrange", "all", "0", "-1");
      assertEquals(List.of("OK", all), client.ask(List.of(write, read)));
    }
  }

  @Test
  void theReadmeListsTheUnsupportedCommands() throws Exception {
    for (String line : Files.readAllLines(SOURCES.resolve("README.md"))) {
      String[] cells = line.split("\\|", -1);
      for (int i = 2; cells.length == 5 && i < 4; i++) {
        Matcher command = COMMAND.matcher(cells[i]);
        while (command.find()) {
          assertEquals(i == 3, isUnknown(command.group(1)), command.group(1));
        }
      }
    }
  }

  /// Sends the command with too many arguments, so that it has no effect.
  private static boolean isUnknown(String command) throws IOException {
    String none = "none";
    try (RedisClient client = example()) {
      return String.valueOf(client.ask(command, none, none, none, none, none, none, none))
          .startsWith("-ERR unknown command");
    }
  }
}
