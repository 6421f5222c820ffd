// release: org.apache.commons:commons-pool2:2.13.1
// options: --faults none
//
// finding: commons-pool-3
// seed:    4985
// fails:   a borrower waits for an idle pool
// real:    RealPool.java keyed
// prints:  waiting 1, borrowed 0

/// A keyed pool whose threads only borrow and return.
class BareKeyedPool {
  public static void main(String[] arguments) throws Exception {
    Borrowers.run("keyed");
  }
}
