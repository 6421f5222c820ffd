import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Adds songs to a shared playlist, which is one object in a bucket. It runs on several machines.
class Playlist {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/add", Playlist::add));
  }

  static String add(String song) throws Exception {
    String grant;
    while ((grant = Web.post("http://locks/acquire")).equals("busy")) {
      Thread.sleep(500);
    }
    try {
      String songs = Web.get("http://bucket/get");
      if (!List.of(songs.split(",")).contains(song)) {
        Web.post("http://bucket/put?" + songs + "," + song);
      }
      return "added";
    } finally {
      Web.post("http://locks/release?" + grant);
    }
  }
}

/// Stands in for the lock service. A restart renews the current lease.
class Locks {
  static final Duration LEASE = Duration.ofSeconds(10);
  static final AtomicLong GRANTS = Simulated.shared("grants", AtomicLong.class);
  static final AtomicLong HOLDER = Simulated.shared("holder", AtomicLong.class);

  static long since = System.nanoTime();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/acquire", _ -> acquire(), "/release", grant -> HOLDER.compareAndSet(Long.parseLong(grant), 0)));
  }

  static synchronized Object acquire() {
    if (HOLDER.get() != 0 && System.nanoTime() - since < LEASE.toNanos()) {
      return "busy";
    }
    since = System.nanoTime();
    long grant = GRANTS.incrementAndGet();
    HOLDER.set(grant);
    return grant;
  }
}

/// Stands in for the object store.
class Bucket {
  static final Map<String, String> OBJECT = Simulated.shared("object", Map.class);

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/get", Bucket::get, "/put", Bucket::put));
  }

  static synchronized String get(String query) {
    return OBJECT.get("content");
  }

  static synchronized String put(String query) {
    OBJECT.put("content", query);
    return "stored";
  }
}

class PlaylistTest {
  @SimulatedTest(seeds = 20)
  void eachSongIsListed() throws Exception {
    Map<String, String> object = new ConcurrentHashMap<>(Map.of("content", "intro"));
    Simulated.share("object", object);
    Simulated.share("grants", new AtomicLong());
    Simulated.share("holder", new AtomicLong());
    Simulated.heal();
    Simulated.machine("locks").start(Locks.class).awaitPort(80);
    Simulated.machine("bucket").start(Bucket.class).awaitPort(80);
    Simulated.machine("east").start(Playlist.class).awaitPort(80);
    Simulated.machine("west").start(Playlist.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    List<String> added = new ArrayList<>();
    try (ExecutorService listeners = Executors.newFixedThreadPool(2)) {
      Future<List<String>> east = listeners.submit(() -> addSongs("east"));
      Future<List<String>> west = listeners.submit(() -> addSongs("west"));
      added.addAll(east.get());
      added.addAll(west.get());
    }

    Simulated.heal();
    List<String> listed = List.of(object.get("content").split(","));
    for (String song : added) {
      assert listed.contains(song) : song + " is not listed";
    }
  }

  static List<String> addSongs(String host) throws Exception {
    List<String> songs = IntStream.rangeClosed(1, 10).mapToObj(i -> host + "-song-" + i).toList();
    for (String song : songs) {
      Customer.post("http://" + host + "/add?" + song);
      Thread.sleep(2_000);
    }
    return songs;
  }
}
