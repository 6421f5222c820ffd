package shop;

public interface Till {
  final class Cash implements Till {
    public int sales;

    public Cash() {}

    public void sell() {
      sales++;
    }
  }
}
