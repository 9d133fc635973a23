//! Makes and signs the files of an approved dossier.

use std::collections::BTreeMap;

use comity_core::list::export::ListDigest;
use comity_core::list::{DecidedBy, Entry, ListState, Publication, PublishedEvent, Statement};
use comity_core::messages::reason::Reason;
use comity_core::sharing::dossier::{Selection, WRITE_DAYS, has_expired};
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, SpiffeId, Timestamp, Violations};
use comity_dossier::{Cover, Dossier, EntryFacts, Exhibit};
use comity_store::approvals::{Approval, ApprovalState};

use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};

/// What the requester adds to the node's files.
#[derive(Debug, Clone)]
pub struct Enclosures {
    pub proof_sha256: Hex32,
    pub proof_size: u64,
    /// The ending of the material's name, by the number of its exhibit.
    pub material: BTreeMap<u32, String>,
}

impl Dossiers {
    /// The files, by their names. `selection` is the action of `approval`.
    ///
    /// # Errors
    /// It is another person's or not approved, a record or the entry has changed, or the proof is not of the present
    /// list.
    #[boxed]
    pub async fn export_dossier(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        selection: &Selection,
        enclosures: &Enclosures,
    ) -> Result<BTreeMap<String, Vec<u8>>, AppError> {
        let written = comity_system::now();
        let approved = approved_for(person, approval, written)?;
        // INVARIANT: a declared loss ends it, because a correction or recall of an exhibit may be among what is lost.
        if self.has_loss_since(approved).await? {
            let problem = "a loss was declared after its approval: it must be requested again".to_owned();
            return Err(AppError::Precondition { reason: Reason::ApprovalExpired, problem });
        }
        let exhibits = self.exhibits(person, selection, &enclosures.material).await?;
        // INVARIANT: nothing leaves under a provider's condition that the approver has not seen.
        for record in selection.exhibits.iter().map(|exhibit| exhibit.record).collect::<Vec<_>>() {
            if self.record_notes.has_new_condition(record, approved).await? {
                let problem = format!("{record} has got a condition since the approval: it must be requested again");
                return Err(AppError::Precondition { reason: Reason::ApprovalExpired, problem });
            }
        }
        let size_before = self.consensus.read(|list| list.public_log().size());
        let view = self.agreed_list.entry(&selection.entry).await?;
        let network = self.agreed_list.network().await?;
        let published = self.consensus.read(|list| Vec::from_iter(publications(list, &view.entry)));
        let list = self.consensus.read(digest_of);
        // INVARIANT: an old proof cannot hide a delisting or an ended measure.
        if [size_before, list.size] != [enclosures.proof_size; 2] {
            let problem =
                "the latest decisions are not in the proof: try again when enough members have countersigned them"
                    .to_owned();
            return Err(AppError::Precondition { reason: Reason::NothingAgreed, problem });
        }
        let member = self.members.member();
        let ties = network.ties_also_if_delisted(&selection.entry);
        let text = view.whole_text.as_ref().ok_or(AppError::NotFound("entry"))?;
        let dossier = Dossier {
            genesis: self.members.genesis(),
            member,
            contact: self.members.roster(|roster| roster.get(member)?.row.contact.clone()),
            delisting: self.delisting_statement(&view.entry).await?,
            cover: Cover {
                approval: approval.id.clone(),
                to: selection.to.clone(),
                intended_use: selection.intended_use,
                marking: exhibits.iter().map(|it| it.marking().clone()).reduce(|all, next| all.combine(&next)),
                clearance: selection.clearance.clone(),
                selected: approval.created,
                approved,
                written,
            },
            entry: EntryFacts {
                id: selection.entry.clone(),
                text: text.voted().clone(),
                history: published.iter().map(|it| (it.list_time, it.event.clone())).collect(),
            },
            merged_details: text.merged_details(),
            publications: &published,
            measures: &view.entry.measures,
            ties: &ties,
            exhibits,
            list,
            proof_sha256: enclosures.proof_sha256,
        };
        let files = dossier.sign(&self.members.keys().node).map_err(not_made)?;
        self.note_written(approval, selection, written, list.size, &ties).await?;
        Ok(files)
    }

    /// `None` if the entry is listed.
    async fn delisting_statement(&self, entry: &Entry) -> Result<Option<String>, AppError> {
        let Some(digest) = self.consensus.read(|list| delisting_text(list, entry)) else { return Ok(None) };
        let text = self.agreed_list.public_bytes(digest).await?;
        Ok(Some(Statement::from_json(&text).map_err(not_made)?.statement))
    }

    async fn exhibits(
        &self,
        person: &SpiffeId,
        selection: &Selection,
        material: &BTreeMap<u32, String>,
    ) -> Result<Vec<Exhibit>, AppError> {
        let mut exhibits = Vec::new();
        let mut enclosed = 0;
        for ((number, chosen), row) in selection.numbered().zip(self.exhibit_rows(person, selection).await?) {
            let document = self.record_reader.show_document(person, row).await?;
            let mut exhibit = Exhibit::new(selection, number, chosen, &document).map_err(not_made)?;
            if let Some(ending) = material.get(&number)
                && exhibit.enclose(ending)
            {
                enclosed += 1;
            }
            exhibits.push(exhibit);
        }
        if enclosed < material.len() {
            let problem =
                FieldProblem::invalid("expected exhibits that were approved with their hashes, and valid endings");
            return Err(Violations::one("material", problem).into());
        }
        Ok(exhibits)
    }
}

fn digest_of(list: &ListState) -> ListDigest {
    ListDigest { size: list.public_log().size(), root: list.public_log().root() }
}

fn publications<'a>(list: &'a ListState, entry: &'a Entry) -> impl Iterator<Item = Publication> + 'a {
    entry.history.iter().filter_map(|leaf| Publication::from_bytes(list.publication(*leaf)?).ok())
}

/// The digest of the statement with which an entry was delisted.
fn delisting_text(list: &ListState, entry: &Entry) -> Option<Hex32> {
    publications(list, entry).find_map(|publication| match (publication.event, publication.by) {
        (PublishedEvent::Delisted { .. }, DecidedBy::Ballot(decided)) => Some(decided.public_part),
        _ => None,
    })
}

/// When it was approved, if this person may write it now.
fn approved_for(person: &SpiffeId, approval: &Approval, now: Timestamp) -> Result<Timestamp, AppError> {
    if !approval.author.is_same_person(person) {
        let problem = format!("{} requested it, and only they can write it", approval.author.name());
        return Err(AppError::Forbidden { reason: Reason::NotTheAuthor, problem });
    }
    let (reason, problem) = match approval.decided.filter(|_| approval.state == ApprovalState::Done) {
        Some(at) if !has_expired(at, now) => return Ok(at),
        Some(_) => (
            Reason::ApprovalExpired,
            format!("it was approved more than {WRITE_DAYS} days ago: it must be requested again"),
        ),
        None => (Reason::NotApproved, format!("it is not approved: its status is {}", approval.state.as_str())),
    };
    Err(AppError::Precondition { reason, problem })
}

fn not_made(error: impl ToString) -> InternalError {
    InternalError::Corrupt { what: "dossier", problem: error.to_string() }
}
