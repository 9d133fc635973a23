-- When the copy arrived as it is, its links aside. For rows from before this step, that of their page counts.
ALTER TABLE copy ADD COLUMN arrived_at BIGINT;
