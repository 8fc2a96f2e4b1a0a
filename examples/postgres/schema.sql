-- Run this as a superuser: psql -v password=PASSWORD -f schema.sql
CREATE ROLE balances LOGIN REPLICATION PASSWORD :'password';

-- The payments of each account are numbered 1, 2, 3 and so on, and are never changed.
CREATE TABLE payments (
    account text NOT NULL,
    number bigint NOT NULL,
    amount bigint NOT NULL,
    PRIMARY KEY (account, number)
);

-- The lock makes the payments of an account commit in the order of their numbers.
CREATE FUNCTION pay(to_account text, cents bigint) RETURNS void LANGUAGE sql AS $$
    SELECT pg_advisory_xact_lock(hashtext(to_account));
    INSERT INTO payments SELECT to_account, coalesce(max(number), 0) + 1, cents FROM payments WHERE account = to_account;
$$;

-- The job adds one row for each payment.
CREATE TABLE balances (
    account text NOT NULL,
    number bigint NOT NULL,
    balance bigint NOT NULL,
    label text NOT NULL,
    PRIMARY KEY (account, number)
);

CREATE PUBLICATION balances FOR TABLE payments WITH (publish = 'insert');
GRANT SELECT ON payments TO balances;
GRANT INSERT ON balances TO balances;
