package ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;

@Entity
class Account {
  @Id private int id;
  @ManyToOne private Customer customer;
  private long balance;

  long balance() {
    return balance;
  }

  /// An account may be overdrawn as long as the customer's other accounts cover it.
  boolean allows(int amount) {
    return amount >= 0 || customer.total() + amount >= 0;
  }

  void add(int amount) {
    balance += amount;
  }
}
