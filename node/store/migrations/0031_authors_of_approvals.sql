-- The ids of the certificate or card with which it was requested, and of its intermediates. Earlier rows have none.
ALTER TABLE approval ADD COLUMN author_chain TEXT;
