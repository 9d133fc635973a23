-- 1 if a record was drafted for a key of a spreadsheet, whose digest outlasts its erasure. Unknown for earlier records.
ALTER TABLE record ADD COLUMN is_keyed BIGINT;
