// release: org.apache.commons:commons-pool2:2.13.1
// options: --faults none
//
// finding: commons-pool-4
// seed:    44
// fails:   a borrower waits for an empty pool
// real:    RealPool.java evicted
// prints:  waiting 1, borrowed 0

/// A plain pool with an evictor, whose threads only borrow and return.
class EvictingPool {
  public static void main(String[] arguments) throws Exception {
    Borrowers.run("plain", Borrowers.Feature.EVICT);
  }
}
