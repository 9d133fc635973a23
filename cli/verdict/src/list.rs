//! The verdict on a list: why it is refused, or what its proof rests on.

use std::collections::BTreeSet;
use std::path::Path;

use comity_core::list::export::{KnownAs, KnownSigners, KnownVoterRule, ListDigest, UnprovenExport, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_core::subjects::subject::state_name;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, Timestamp};
use comity_dossier::{ListReport, Verdict};

use crate::list_standing::{ListDoubt, ListStanding};
use crate::remark::{Advice, Caveat, Field, Refusal, TimeFormat, in_utc};

pub fn refusal(file: &Path, genesis: &Genesis, unproven: &UnprovenExport) -> Refusal {
    if let UnprovenExport::Io(problem) = unproven {
        return Refusal::Unreadable(format!("{}: {problem}", file.display()));
    }
    let advice = comparison(unproven).unwrap_or(Advice::FetchFromAnotherMember);
    genesis_saved_again(file, genesis, unproven).unwrap_or_else(|| Refusal::not_proven(file, unproven, advice))
}

/// The advice, if a digest from a second member would settle it.
pub fn comparison(unproven: &UnprovenExport) -> Option<Advice> {
    match unproven {
        UnprovenExport::OtherThanVerified(_) => Some(Advice::CompareOrForget),
        UnprovenExport::TooFewKnown(_)
        | UnprovenExport::OtherThanCompared(_)
        | UnprovenExport::OtherThanStartingPoint(_) => Some(Advice::Compare),
        _ => None,
    }
}

/// The refusal of a list that is not proven only because an editor has rewritten the genesis.
pub fn genesis_saved_again(list: &Path, genesis: &Genesis, unproven: &UnprovenExport) -> Option<Refusal> {
    let UnprovenExport::OtherFederation { found, .. } = unproven else { return None };
    let problem = "the founding file was saved again: it says the same, but its exact bytes name the \
        coalition. Take the file as you received it, byte for byte";
    let advice =
        Advice::Plain("copy the founding file again from whoever gave it to you, without opening it in an editor");
    is_reformatted(genesis, *found).then(|| Refusal::not_proven(list, problem, advice))
}

/// Whether a genesis differs from the federation's only in formatting.
fn is_reformatted(genesis: &Genesis, federation: Hex32) -> bool {
    // `member genesis` indents it, and the demonstration writes one line.
    let forms = [genesis.document().indented().ok(), Some(canonical::to_vec(genesis.document()))];
    forms.iter().flatten().any(|bytes| Genesis::from_bytes(bytes).is_ok_and(|first| first.federation() == federation))
}

/// Refuses a list that must not be used as the current one.
pub fn ensure_todays(file: &Path, list: &VerifiedList) -> Result<(), Refusal> {
    let Some(older) = &list.older else { return Ok(()) };
    let message = format!("{}: NOT TODAY'S LIST: {older}", file.display());
    Err(Refusal::Unproven { message, advice: Advice::FetchTodaysList })
}

/// Refuses a list that ends before the starting point, unless it is a part of one that the reader has verified. Two
/// founders can forge such a list, so no option accepts it.
pub fn ensure_reaches_start(file: &Path, list: &VerifiedList, known: &KnownVoterRule) -> Result<(), Refusal> {
    let is_short = |start: &ListDigest| list.older.is_some() && list.size < start.size;
    let Some(start) = known.starting_point.filter(is_short) else { return Ok(()) };
    if known.memory.has(list.digest()) == Some(true) {
        return Ok(());
    }
    let problem = format!("it ends before the trusted checkpoint beside the founding file, at version {}", start.size);
    Err(Refusal::not_proven(file, problem, Advice::Plain("fetch today's list from a member")))
}

/// That the starting point in this file contradicts the reader's memory.
pub fn contradiction(file: &Path, known: &KnownVoterRule) -> Option<Caveat> {
    let file = file.display();
    let message = format!("{file} contradicts the list that this machine has verified. One of the two is forged");
    (known.memory.has(known.starting_point?) == Some(false)).then(|| Caveat::new(message, Advice::Compare))
}

/// That a list is older or has annulled texts, and what its proof rests on if that is little.
pub fn caveats(file: &Path, list: &VerifiedList) -> Vec<Caveat> {
    let file = file.display();
    let signers = &list.known_signers;
    let mut caveats = Vec::new();
    if let Some(ListDigest { size, .. }) = list.overruled.last() {
        let message =
            format!("the compared digest contradicts the list that this machine verified, up to version {size}");
        caveats.push(Caveat::new(message, Advice::Plain("check what you did with that list")));
    }
    let annulled = BTreeSet::from_iter(list.list.annulled_texts().into_values().map(ToString::to_string));
    if !annulled.is_empty() {
        let message = format!(
            "{file} still has texts of what was annulled: {}. comity neither shows nor publishes them. Delete this \
             copy, tell whoever gave it to you, and fetch the list from a member",
            Vec::from_iter(annulled).join(", ")
        );
        caveats.push(Caveat::new(message, None));
    }
    if let Some(start) = list.unmet_start() {
        let message = format!(
            "{file} does not continue your trusted checkpoint with enough of its voters. It passes only because this \
             machine has verified a longer list, which may be forged"
        );
        caveats.push(Caveat::new(message, Advice::ForgetAfter(start)));
    }
    if let Some(older) = &list.older {
        caveats.push(Caveat::new(format!("{file} is older: {older}. Its proof rests on {}", signers.share()), None));
    } else if signers.known_as == KnownAs::Founders {
        let message = format!("this rests on the founders alone, of whom {} can forge a list", signers.needed);
        caveats.push(Caveat::new(message, Advice::AskForStartingPoint));
    }
    caveats
}

