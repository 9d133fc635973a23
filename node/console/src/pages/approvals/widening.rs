//! What the approval of a sharing policy begins with: what it widens, and for which records.

use std::cmp::Reverse;

use comity_client::answer::{Approval, Titles};
use comity_core::approvals::action::{Action, PolicyAction};
use comity_core::approvals::approval::Details;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::release;
use comity_core::{MemberId, RecordId};

use crate::approvals::act::party_names;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Cell, Change, Listing, Row, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::partners;
use crate::pages::record_page::name_of;
use crate::server::request_context::RequestContext;
use crate::sharing::permission::Access;

texts! { pub(super) struct Words {
    widens: "What this policy widens", "Ce que cette politique élargit";
    allows: "What this policy allows", "Ce que cette politique autorise";
    nothing: "It gives no further access.", "Elle n’ouvre aucun accès supplémentaire.";
    by_hand: "It was written by hand, so its effect on records that are shared later cannot be summarised. Read its \
        text below.",
        "Elle a été rédigée à la main : son effet sur les documents partagés par la suite ne peut pas être résumé. \
        Lisez son texte ci-dessous.";
    replaces: "The exceptions and prohibitions of earlier policies end.",
        "Les exceptions et les interdictions des politiques antérieures prennent fin.";
    sources: "Records listed below whose sources are released: {}.",
        "Documents ci-dessous dont les sources sont communiquées : {}.";
    gained: "Access that partners will gain", "Accès accordés aux partenaires";
    partly: "Partners gain access to more records than are listed here.",
        "Les partenaires obtiennent l’accès à d’autres documents que ceux affichés ici.";
    lost: "Access that will be lost or reduced", "Accès retirés ou réduits";
    changed: "Access that will change", "Accès modifiés";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    sees: "What they will see", "Ce qu’ils verront";
    parties: "Partners", "Partenaires";
    later: "Starting with: {}", "À compter de : {}";
    with_sources: "sources", "sources";
    in_words: "The policy in words", "La politique en clair";
    policy: "Policy", "Politique";
    other: "Written by hand, or not the same for all partners.",
        "Rédigée à la main, ou différente selon les partenaires.";
    cedar: "Technical text of the policy (Cedar)", "Texte technique de la politique (Cedar)";
    changes: "What changes", "Ce qui change";
} }

/// The change of a sharing policy: `approvals/widening.html`.
pub(super) struct Widening {
    pub(super) words: &'static Words,
    pub(super) title: &'static str,
    /// Empty if it allows nothing new.
    pub(super) sentences: Vec<String>,
    pub(super) records: Vec<Listing>,
    /// `None` for a policy that was written by hand. Its text is then not folded away.
    pub(super) in_words: Option<Change>,
    pub(super) cedar: Change,
    /// The marking of the titles.
    pub(super) marking: HighestMarking,
}

/// A record of which partners will see more or less.
struct AffectedRecord {
    record: RecordId,
    sees: Option<release::ReleaseLevel>,
    parties: Vec<MemberId>,
    /// `None` if the node does not say.
    widens: Option<bool>,
    /// `None` if the node does not say.
    from: Option<EffectiveTime>,
}

/// Whether the action is shown by [`Widening`].
pub(super) const fn is_policy(details: &Details) -> bool {
    matches!(details.action, Action::Policy(PolicyAction::Policy { .. } | PolicyAction::Policies(_)))
}

