public class Endless {
  public static void main(String[] arguments) throws Exception {
    while (true) {
      Thread.sleep(1);
    }
  }
}