/// The doubts that neither the heading nor [`caveats`] name.
pub fn further_doubts(standing: &ListStanding) -> Vec<Caveat> {
    let is_unnamed = |doubt: &&ListDoubt| !matches!(doubt, ListDoubt::ContradictedStart | ListDoubt::UnmetStart);
    let further = standing.doubts.iter().skip(1).filter(is_unnamed);
    further.map(|doubt| Caveat::new(doubt.to_string(), doubt.advice())).collect()
}

/// What a reader has checked of a list.
pub struct CheckedList<'a> {
    pub list: &'a VerifiedList,
    pub genesis: &'a Genesis,
    pub standing: &'a ListStanding,
    /// What was checked beside the list's proof, or that nothing was.
    pub files: Vec<Field>,
    pub now: Timestamp,
}

impl CheckedList<'_> {
    /// Returns the report: one HTML file for printing.
    pub fn report(self, advice_in_words: fn(&Advice) -> String) -> Result<String, Refusal> {
        let Self { list, genesis, standing, files, now } = self;
        let of_proof = caveats(Path::new("the list"), list);
        let doubts = standing.doubts.iter().map(|doubt| Caveat::new(doubt.to_string(), doubt.advice()));
        let fresh_as_of = list.fresh_as_of(now).map_or("an unknown time".to_owned(), in_utc);
        let verdict = Verdict {
            heading: standing.heading(genesis),
            warnings: doubts.chain(of_proof).map(|caveat| caveat.in_words(advice_in_words)).collect(),
            fields: vec![
                ("current as of", vec![fresh_as_of]),
                ("countersigners", vec![cosigners_in_words(list)]),
                ("decisions", vec![list.size.to_string()]),
                ("fingerprint", vec![list.root.to_string()]),
                ("annulled", withheld(list)),
            ],
            changes: Vec::new(),
            checked: [("trusted members", vec![signers_in_words(&list.known_signers)])]
                .into_iter()
                .chain(files)
                .collect(),
        };
        let html = ListReport { verdict, genesis, list, now }.to_html();
        html.map_err(|error| Refusal::Unreadable(format!("the report could not be made: {error}")))
    }
}

/// The names of the states whose nodes have cosigned a list.
pub fn cosigners_in_words(list: &VerifiedList) -> String {
    let names = list.cosigners.iter().map(|member| state_name(member.as_str()).unwrap_or(member.as_str()));
    Vec::from_iter(names).join(", ")
}

fn withheld(list: &VerifiedList) -> Vec<String> {
    list.list.withheld().map(|id| format!("{id}: withheld, not yet confirmed")).collect()
}

/// What is proven, by whom, and as of when.
pub fn fields(list: &VerifiedList, genesis: &Genesis, now: Timestamp, time: TimeFormat) -> Vec<Field> {
    let latest_micros = i64::try_from(list.latest_cosignature_seconds).ok().and_then(|it| it.checked_mul(1_000_000));
    let fresh_as_of = list.fresh_as_of(now).map_or("unknown: it was countersigned in the future".into(), time);
    vec![
        ("coalition", vec![genesis.federation().to_string()]),
        ("decisions", vec![format!("{} under root {}", list.size, list.root)]),
        ("countersigners", vec![format!("{} ({} are needed)", codes(&list.cosigners), list.cosigners_needed)]),
        ("trusted members", vec![signers_in_words(&list.known_signers)]),
        ("last signature", Vec::from_iter(latest_micros.and_then(Timestamp::from_micros).map(time))),
        ("fresh as of", vec![fresh_as_of]),
        ("older", list.older.iter().map(ToString::to_string).collect()),
        ("voters", vec![codes(&list.voters)]),
        ("consents", vec!["each decision is based on signed log entries, all checked".to_owned()]),
        ("annulled", withheld(list)),
    ]
}

fn codes(members: &[MemberId]) -> String {
    Vec::from_iter(members.iter().map(ToString::to_string)).join(", ")
}

pub fn signers_in_words(signers: &KnownSigners) -> String {
    let counts = signers.counts().map(|count| format!("{} countersigned ({} are needed)", count.share(), count.needed));
    Vec::from_iter(counts).join("; ")
}
