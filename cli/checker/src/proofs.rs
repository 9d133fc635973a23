//! Proves the list and the dossiers, as `comity list verify` and `comity dossier verify` do.

use std::io::{self, Read as _};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use comity_core::list::export::{KnownVoterRule, PublishedStatus, StartingPoint, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_core::{Timestamp, counted};
use comity_dossier::PROOF;
use comity_publish::ProvenList;
use comity_system::fs::{self, File};
use comity_system::gzip;
use comity_verdict::list::{self, CheckedList};
use comity_verdict::{
    Caveat, ListDoubt, ListStanding, MaxAge, ProvenDossier, ReceivedDossier, Refusal, TodaysList, Tone, in_utc,
};

use crate::card::{Card, Progress, SavedReport, advice_text};
use crate::memory_file;
use crate::role::{FILE_MAX_BYTES, too_large};

pub(crate) const NO_MEMORY: &str =
    "a rollback was not checked: only your memory file shows whether you have verified a newer list before";
/// A forged dossier without its statement looks like a published folder.
pub(crate) const ONLY_PROOF: &str = "Only proof.json was checked, and no page or dossier.";
/// The most files that are named as changed, missing or extra.
const FINDINGS_MAX: usize = 200;

/// What the reader trusts.
pub(crate) struct Trust {
    genesis: Arc<Genesis>,
    known: KnownVoterRule,
    contradiction: Option<Caveat>,
    /// Why the list that was proven may not be today's.
    doubts: Vec<ListDoubt>,
}

impl Trust {
    /// `compared` has digests, as the reader typed them.
    pub(crate) fn read(
        genesis: &Path,
        start: Option<&Path>,
        memory: Option<&Path>,
        compared: &str,
    ) -> Result<Self, Card> {
        let genesis = Genesis::from_bytes(&text(genesis)?)
            .map_err(|problems| invalid(genesis, &format!("it is no valid founding file: {problems}")))?;
        let compared: Result<Vec<_>, _> = compared.split_whitespace().map(str::parse).collect();
        let compared = compared.map_err(|error| Card::not_checked(format!("the compared digest: {error}")))?;
        let mut known = KnownVoterRule::compared(compared);
        if let Some(file) = memory {
            known.memory = memory_file::read(&text(file)?, &genesis).map_err(|problem| invalid(file, problem))?;
        }
        if let Some(file) = start {
            let read = StartingPoint::read(&text(file)?, &genesis);
            known.starting_point = Some(read.map_err(|problem| invalid(file, &problem.to_string()))?);
        }
        let contradiction = start.and_then(|file| list::contradiction(file, &known));
        Ok(Self { genesis: Arc::new(genesis), known, contradiction, doubts: Vec::new() })
    }

    fn has_memory(&self) -> bool {
        !self.known.memory.positions.is_empty()
    }

    pub(crate) fn memory_file(&self) -> String {
        memory_file::write(&self.known.memory, &self.genesis)
    }

    /// Proves a list as today's, and remembers it. `path` is its proof, or a folder with that.
    pub(crate) fn list(&mut self, path: &Path, now: Timestamp) -> Result<(ProvenList, Card), Card> {
        let is_folder = fs::is_dir(path);
        let file = &if is_folder { path.join(PROOF) } else { path.to_owned() };
        let bytes = decompress(file).map_err(Refusal::unreadable(file))?;
        let proven = ProvenList::after(&bytes, &self.genesis, &self.known, None)
            .map_err(|unproven| list::refusal(file, &self.genesis, &unproven))?;
        let verified = proven.list();
        let standing = ListStanding::of(verified, &self.known, MaxAge::default(), now);
        // INVARIANT: a folder that is not proven as a dossier is never green.
        let tone = match standing.tone() {
            Tone::Good if is_folder => Tone::Partial,
            tone => tone,
        };
        let heading = standing.heading(&self.genesis);
        let heading = if is_folder { format!("{ONLY_PROOF} {heading}") } else { heading };
        let accepted =
            list::ensure_reaches_start(file, verified, &self.known).and_then(|()| list::ensure_todays(file, verified));
        let advice = standing.doubts.first().map(|doubt| format!(" Please {}.", advice_text(&doubt.advice())));
        let card = match accepted {
            Ok(()) => Card::new(tone, &heading, &(list_in_words(verified, now) + &advice.unwrap_or_default())),
            Err(older) => older.into(),
        };
        let mut checked = list::fields(verified, &self.genesis, now, in_utc);
        checked
            .extend((verified.older.is_none() && !self.has_memory()).then(|| ("memory", vec![NO_MEMORY.to_owned()])));
        let mut card = card.with_fields(Vec::new(), checked);
        card.warn(self.contradiction.take().into_iter().chain(list::caveats(file, verified)));
        card.warn(list::further_doubts(&standing));
        if verified.older.is_some() {
            return Err(card);
        }
        let mut files = vec![("files", vec![ONLY_PROOF.to_owned()])];
        files.extend((!self.has_memory()).then(|| ("memory", vec![NO_MEMORY.to_owned()])));
        let checked = CheckedList { list: verified, genesis: &self.genesis, standing: &standing, files, now };
        card.tables.report = Some(SavedReport { subject: "list", html: checked.report(advice_text)? });
        self.known.memory.remember(verified);
        self.doubts = standing.doubts;
        Ok((proven, card))
    }

    /// `newer` is today's list.
    pub(crate) fn dossier(&self, path: &Path, newer: Option<&ProvenList>, now: Timestamp, progress: Progress) -> Card {
        let mut findings = Vec::new();
        let work = format!("Checking {}", path.display());
        progress(&work, None);
        let received = ReceivedDossier::open(path, |delivery| {
            let all_bytes = delivery.bytes().max(1) as f64;
            let read_bytes = AtomicU64::new(0);
            let count = |more| progress(&work, Some(read_bytes.fetch_add(more, Ordering::Relaxed) as f64 / all_bytes));
            let report = delivery.check(&count).map_err(|error| Refusal::Unreadable(error.to_string()))?;
            findings.extend(report.problems.iter().map(|problem| problem.in_words()));
            findings.extend(report.warnings.iter().map(|warning| warning.in_words()));
            Ok(report)
        });
        let mut card = received.and_then(|it| self.prove_dossier(path, &it, newer, now)).unwrap_or_else(Card::from);
        if findings.len() > FINDINGS_MAX {
            let more = findings.drain(FINDINGS_MAX..).count();
            findings.push(format!("and {more} more"));
        }
        card.warnings.extend(findings);
        card
    }

    fn prove_dossier(
        &self,
        path: &Path,
        received: &ReceivedDossier<'_>,
        newer: Option<&ProvenList>,
        now: Timestamp,
    ) -> Result<Card, Refusal> {
        let signed = received.signed(&self.genesis)?;
        let todays = newer.map(|proven| TodaysList { proven, doubts: &self.doubts });
        let mut dossier = ProvenDossier::new(received, &signed, &self.genesis, self.known.clone(), todays, now)?;
        dossier.caveats.splice(..0, self.contradiction.clone());
        let text = format!("The dossier {} has exactly the files that were signed.", path.display());
        let mut card = Card::new(dossier.verdict, &dossier.heading(in_utc), &text)
            .with_fields(dossier.fields(in_utc), dossier.checked(in_utc))
            .with_changes(dossier.change_rows(in_utc));
        card.tables.report = Some(SavedReport { subject: "dossier", html: dossier.report(advice_text)? });
        card.warn(dossier.caveats);
        Ok(card)
    }
}

fn list_in_words(list: &VerifiedList, now: Timestamp) -> String {
    let signers = list::cosigners_in_words(list);
    let listed = list.list.entries().filter(|entry| entry.status == PublishedStatus::Listed).count();
    let current = match list.fresh_as_of(now) {
        Some(time) => format!("It was current as of {}", in_utc(time)),
        None => "Its age is unknown: check this computer's clock".to_owned(),
    };
    format!(
        "This list of {} is signed by {signers}. {current}. The pages and tables that are published with it were not \
         checked.",
        counted(listed, "name")
    )
}

fn invalid(file: &Path, problem: &str) -> Card {
    Card::not_checked(format!("{}: {problem}. Remove it, and add the right one", file.display()))
}

fn text(file: &Path) -> Result<Vec<u8>, Refusal> {
    fs::read_text(file, FILE_MAX_BYTES).map_err(Refusal::unreadable(file))
}

fn decompress(file: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if gzip::text_of(File::open(file)?)?.take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes)? as u64 > FILE_MAX_BYTES {
        return Err(io::Error::other(too_large(FILE_MAX_BYTES)));
    }
    Ok(bytes)
}
