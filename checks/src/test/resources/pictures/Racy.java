public class Racy {
  static int sold;

  static void sell() {
    sold++;
  }

  static void refund() {
    sold--;
  }

  public static void main(String[] arguments) throws Exception {
    dev.dcore.sim.program.Simulated.failOnRaces();
    Thread other = Thread.ofPlatform().name("other").start(Racy::refund);
    sell();
    other.join();
  }
}
