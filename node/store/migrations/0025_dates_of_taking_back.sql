-- Step 22 dated each earlier taking back with the whole second in which it ran. In a backup that is the time of the
-- restore, so the taking back seemed later than every share that the store has lost. It was made by the newest leaf.
UPDATE share_taken_back SET at = (SELECT MICROS_OF_LEAF FROM access_leaf ORDER BY n DESC LIMIT 1)
WHERE at % 1000000 = 0 AND at > (SELECT MICROS_OF_LEAF FROM access_leaf ORDER BY n DESC LIMIT 1);
