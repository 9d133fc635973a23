-- Every start page counts these. With a plain `kind`, SQLite would prefer `record_by_kind` and read every row.
CREATE INDEX record_untabled ON record (marking, author, state, id, written_at)
    WHERE kind || '' = 'proposal' AND state IN ('draft', 'shared') AND recalled_at IS NULL AND LENGTH(seal_key) > 0;
