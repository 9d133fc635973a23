-- All that is stored about one own record and one party. A row no longer means that the record is shared: only
-- `decision` says so. `DATA-MODEL.md` has the states.
CREATE TABLE share (
    record             TEXT NOT NULL REFERENCES record (id),
    party              TEXT NOT NULL,
    -- 'none', 'shared' or 'taken_back'.
    decision           TEXT NOT NULL,
    -- When people decided, and the position of the newest approval then.
    at                 BIGINT,
    newest_approval    BIGINT NOT NULL DEFAULT 0,
    -- Only for 'shared'. `purpose` and `after_annulment` are sealed with the record's key.
    ends_at            BIGINT,
    onward             TEXT,
    purpose            BYTES,
    renewed_until      BIGINT,
    lost_take_back     BIGINT NOT NULL DEFAULT 0,
    cap_number         BIGINT,
    cap_level          TEXT,
    after_annulment    BYTES,
    before_expulsion   BIGINT NOT NULL DEFAULT 0,
    -- Only for 'taken_back'.
    blind              BIGINT NOT NULL DEFAULT 0,
    -- In every state: the pause after a restore, the reported copy, and the kept terms. The two byte columns are sealed.
    is_paused          BIGINT NOT NULL DEFAULT 0,
    reported_version   TEXT,
    reported_ends_at   BIGINT,
    reported_granted   BIGINT NOT NULL DEFAULT 0,
    reported_purpose   BYTES,
    is_ended_by_policy BIGINT NOT NULL DEFAULT 0,
    is_extended        BIGINT NOT NULL DEFAULT 0,
    kept               BYTES,
    PRIMARY KEY (record, party)
) CLUSTERED;

-- A taking back wins over a share.
INSERT INTO share (record, party, decision, at, newest_approval, blind)
SELECT b.record, b.party, 'taken_back', NULLIF(b.at, 0), b.newest_approval, b.blind
FROM share_taken_back b JOIN record r ON r.id = b.record;

INSERT INTO share (record, party, decision, at, newest_approval, ends_at, onward, purpose, lost_take_back, before_expulsion)
SELECT record, party, 'shared', at, newest_approval, ends_at, onward, purpose, lost_take_back, before_expulsion
FROM record_share WHERE 1 = 1
ON CONFLICT (record, party) DO NOTHING;

INSERT INTO share (record, party, decision, is_paused)
SELECT w.record, w.party, 'none', 1 FROM outbox_withheld w JOIN record r ON r.id = w.record WHERE 1 = 1
ON CONFLICT (record, party) DO UPDATE SET is_paused = 1;

INSERT INTO share (record, party, decision, reported_version, reported_ends_at, reported_granted, reported_purpose,
    is_ended_by_policy)
SELECT c.record, c.party, 'none', c.version, c.ends_at, c.granted, c.purpose, c.is_ended_by_policy
FROM lost_copy c JOIN record r ON r.id = c.record WHERE 1 = 1
ON CONFLICT (record, party) DO UPDATE
SET reported_version = excluded.reported_version, reported_ends_at = excluded.reported_ends_at,
    reported_granted = excluded.reported_granted, reported_purpose = excluded.reported_purpose,
    is_ended_by_policy = excluded.is_ended_by_policy;

DROP TABLE record_share;
DROP TABLE share_taken_back;
DROP TABLE outbox_withheld;
DROP TABLE lost_copy;

CREATE INDEX share_by_party ON share (party, decision, record);
CREATE INDEX share_paused ON share (party, record) WHERE is_paused = 1;
CREATE INDEX share_reported ON share (party, record) WHERE reported_version IS NOT NULL;
CREATE INDEX share_capped ON share (party, record) WHERE cap_number IS NOT NULL;
CREATE INDEX share_after_lost_take_back ON share (party, record) WHERE lost_take_back = 1;
CREATE INDEX share_by_grant ON share (onward) WHERE onward IS NOT NULL;

-- The notes `last_terms`, `share_cap` and `shared_again` are sealed, so the node moves them here at its next start. It
-- then also ends the shares that a restore has brought back without their erased grants.
INSERT INTO store_note (name, value) SELECT 'shares_to_complete', '' WHERE EXISTS (SELECT 1 FROM record);
