-- The position of the newest approval when people decided on a share. That approval and the earlier ones were requested
-- before the decision, and do not undo it.
ALTER TABLE share_taken_back ADD COLUMN newest_approval BIGINT NOT NULL DEFAULT 0;
ALTER TABLE record_share ADD COLUMN newest_approval BIGINT NOT NULL DEFAULT 0;

-- Nobody knows when these were taken back, so they count as later than every request.
UPDATE share_taken_back SET newest_approval = (SELECT COALESCE(MAX(position), 0) FROM approval);

UPDATE record_share SET newest_approval = (
    SELECT COALESCE(MAX(a.position), 0) FROM approval a
    WHERE a.state IN ('pending', 'running') AND a.created_at < record_share.at)
WHERE at > (SELECT MIN(created_at) FROM approval WHERE state IN ('pending', 'running'));
