-- What followers of the feed of records were shown. It has ids and keyed digests, and no text.
CREATE TABLE feed_step (
    -- A keyed digest of its follower and its content. A cursor is this number, encrypted.
    id      BIGINT PRIMARY KEY,
    -- The first step of its chain.
    chain   BIGINT NOT NULL,
    -- Only in a first step: when a cursor of the chain was last used.
    used_at BIGINT,
    step    BYTES NOT NULL
);
CREATE INDEX feed_step_by_chain ON feed_step (chain);
