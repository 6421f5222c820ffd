import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;

/// Enrols students in courses that have few seats.
class Courses {
  static final int SEATS = 2;
  static final String SCHEMA = "create table enrolment (course text, student text, primary key (course, student))";

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of(
        "/enrol", query -> enrol(query.split(",")[0], query.split(",")[1]),
        "/size", course -> students(course).size()));
  }

  static String enrol(String course, String student) throws Exception {
    Sql.transaction(() -> {
      if (students(course).size() < SEATS) {
        Sql.run("insert into enrolment values (?, ?) on conflict do nothing", course, student);
      }
    });
    return students(course).contains(student) ? "enrolled" : "full";
  }

  static List<String> students(String course) throws Exception {
    return Sql.run("select student from enrolment where course = ?", course);
  }
}

class CoursesTest {
  @SimulatedTest(seeds = 20)
  void popularCoursesFillTheirSeats() throws Exception {
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Courses.SCHEMA).start().jdbcUrl();
    Simulated.machine("courses").environment("DATABASE_URL", url).start(Courses.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    Set<String> courses = new ConcurrentSkipListSet<>();
    SimulatedClient.run(10, n -> courses.add(apply(n, "ann")), n -> courses.add(apply(n, "bob")), n -> courses.add(apply(n, "eve")));

    Simulated.heal();
    for (String course : courses) {
      int size = Integer.parseInt(Customer.get("http://courses/size?" + course));
      assert size == Courses.SEATS : course + " has " + size + " students";
    }
  }

  static String apply(int round, String student) throws Exception {
    String course = "course-" + round;
    Customer.post("http://courses/enrol?" + course + "," + student);
    return course;
  }
}
