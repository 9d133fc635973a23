-- The lines of the file of erasures whose restriction this store has, or has a stand-in for.
CREATE TABLE known_restriction (
    -- The SHA-256 of the line, in hex.
    digest TEXT PRIMARY KEY
) CLUSTERED;

-- 1 if the party was expelled after the share was made.
ALTER TABLE record_share ADD COLUMN before_expulsion BIGINT NOT NULL DEFAULT 0;

-- The statistics would keep samples of keys that are destroyed later.
-- POSTGRES: ALTER TABLE record ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE copy ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE approval ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE judgement ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE answered_call ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE copy_retained ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE copy_consent ALTER COLUMN seal_key SET STATISTICS 0;
-- POSTGRES: ALTER TABLE recall_reason ALTER COLUMN seal_key SET STATISTICS 0;
