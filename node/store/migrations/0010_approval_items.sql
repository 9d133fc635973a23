-- The items of a set that are struck or approved. An item without a row waits.
CREATE TABLE approval_item (
    approval TEXT NOT NULL REFERENCES approval (id),
    number   BIGINT NOT NULL,
    state    TEXT NOT NULL CHECK (state IN ('submitted', 'done', 'not_done', 'struck')),
    -- Sealed with the key of the approval.
    outcome  BYTES,
    PRIMARY KEY (approval, number)
) CLUSTERED;

-- One signature of each person for each item: the last one that they gave.
CREATE TABLE approval_item_signature (
    approval TEXT NOT NULL REFERENCES approval (id),
    person   TEXT NOT NULL,
    number   BIGINT NOT NULL,
    keyid    TEXT NOT NULL,
    sig      BYTES NOT NULL,
    at       BIGINT NOT NULL,
    PRIMARY KEY (approval, person, number)
) CLUSTERED;
