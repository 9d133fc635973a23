//! What the backup, its rehearsal and the doctor need of a store that another process may be using.
//! It uses `database` and `encryption`.

pub(crate) mod contents;
pub(crate) mod damage;
pub(crate) mod dump_scope;
pub(crate) mod inspect;
pub(crate) mod libpq;
pub(crate) mod rehearsal;
pub(crate) mod scratch;
pub(crate) mod snapshot;
