-- The signed time of the page that first carried the text of a question, opinion or reply, in either direction.
CREATE TABLE message_time (
    record      TEXT NOT NULL,
    version     TEXT NOT NULL,
    -- The receiver of an own record, or the originator of a received one.
    party       TEXT NOT NULL,
    -- The number of the item, if this node sent it.
    number      BIGINT,
    released_at BIGINT NOT NULL,
    PRIMARY KEY (record, version, party)
) CLUSTERED;

-- When its originator replaced or retracted a copy.
ALTER TABLE former_marking ADD COLUMN ended_at BIGINT;
CREATE INDEX former_marking_by_end ON former_marking (ended_at) WHERE ended_at IS NOT NULL;
