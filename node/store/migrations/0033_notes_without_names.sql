-- A petitioner's name was stored before its request. If that then failed, nothing could erase the name.
DELETE FROM judgement WHERE kind = 'delisting_wrote' AND NOT EXISTS (SELECT 1 FROM record r WHERE r.id = judgement.matter);

-- The notes on gaps are sealed, so the node removes the subjects' names from them at its next start.
INSERT INTO store_note (name, value)
SELECT 'gap_notes_have_names', '' WHERE EXISTS (SELECT 1 FROM judgement WHERE kind = 'gap');
