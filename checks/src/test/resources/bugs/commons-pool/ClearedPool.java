// release: org.apache.commons:commons-pool2:2.13.1
// options: --faults none
//
// finding: commons-pool-2
// seed:    65
// fails:   the pool destroys an object twice
// real:    RealPool.java twice
// prints:  created 1, destroyed 2, then lent 2 of at most 1

/// A plain pool with an evictor and validation, whose threads also clear it.
class ClearedPool {
  public static void main(String[] arguments) throws Exception {
    Borrowers.run(
        "plain", Borrowers.Feature.EVICT, Borrowers.Feature.VALIDATE, Borrowers.Feature.CLEAR);
  }
}
