//! The table of the files in a published folder.

use std::io::{self, Write};

use crate::delta::{Tally, write_delta};
use crate::edition::Edition;
use crate::pieces::{Out, Pieces};
use crate::proven::ProvenList;
use crate::{contacts, csv, edges, feed, ftm, names, xlsx, xml};

/// The file that lists all other files.
pub const INDEX: &str = "index.json";
/// The list's proof: the export itself.
pub(crate) const PROOF: &str = "proof.json";

/// The members' addresses for the public. The file exists only if a member has given one, so that older folders stay the same.
pub(crate) const CONTACTS: &str = "contacts.json";

/// A file that is derived from the proof alone.
pub(crate) struct DerivedFile {
    pub(crate) name: &'static str,
    pub(crate) title: &'static str,
    pub(crate) media_type: &'static str,
    pub(crate) write: fn(&ProvenList, &mut Out<'_>) -> io::Result<()>,
}

/// The files that every folder has, except the index and the deltas.
const FILES: &[DerivedFile] = &[
    DerivedFile {
        name: PROOF,
        title: "The list's proof: every publication, the signed commands that it stands on, and the cosigned checkpoint",
        media_type: "application/json",
        write: |proven, out| out.write_all(proven.proof()),
    },
    DerivedFile {
        name: "entities.ftm.json",
        title: "FollowTheMoney entities, one a line",
        media_type: "application/json+ftm",
        write: ftm::write,
    },
    DerivedFile {
        name: "targets.simple.csv",
        title: "One row for each entry",
        media_type: "text/csv",
        write: csv::write,
    },
    DerivedFile { name: "names.txt", title: "Every name, one a line", media_type: "text/plain", write: names::write },
    DerivedFile { name: "list.xml", title: "The whole list as XML", media_type: "application/xml", write: xml::write },
    DerivedFile {
        name: "list.xsd",
        title: "The schema of list.xml",
        media_type: "application/xml",
        write: |proven, out| out.write_all(xml::schema(proven.edition()).as_bytes()),
    },
    DerivedFile {
        name: "list.xlsx",
        title: "The whole list for people, as a workbook",
        media_type: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        write: xlsx::write,
    },
    DerivedFile {
        name: "feed.atom",
        title: "What changed last, as a feed",
        media_type: "application/atom+xml",
        write: |proven, out| feed::write(proven, out),
    },
];

static LINKS_FILE: DerivedFile = DerivedFile {
    name: "links.csv",
    title: "One row for each link",
    media_type: "text/csv",
    write: |proven, out| edges::write_csv(proven, out),
};

static CONTACTS_FILE: DerivedFile = DerivedFile {
    name: CONTACTS,
    title: "Where the public writes to each member",
    media_type: "application/json",
    write: |proven, out| contacts::write(proven, out),
};

/// A file that the index names: one about the whole list, or the delta of that number between two positions.
pub(crate) enum Part {
    File(&'static DerivedFile),
    Delta(usize, (u64, u64)),
}

impl Part {
    /// Every file of a folder that has published these positions of a list.
    pub(crate) fn all(proven: &ProvenList, positions: &[u64]) -> Vec<Self> {
        // From the empty list to the first position, from there to the second, and so on.
        let from = std::iter::once(0).chain(positions.iter().copied());
        let deltas = (1..).zip(from.zip(positions.iter().copied())).map(|(number, span)| Self::Delta(number, span));
        let contacts = (!proven.contacts().is_empty()).then_some(&CONTACTS_FILE);
        let links = (proven.edition() >= Edition::Seventh).then_some(&LINKS_FILE);
        FILES.iter().chain(links).chain(contacts).map(Self::File).chain(deltas).collect()
    }

    pub(crate) fn name(&self) -> String {
        match self {
            Self::File(file) => file.name.to_owned(),
            Self::Delta(number, _) => format!("delta-{number}.json"),
        }
    }

    /// Writes the file, and returns the counts if it is a delta. Unchanged pieces are copied.
    pub(crate) fn write(&self, proven: &ProvenList, pieces: &Pieces<'_>, out: &mut dyn Write) -> io::Result<Tally> {
        match self {
            Self::File(file) => {
                pieces.write(file.name, out, |out| (file.write)(proven, out)).map(|()| Tally::default())
            }
            Self::Delta(_, (from, to)) => write_delta(proven, *from, *to, out),
        }
    }
}
