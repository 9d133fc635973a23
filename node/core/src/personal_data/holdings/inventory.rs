//! Every text that people or partners can store in a node.
//!
//! The search, its "not searched" and the table in `docs/reference/personal-data.md` follow this list. A test writes through
//! every field of every call, and fails for a text that lies anywhere else.

use super::{NotSearched, Place};

/// One kind of stored text. Its words are Markdown, for the manual.
#[derive(Debug)]
pub struct StoredTextKind {
    /// The texts.
    pub what: &'static str,
    /// Who has them.
    pub home: Home,
    /// Each is a table, `TABLE:KIND` for some of its rows, or a file or folder of the node.
    pub tables: &'static [&'static str],
    /// Whether they are encrypted there.
    pub is_sealed: bool,
    /// What a search for a name does with them.
    pub search: Search,
    /// What removes them.
    pub removed_by: &'static str,
}

/// Who has a text.
#[derive(Debug, Clone, Copy)]
pub enum Home {
    /// This member's node.
    Store,
    /// Every member's node.
    List,
    /// No node.
    Outside,
}

/// How the answer to a search accounts for a text.
#[derive(Debug)]
pub enum Search {
    /// It is read, and a name in it gives a holding.
    Finds(Place),
    /// The answer says that it was not read.
    Skips(NotSearched),
}

