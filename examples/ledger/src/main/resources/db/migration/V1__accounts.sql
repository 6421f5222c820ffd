CREATE TABLE customer (id INT PRIMARY KEY);

CREATE TABLE account (
  id INT PRIMARY KEY,
  customer_id INT NOT NULL REFERENCES customer,
  balance BIGINT NOT NULL
);
CREATE INDEX ON account (customer_id);

CREATE TABLE entry (
  id TEXT PRIMARY KEY,
  payment TEXT NOT NULL,
  account_id INT NOT NULL REFERENCES account,
  amount BIGINT NOT NULL
);
