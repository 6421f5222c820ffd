public class Wrapped {
  static void parse() {
    throw new IllegalArgumentException("<img src=x onerror=failures.push(1)>");
  }

  public static void main(String[] arguments) {
    IO.println("name\tprice");
    try {
      parse();
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException("first\tcolumn\nsecond line " + "😀".repeat(1_500) + " end", e);
    }
  }
}
