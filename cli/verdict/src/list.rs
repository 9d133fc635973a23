//! The verdict on a list: why it is refused, or what its proof rests on.

use std::collections::BTreeSet;
use std::path::Path;

use comity_core::canonical::{self, Hex32};
use comity_core::export::{Known, KnownAs, KnownSigners, ListDigest, UnprovenExport, VerifiedList};
use comity_core::genesis::Genesis;
use comity_core::{MemberId, Timestamp};
use comity_names::list_age;

use crate::remark::{Advice, Caveat, Field, Refusal, TimeFormat};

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
    let problem = "the genesis was saved again: it says the same, but its exact bytes name the federation. Take the \
        file as you received it, byte for byte";
    let advice = Advice::Plain("copy the genesis again from whoever gave it to you, without opening it in an editor");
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

/// That the starting point in this file contradicts the reader's memory.
pub fn contradiction(file: &Path, known: &Known) -> Option<Caveat> {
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
            format!("the compared digest contradicts the list that this machine verified, up to position {size}");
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
            "{file} does not continue your starting point with enough of its voters. It passes only because this \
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

/// That a list is old. A publisher or a mirror can hold back a newer one.
pub fn age(file: &Path, list: &VerifiedList, now: Timestamp) -> Option<Caveat> {
    let day = list.fresh_as_of(now)?.to_jiff().strftime("%F").to_string().parse().ok()?;
    let is_old = list_age::is_old(day, now);
    let message = format!("{} is of {day}, more than {} days old", file.display(), list_age::FRESH_DAYS);
    is_old.then(|| Caveat::new(message, Advice::Plain("fetch it again, from a second member if it stays so")))
}

pub fn heading(genesis: &Genesis) -> String {
    format!("PROVEN: the list of {}", genesis.document().name)
}

/// What is proven, by whom, and as of when.
pub fn fields(list: &VerifiedList, genesis: &Genesis, now: Timestamp, time: TimeFormat) -> Vec<Field> {
    let latest_micros = i64::try_from(list.latest_cosignature_seconds).ok().and_then(|it| it.checked_mul(1_000_000));
    let fresh_as_of = list.fresh_as_of(now).map_or("unknown: it was cosigned in the future".into(), time);
    vec![
        ("federation", vec![genesis.federation().to_string()]),
        ("publications", vec![format!("{} under root {}", list.size, list.root)]),
        ("cosigned by", vec![format!("{} ({} are needed)", codes(&list.cosigners), list.cosigners_needed)]),
        ("known voters", vec![signers_in_words(&list.known_signers)]),
        ("last cosigned", Vec::from_iter(latest_micros.and_then(Timestamp::from_micros).map(time))),
        ("fresh as of", vec![fresh_as_of]),
        ("older", list.older.iter().map(ToString::to_string).collect()),
        ("voters", vec![codes(&list.voters)]),
        ("consents", vec!["each publication is based on signed commands, all checked".to_owned()]),
        ("annulled", list.list.withheld().map(|id| format!("{id}: withheld, not yet agreed")).collect()),
    ]
}

fn codes(members: &[MemberId]) -> String {
    Vec::from_iter(members.iter().map(ToString::to_string)).join(", ")
}

pub fn signers_in_words(signers: &KnownSigners) -> String {
    let counts = signers.counts().map(|count| format!("{} cosigned ({} are needed)", count.share(), count.needed));
    Vec::from_iter(counts).join("; ")
}
