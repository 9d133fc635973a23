-- The originators that have not said since this store was restored that it has all their changes. Their copies are hidden.
CREATE TABLE copy_unconfirmed (
    origin TEXT PRIMARY KEY
);
