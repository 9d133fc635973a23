-- The approval that is tabling the record. The record cannot be edited, withdrawn or erased meanwhile.
ALTER TABLE record ADD COLUMN tabling TEXT;
CREATE INDEX record_by_tabling ON record (tabling) WHERE tabling IS NOT NULL;

UPDATE record SET tabling = (
    SELECT MIN(a.id) FROM approval a
    WHERE a.kind = 'table' AND a.resource = record.id AND a.resource_version = record.version
        AND (a.state = 'running' OR (a.state = 'pending' AND a.outcome IS NOT NULL))
) WHERE state IN ('draft', 'shared') AND id IN (
    SELECT resource FROM approval WHERE kind = 'table' AND state IN ('pending', 'running')
);

-- `possible` or `happened`, if the approval has ended without an effect although an earlier attempt may have one.
ALTER TABLE approval ADD COLUMN late_effect TEXT;
-- Who approved that attempt.
ALTER TABLE approval ADD COLUMN attempted_by TEXT;
CREATE INDEX approval_unsettled ON approval (position)
    WHERE (state = 'pending' AND outcome IS NOT NULL) OR late_effect IS NOT NULL;

-- 1 if the item was submitted and not decided when its approval was refused.
ALTER TABLE approval_item ADD COLUMN is_stopped BIGINT NOT NULL DEFAULT 0;
