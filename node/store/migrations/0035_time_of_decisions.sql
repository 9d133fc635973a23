-- The latest time at which the node has decided what the party gets. A clock that is behind it has jumped back.
ALTER TABLE outbox_party ADD COLUMN decided_at BIGINT NOT NULL DEFAULT 0;
