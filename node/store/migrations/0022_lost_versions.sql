-- The versions that parties have proved to hold, and that a restored store has lost. A row counts while the last item
-- about its record and party has its version.
CREATE TABLE lost_copy (
    record  TEXT NOT NULL,
    party   TEXT NOT NULL,
    version TEXT NOT NULL,
    -- The terms of the copy: its end, and 1 if it is an onward release.
    ends_at BIGINT,
    granted BIGINT NOT NULL,
    PRIMARY KEY (record, party)
) CLUSTERED;

-- When people took it back; 0 if they have shared it again since. Earlier rows get the time of this step.
ALTER TABLE share_taken_back ADD COLUMN at BIGINT NOT NULL DEFAULT 0;
UPDATE share_taken_back SET at = SECONDS_NOW * 1000000;

-- `in_doubt` is 1 if a later version of the record is lost, and 2 once a person has saved it again.
CREATE INDEX record_in_doubt ON record (in_doubt, id) WHERE in_doubt > 0;

-- Earlier programs noted a lost version only as the last item of its party. That does not show all its terms, so the
-- party is asked again for its copies.
INSERT INTO lost_copy (record, party, version, ends_at, granted)
SELECT i.record, i.party, i.version, i.ends_at, CASE WHEN i.shown IS NULL THEN 0 ELSE 1 END
FROM outbox_taken_up t JOIN outbox_item i ON i.party = t.party AND i.number <= t.number JOIN record r ON r.id = i.record
WHERE i.version IS NOT NULL AND r.state <> 'withdrawn' AND r.recalled_at IS NULL
AND NOT EXISTS (SELECT 1 FROM record_version v WHERE v.record = i.record AND v.version = i.version)
AND NOT EXISTS (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number);
UPDATE record SET in_doubt = 1 WHERE id IN (
    SELECT r.id FROM lost_copy c JOIN record r ON r.id = c.record JOIN outbox_taken_up t ON t.party = c.party
    WHERE r.written_at <= COALESCE(t.answered_at, r.written_at));
UPDATE outbox_taken_up SET answered_at = NULL WHERE party IN (SELECT party FROM lost_copy);
DELETE FROM lost_copy
WHERE EXISTS (SELECT 1 FROM share_taken_back b WHERE b.record = lost_copy.record AND b.party = lost_copy.party);
