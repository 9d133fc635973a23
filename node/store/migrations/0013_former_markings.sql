-- The version and the marking of a copy. For rows from before this step, they are filled in when the store is opened.
ALTER TABLE copy ADD COLUMN version TEXT;
ALTER TABLE copy ADD COLUMN marking BIGINT REFERENCES marking (id);

DROP INDEX copy_by_page;
CREATE INDEX copy_by_page ON copy (origin, page, retained, marking);

-- A partner's marking can be longer than a key in a B-tree of PostgreSQL.
-- POSTGRES: ALTER TABLE marking DROP CONSTRAINT marking_text_key;
-- POSTGRES: CREATE INDEX marking_by_text ON marking USING hash (text);

-- The markings of replaced versions of own records, and of replaced or deleted copies.
CREATE TABLE former_marking (
    record  TEXT NOT NULL,
    -- When the version was written or received.
    since   BIGINT NOT NULL,
    version TEXT NOT NULL,
    marking BIGINT NOT NULL REFERENCES marking (id),
    PRIMARY KEY (record, since, version)
) CLUSTERED;

INSERT INTO store_note (name, value)
SELECT 'markings_to_fill', '' WHERE EXISTS (SELECT 1 FROM record) OR EXISTS (SELECT 1 FROM copy);

-- The digest of the text that the approval's entry had at the decision.
ALTER TABLE approval ADD COLUMN entry_text BYTES;