impl Widening {
    /// `None` for any other action.
    pub(super) async fn of(context: &RequestContext, approval: &Approval) -> Result<Option<Self>, Problem> {
        let (language, words) = (context.language, Words::of(context.language));
        let Some(details) = &approval.details else { return Ok(None) };
        // A policy for several partners comes with the old text only if they all have the same.
        let (text, may_lack_old_text) = match &details.action {
            Action::Policy(PolicyAction::Policy { text, .. }) => (text, details.change.is_none()),
            Action::Policy(PolicyAction::Policies(it)) => (&it.text, it.replaces.values().any(|old| *old > 0)),
            _ => return Ok(None),
        };
        let old_text = details.change.as_ref().and_then(|it| Some(it.before.as_ref()?.as_str()?.to_owned()));
        let (before, after) = (old_text.as_deref().and_then(Access::of_policy), Access::of_policy(text));
        let is_compared = before.is_some() || (old_text.is_none() && !may_lack_old_text);
        let at = approval.decide_time.unwrap_or_else(jiff::Timestamp::now);
        let old = before.clone().map_or(Access::nothing(), |(_, access)| access);
        let mut sentences = after.as_ref().map(|(_, new)| new.beyond(language, &old, at)).unwrap_or_default();
        sentences.extend((!is_compared && !sentences.is_empty()).then(|| words.replaces.to_owned()));

        let affected = affected_records(details);
        let with_sources = affected.iter().filter(|it| it.sees == Some(release::ReleaseLevel::ReadSources)).count();
        sentences.extend((with_sources > 0).then(|| fill(words.sources, &[&with_sources.to_string()])));
        sentences.extend(details.gained.iter().filter(|it| it.has_more).map(|_| words.partly.to_owned()));
        sentences.extend(after.is_none().then(|| words.by_hand.to_owned()));
        let titles = Titles::get(context.node(), affected.iter().map(|it| it.record)).await?;
        let listing = |(key, caption, widens)| {
            let rows = affected.iter().filter(|it| it.widens == widens).map(|it| row(language, &titles, it));
            let table = Table::new(
                language,
                caption,
                &[words.record, words.marking, words.sees, words.parties],
                rows.collect(),
            );
            (!table.rows.is_empty()).then(|| context.named_listing(key, table))
        };
        let lists =
            [("gained", words.gained, Some(true)), ("changed", words.changed, None), ("lost", words.lost, Some(false))];

        let sentence = |(party, access): (_, Access)| access.in_words(language, party);
        let change = |title: &str, old: Option<String>, new: String| {
            let old = old.or((!is_compared).then(|| words.other.to_owned()));
            let row = (old.as_ref() != Some(&new)).then(|| Row::new(words.policy.to_owned(), old.as_slice(), &[new]));
            Change::of_rows(language, title, Vec::from_iter(row))
        };
        Ok(Some(Self {
            words,
            title: if is_compared || after.is_none() { words.widens } else { words.allows },
            sentences,
            records: lists.into_iter().filter_map(listing).collect(),
            in_words: after.map(|after| change(words.in_words, before.map(sentence), sentence(after))),
            cedar: change(words.changes, old_text, text.clone()),
            marking: HighestMarking::of(titles.banners()),
        }))
    }
}

/// The records whose sources are released come first. A decided approval has none.
fn affected_records(details: &Details) -> Vec<AffectedRecord> {
    let mut all = Vec::new();
    for it in &details.reaches {
        all.push(AffectedRecord {
            record: it.record,
            sees: it.sees,
            parties: vec![it.party],
            widens: it.widens,
            from: it.from,
        });
    }
    for it in details.gained.iter().flat_map(|gained| &gained.records) {
        all.push(AffectedRecord {
            record: it.record,
            sees: Some(it.sees),
            parties: it.parties.clone(),
            widens: Some(true),
            from: None,
        });
    }
    all.sort_by_key(|it| Reverse(it.sees));
    all
}

fn row(language: Language, titles: &Titles, it: &AffectedRecord) -> Vec<Cell> {
    let (id, sees) = (it.record, partners::sees(language, it.record, it.sees.into()));
    let (kind, title) = (language.term("record", id.kind().as_str()), titles.of(id));
    let later = it.from.filter(|from| *from != EffectiveTime::Now);
    let later =
        later.map(|from| fill(Words::of(language).later, &[&partners::effective_time(language, Some(from)).text]));
    vec![
        Cell::from(name_of(language, titles, id)).note(if title.is_some() { format!("{kind}, {id}") } else { kind }),
        Cell::marking(title.map_or("", |title| &title.banner)),
        match it.sees {
            Some(release::ReleaseLevel::ReadSources) => {
                Cell::tag(Words::of(language).with_sources, Tone::Alarm).note(sees)
            }
            Some(release::ReleaseLevel::Read | release::ReleaseLevel::Discover) | None => Cell::from(sees),
        },
        Cell::from(party_names(language, &it.parties)).note(later.unwrap_or_default()),
    ]
}
