package ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.List;

@Entity
class Customer {
  @Id private int id;

  @OneToMany(mappedBy = "customer")
  private List<Account> accounts;

  long total() {
    return accounts.stream().mapToLong(Account::balance).sum();
  }
}
