-- The number up to which the party has everything, by its receipts and by the position from which it last resumed.
ALTER TABLE outbox_party ADD COLUMN acknowledged BIGINT NOT NULL DEFAULT 0;
UPDATE outbox_party SET acknowledged = (
    SELECT COALESCE(MAX(n.number), 0)
    FROM (SELECT party, MAX(last_number) AS number FROM outbox_receipt GROUP BY party
          UNION ALL SELECT party, number FROM outbox_taken_up) AS n
    WHERE n.party = outbox_party.party);

-- What the party may have got under this number before that became a retraction.
ALTER TABLE outbox_item ADD COLUMN replaced_version TEXT;
ALTER TABLE outbox_item ADD COLUMN replaced_level TEXT;

-- The records that people took back from one party, until they are shared with it again.
CREATE TABLE share_taken_back (
    party  TEXT NOT NULL,
    record TEXT NOT NULL,
    -- 1 while a retraction is due although no item shows that the party has the record, because items were lost.
    blind  BIGINT NOT NULL DEFAULT 0,
    PRIMARY KEY (party, record)
) CLUSTERED;

-- Copies that were replaced while they had to be retained: one for each version and view. Nobody can open them.
CREATE TABLE copy_retained (
    id         TEXT PRIMARY KEY,
    record     TEXT NOT NULL,
    version    TEXT NOT NULL,
    marking    BIGINT NOT NULL REFERENCES marking (id),
    arrived_at BIGINT NOT NULL,
    -- With the item, the proof of where it comes from.
    envelope   BYTES NOT NULL,
    leaf_index BIGINT NOT NULL,
    path       BYTES NOT NULL,
    seal_key   BYTES NOT NULL,
    -- Sealed: salt and item, as they were sent.
    item       BYTES NOT NULL
);
CREATE INDEX copy_retained_by_record ON copy_retained (record);

-- The consents to use in proceedings under which this member had a copy that was replaced or deleted since.
CREATE TABLE copy_consent (
    id         TEXT PRIMARY KEY,
    record     TEXT NOT NULL,
    marking    BIGINT NOT NULL REFERENCES marking (id),
    arrived_at BIGINT NOT NULL,
    seal_key   BYTES NOT NULL,
    -- Sealed: the court and the case.
    purpose    BYTES NOT NULL
);

-- Why a copy is not given up, and the signed answers that say so. These take the place of `copy_hold.because`, and
-- for such answers of `recall_received.reply` and `recall_party.envelope`. They are moved when the store is opened.
CREATE TABLE recall_reason (
    id       TEXT PRIMARY KEY,
    seal_key BYTES NOT NULL,
    -- Sealed.
    reason   BYTES NOT NULL
);
