-- The keys with which this member's people have connected.
CREATE TABLE used_key (
    -- As in the certificate, without the role.
    name TEXT NOT NULL,
    -- The SPIFFE id, which has the role, too.
    who  TEXT NOT NULL,
    port TEXT NOT NULL,
    -- JSON.
    uses TEXT NOT NULL,
    PRIMARY KEY (name, who, port)
) CLUSTERED;