/// In the order of the answer.
pub static INVENTORY: &[StoredTextKind] = &[
    StoredTextKind {
        what: "your records with all their versions, the conditions on evidence, who asked for a delisting",
        home: Home::Store,
        tables: &["record", "record_version", "share", "judgement:conditions", "judgement:delisting_wrote"],
        is_sealed: true,
        search: Search::Finds(Place::OwnRecord),
        removed_by: "[erasing](../how-to/erase-record.md) the record. A withdrawal or a recall does not",
    },
    StoredTextKind {
        what: "why a partner keeps a recalled record",
        home: Home::Store,
        tables: &["recall_reason:answer"],
        is_sealed: true,
        search: Search::Finds(Place::OwnRecord),
        removed_by: "erasing the record",
    },
    StoredTextKind {
        what: "partners' records",
        home: Home::Store,
        tables: &["copy", "copy_retained"],
        is_sealed: true,
        search: Search::Finds(Place::PartnerCopy),
        removed_by: "the partner's withdrawal or recall, or the end of the release, unless you \
            [retain](../how-to/retain-copy.md) the copy",
    },
    StoredTextKind {
        what: "copies that you retain after a recall",
        home: Home::Store,
        tables: &["copy:recalled", "copy_retained:recalled"],
        is_sealed: true,
        search: Search::Skips(NotSearched::ClosedCopies),
        removed_by: "ending the retention",
    },
    StoredTextKind {
        what: "the court and case of a partner's former consent",
        home: Home::Store,
        tables: &["copy_consent"],
        is_sealed: true,
        search: Search::Skips(NotSearched::ClosedCopies),
        removed_by: "nothing, so that you can tell that court",
    },
    StoredTextKind {
        what: "entries with their earlier texts, and the statements of adopted motions",
        home: Home::List,
        tables: &["public_text"],
        is_sealed: false,
        search: Search::Finds(Place::Entry),
        removed_by: "an [annulment](../how-to/annul-entry.md) or a \
            [motion](../how-to/erase-earlier-texts.md). A delisting does not",
    },
    StoredTextKind {
        what: "the text of a ballot that is not adopted",
        home: Home::List,
        tables: &["public_text"],
        is_sealed: false,
        search: Search::Finds(Place::Ballot),
        removed_by: "the end of the ballot",
    },
    StoredTextKind {
        what: "measures, and the reasons for holds, objections and votes",
        home: Home::List,
        tables: &["command", "raft_log"],
        is_sealed: false,
        search: Search::Finds(Place::Ballot),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "names and numbers of imported official lists",
        home: Home::Store,
        tables: &["designation"],
        is_sealed: false,
        search: Search::Finds(Place::OfficialList),
        removed_by: "nothing, also for a retired list",
    },
    StoredTextKind {
        what: "approvals, with your reasons for keeping a partner's record",
        home: Home::Store,
        tables: &["approval", "approval_item", "recall_reason"],
        is_sealed: true,
        search: Search::Finds(Place::Approval),
        removed_by: "erasing your record that they are about. A name from a ballot or an entry goes with \
            that text. Those reasons and other texts stay",
    },
    StoredTextKind {
        what: "the reasons of your reviews",
        home: Home::Store,
        tables: &["judgement:review_reasons"],
        is_sealed: true,
        search: Search::Finds(Place::Approval),
        removed_by: "`comity personal-data erase APPROVAL`",
    },
    StoredTextKind {
        what: "the scope, your decisions on gaps and matches",
        home: Home::Store,
        tables: &["judgement:scope", "judgement:gap", "judgement:match"],
        is_sealed: true,
        search: Search::Skips(NotSearched::Decisions),
        removed_by: "an annulment removes the decisions on that entry's gaps. The others stay",
    },
    StoredTextKind {
        what: "other fields and earlier versions of official lists",
        home: Home::Store,
        tables: &["designation", "list_snapshot", "official_list"],
        is_sealed: false,
        search: Search::Skips(NotSearched::OfficialTexts),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "[dossiers](dossiers.md), exports, spreadsheets, printouts",
        home: Home::Outside,
        tables: &[],
        is_sealed: false,
        search: Search::Skips(NotSearched::Files),
        removed_by: "whoever has them",
    },
    StoredTextKind {
        what: "[backups](backups.md)",
        home: Home::Outside,
        tables: &[],
        is_sealed: true,
        search: Search::Skips(NotSearched::Files),
        removed_by: "`store.backup_days` (30). Delete copies on other machines yourself",
    },
    StoredTextKind {
        what: "policies, markings, groups, the table of people, pinned keys",
        home: Home::Store,
        tables: &["policy_version", "policies", "marking", "recall_received", "party_group", "pins", "store_note"],
        is_sealed: false,
        search: Search::Skips(NotSearched::Administration),
        removed_by: "nothing: earlier versions stay",
    },
    StoredTextKind {
        what: "the approvals of those, and of a declared loss",
        home: Home::Store,
        tables: &["approval:policy", "approval:restore"],
        is_sealed: true,
        search: Search::Skips(NotSearched::Administration),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "the access log and its [archives](access-log.md#archives): ids, each \
            dossier's authority, an administrator's reasons",
        home: Home::Store,
        tables: &["access_leaf", "access_key"],
        is_sealed: false,
        search: Search::Skips(NotSearched::Logs),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "replaced votes and refused commands",
        home: Home::List,
        tables: &["command", "raft_log"],
        is_sealed: false,
        search: Search::Skips(NotSearched::Logs),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "stored answers to requests",
        home: Home::Store,
        tables: &["answered_call"],
        is_sealed: true,
        search: Search::Skips(NotSearched::Bookkeeping),
        removed_by: "30 days, or erasing their record",
    },
    StoredTextKind {
        what: "the ids that programs gave their requests, and the names of exports",
        home: Home::Store,
        tables: &["record", "approval_request", "judgement:exported"],
        is_sealed: false,
        search: Search::Skips(NotSearched::Bookkeeping),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "keyed digests of the names, numbers and official records of an annulled subject, so that nobody relists \
            it unnoticed. Whoever can draft or search can test a guess",
        home: Home::Store,
        tables: &[],
        is_sealed: true,
        search: Search::Finds(Place::Entry),
        removed_by: "nothing",
    },
    StoredTextKind {
        what: "keyed digests of what amendments removed, and of the words that name an annulled subject. \
            Whoever has the database key can test a guess",
        home: Home::Store,
        tables: &[],
        is_sealed: true,
        search: Search::Skips(NotSearched::Bookkeeping),
        removed_by: "nothing",
    },
];

/// The places that a search reads.
pub fn searched_places() -> Vec<Place> {
    let mut places = Vec::new();
    for kept in INVENTORY {
        if let Search::Finds(place) = kept.search
            && !places.contains(&place)
        {
            places.push(place);
        }
    }
    places
}

/// INVARIANT: every search names all of these, so that none tells of something hidden.
pub fn not_searched() -> Vec<NotSearched> {
    let mut all = vec![NotSearched::AboveClearance, NotSearched::UnderErasedEntries, NotSearched::EarlierAnnulments];
    for kept in INVENTORY {
        if let Search::Skips(code) = &kept.search
            && !all.contains(code)
        {
            all.push(code.clone());
        }
    }
    all
}
