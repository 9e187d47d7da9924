-- This is pgbench's transaction. It is not idempotent, and the ledger shows whether it was lost or applied twice.
\set number :number + 1
\set account random(1, 1000)
BEGIN;
UPDATE accounts SET balance = balance + 1 WHERE id = :account;
INSERT INTO ledger (run, number) VALUES (:run, :number);
COMMIT;
