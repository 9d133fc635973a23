-- A row of `lost_copy` with the present version of its record stands for a share that the store has lost. Only such a
-- row has the purpose of its grant, which is sealed with the record's key.
ALTER TABLE lost_copy ADD COLUMN purpose BYTES;
-- 1 once the policy has taken that copy from the party.
ALTER TABLE lost_copy ADD COLUMN is_ended_by_policy BIGINT NOT NULL DEFAULT 0;

-- 1 if the record was taken back from the party before a restore, and that became known only after this share.
-- 2 once people have shared it again in that knowledge.
ALTER TABLE record_share ADD COLUMN lost_take_back BIGINT NOT NULL DEFAULT 0;
CREATE INDEX share_after_lost_take_back ON record_share (record, party) WHERE lost_take_back = 1;
