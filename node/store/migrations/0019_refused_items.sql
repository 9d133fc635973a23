-- The party has refused to store this item.
ALTER TABLE outbox_item ADD COLUMN refused BIGINT NOT NULL DEFAULT 0;

-- The partners' records whose last item this node has refused to store.
CREATE TABLE copy_refusal (
    record TEXT NOT NULL PRIMARY KEY,
    origin TEXT NOT NULL,
    number BIGINT NOT NULL
) CLUSTERED;
