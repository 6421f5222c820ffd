import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Keeps photos in an object store, and their names in the database.
class Albums {
  static final String SCHEMA = "create table photo (name text primary key, blob text)";

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/upload", Albums::upload, "/view", Albums::view));
  }

  static String upload(String photo) throws Exception {
    String blob = UUID.randomUUID().toString();
    Web.post("http://blobs/put?" + blob);
    try {
      Sql.run("insert into photo values (?, ?) on conflict do nothing", photo, blob);
    } catch (Exception e) {
      Web.post("http://blobs/delete?" + blob);
      throw e;
    }
    return "uploaded";
  }

  static String view(String photo) throws Exception {
    return Web.get("http://blobs/get?" + Sql.run("select blob from photo where name = ?", photo).getFirst());
  }
}

/// Stands in for the object store.
class Blobs {
  public static void main(String[] arguments) throws IOException {
    Set<String> blobs = Simulated.shared("blobs", Set.class);
    Web.serve(Map.of("/put", blobs::add, "/delete", blobs::remove, "/get", blob -> blobs.contains(blob) ? "image" : "missing"));
  }
}

class AlbumsTest {
  @SimulatedTest(seeds = 20)
  void eachPhotoCanBeViewed() throws Exception {
    Simulated.share("blobs", new ConcurrentSkipListSet<String>());
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Albums.SCHEMA).start().jdbcUrl();
    Simulated.machine("blobs").start(Blobs.class).awaitPort(80);
    Simulated.machine("albums").environment("DATABASE_URL", url).start(Albums.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int photo = 1; photo <= 20; photo++) {
      Customer.post("http://albums/upload?" + photo);
      Thread.sleep(1_000);
      String page = Customer.get("http://albums/view?" + photo);
      assert page.equals("image") : "photo " + photo + " is " + page;
    }
  }
}
