-- This member's groups of partners. Lists are codes with commas between them.
CREATE TABLE party_group (
    name          TEXT PRIMARY KEY,
    -- Empty for the group `all`, which follows from the roster.
    members       TEXT NOT NULL,
    -- The policy that was last applied to the group. Its text is in policy_version.
    policy_sha256 BYTES,
    -- The parties that got that policy, or were decided not to get it.
    decided       TEXT NOT NULL
);
