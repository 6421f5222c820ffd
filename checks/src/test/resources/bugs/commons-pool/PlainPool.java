// release: org.apache.commons:commons-pool2:2.13.1
// options: --faults none
//
// finding: commons-pool-5
// seed:    87
// fails:   a borrower waits for a closed pool
// real:    RealPool.java closed
// prints:  waiting 1, borrowed 0
//
// finding: commons-pool-6
// seed:    15
// fails:   an object outlives the pool
// real:    RealPool.java leak
// prints:  created 2, destroyed 1

/// A plain pool, with features that the seed chooses.
class PlainPool {
  public static void main(String[] arguments) throws Exception {
    Borrowers.run("plain", Borrowers.someFeatures());
  }
}
