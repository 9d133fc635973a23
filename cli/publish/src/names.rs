//! `names.txt`: one name on each line, for `grep`.

use std::collections::BTreeSet;
use std::io::{self, Write as _};

use crate::pieces::Out;
use crate::proven::Proven;

pub(crate) fn write(proven: &Proven, out: &mut Out<'_>) -> io::Result<()> {
    out.entries(&proven.entries(), |entry, text| {
        let Some(standing) = proven.now(entry) else { return Ok(()) };
        let mut written = BTreeSet::new();
        let mut names = standing.part.subject.names.iter().filter(|name| written.insert(&name.full));
        names.try_for_each(|name| writeln!(text, "{}", name.full))
    })
}
