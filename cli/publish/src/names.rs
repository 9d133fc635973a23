//! `names.txt`: one name on each line, for `grep`.

use std::collections::BTreeSet;
use std::io::{self, Write as _};

use crate::lines::with_spaces;
use crate::pieces::Out;
use crate::proven::ProvenList;

pub(crate) fn write(proven: &ProvenList, out: &mut Out<'_>) -> io::Result<()> {
    out.entries(&proven.entries(), |entry, text| {
        let Some(standing) = proven.now(entry) else { return Ok(()) };
        let mut written = BTreeSet::new();
        let names = standing.part.subject.names.iter().map(|name| with_spaces(&name.full, standing.edition));
        names.filter(|name| written.insert(name.clone())).try_for_each(|name| writeln!(text, "{name}"))
    })
}
