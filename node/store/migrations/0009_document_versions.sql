-- The version that a partner's node must read to get the record's present document.
ALTER TABLE record ADD COLUMN document_version BIGINT NOT NULL DEFAULT 1;

-- The exact kind of the document. If it is NULL, that of the record's id.
ALTER TABLE record_version ADD COLUMN document_kind TEXT;

-- The version that each partner's node named when it last opened an exchange.
CREATE TABLE partner_version (
    party            TEXT PRIMARY KEY,
    document_version BIGINT NOT NULL CHECK (document_version > 0)
);
