package ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Entry {
  @Id private String id;
  private String payment;
  private int accountId;
  private long amount;

  Entry() {}

  Entry(String id, String payment, int accountId, long amount) {
    this.id = id;
    this.payment = payment;
    this.accountId = accountId;
    this.amount = amount;
  }
}
