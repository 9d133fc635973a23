-- The file of erasures names a version of it that a restored store takes for the current one, or does not know.
ALTER TABLE record ADD COLUMN in_doubt BIGINT NOT NULL DEFAULT 0;

INSERT INTO store_note (name, value) SELECT 'doubts_to_find', '' WHERE EXISTS (SELECT 1 FROM record);

-- The policies that nobody has applied or confirmed since a loss was declared; under this member's own code, the
-- table of people.
CREATE TABLE policy_unconfirmed (
    party TEXT PRIMARY KEY
);
