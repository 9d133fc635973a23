-- The file of erasures names a version of it that a restored store takes for the current one, or does not know.
ALTER TABLE record ADD COLUMN in_doubt BIGINT NOT NULL DEFAULT 0;

-- The policies that nobody has applied or confirmed since a loss was declared; under this member's own code, the
-- table of people.
CREATE TABLE policy_unconfirmed (
    party TEXT PRIMARY KEY
);
