import dev.dcore.sim.program.Simulated;

/// Simulates three members, and prints what one reads or why the run failed.
class Cluster {
  public static void main(String[] arguments) {
    StringBuilder read = new StringBuilder("read ");
    try {
      Simulated.run(1, 3, _ -> {}, cluster -> {
        Simulated.heal();
        cluster.node(1).keyValues().put("greeting", "hello");
        read.append(cluster.node(2).keyValues().get("greeting").orElseThrow());
      });
      IO.println(read);
    } catch (AssertionError failure) {
      IO.println(failure.getMessage());
    }
  }
}
