-- The title, sealed with the key of its record, so that a search need not read the document. It is NULL until a
-- search has read a record from before this migration, or a copy.
ALTER TABLE record ADD COLUMN title BYTES;
ALTER TABLE copy ADD COLUMN title BYTES;
