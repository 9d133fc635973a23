-- What is known of an imported list besides its snapshots.
CREATE TABLE official_list (
    list         TEXT NOT NULL PRIMARY KEY,
    -- Its last import, even if that changed nothing.
    imported_at  BIGINT NOT NULL,
    -- What that import could not read: 'records', 'details' or nothing.
    unread       TEXT,
    -- 1 or 0. Nothing if no person has decided it.
    is_retired   BIGINT,
    -- Nothing for the default.
    max_age_days BIGINT
);

INSERT INTO official_list (list, imported_at) SELECT list, MAX(at) FROM list_snapshot GROUP BY list;
