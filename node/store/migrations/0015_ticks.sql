-- What people have done outside comity, and ticked off.
CREATE TABLE tick (
    tick      TEXT NOT NULL,
    -- The name of the person whose own task it is. Empty if it is the ministry's.
    person    TEXT NOT NULL,
    -- The id of a recall, a delisting request or an entry.
    about     TEXT NOT NULL,
    ticked_by TEXT NOT NULL,
    ticked_at BIGINT NOT NULL,
    PRIMARY KEY (tick, person, about)
) CLUSTERED;

-- Earlier versions ended such tasks by themselves. Those that had ended by now stay ended.
INSERT INTO store_note (name, value) VALUES ('ticks_since', CAST(SECONDS_NOW AS TEXT));
