-- 1 if the last import left out the columns that the list's format does not have. Unknown for earlier imports.
ALTER TABLE official_list ADD COLUMN has_only_official_columns BIGINT;
