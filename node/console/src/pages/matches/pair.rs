//! Decides one pair of records. The next undecided pair follows.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::UndecidedPairs;
use comity_client::answer::{Candidate, MatchDecision, MatchedSubject, MixedText, NewMatchDecision, Titles};
use comity_core::messages::reason::Reason;
use comity_core::subjects::subject::SourceRecord;

use super::words::{Words as Labels, decision_cells, support};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, Fact, Form, Item};
use crate::list::side_by_side::SideBySide;
use crate::messages::problem::Problem;
use crate::pages::gaps::found::{self, GAP, KIND};
use crate::pages::list_work::{ListingsPage, MATCHES_PATH, PAIR_PATH, Sections, pair_address};
use crate::records::case::source_record;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Are {} and {} the same?", "{} et {} : même personne ou entité ?";
    place: "Pair {} of {} to decide", "Paire {} sur {} à trancher";
    joined: "Already joined with {}", "Déjà rapprochées de {}";
    related: "Earlier decisions on these subjects", "Décisions antérieures les concernant";
    pair: "{} and {}", "{} et {}";
    reason: "Reason", "Motif";
    reason_hint: "If you leave it empty, the evidence above is recorded.",
        "Si vous laissez ce champ vide, les indices ci-dessus sont consignés.";
    contradiction: "Your decision contradicts earlier ones", "Votre décision en contredit de précédentes";
    force: "Withdraw the earlier decisions that contradict this one",
        "Retirer les décisions antérieures qui contredisent celle-ci";
    effect: "Your decision counts at once for your ministry’s gaps and new drafts. It does not change the agreed \
        list.",
        "Votre décision vaut aussitôt pour les lacunes et les nouveaux projets de votre ministère. Elle ne modifie \
        pas la liste commune.";
    merge: "Same subject: propose to merge the two entries",
        "Même personne ou entité : proposer la fusion des deux inscriptions";
    skip: "Skip", "Passer";
    recorded: "Recorded for {} and {}: {}.", "Décision consignée pour {} et {} : {}.";
    withdrawn: "Earlier decisions withdrawn: {}.", "Décisions antérieures retirées : {}.";
    mixed: "These entries or proposals mix two subjects, and must be corrected: {}.",
        "Ces inscriptions ou propositions confondent deux personnes ou entités et doivent être corrigées : {}.";
    finished: "No further pair to decide", "Plus aucune paire à trancher";
    go_on: "The gaps now reflect your decisions.", "Les lacunes tiennent désormais compte de vos décisions.";
    skipped: "Return to the pairs that are still undecided ({})", "Revenir aux paires non tranchées ({})";
} }

/// The name after `?` of the number of pairs that were skipped.
const SKIPPED: &str = "skipped";

#[derive(Template)]
#[template(path = "matches/pair.html")]
struct Pair {
    words: &'static Words,
    labels: &'static Labels,
    facts: Vec<Fact>,
    compared: SideBySide,
    form: Form,
    hidden: Vec<(&'static str, String)>,
    items: Vec<Item>,
    /// The address of the motion to merge, if each subject has an entry.
    merge: Option<String>,
    /// The address of the next pair, if this one is undecided.
    skip: Option<String>,
}

/// The undecided pairs: those of the gap in the address, those in the way of its kind of gaps, or else all.
async fn queue(context: &RequestContext) -> Result<Vec<Candidate>, Problem> {
    let filter = found::requested_filter(context)?;
    if filter.ids.is_empty() && filter.kinds.is_empty() {
        return Ok(UndecidedPairs::get(context.node()).await?.all().cloned().collect());
    }
    let (gaps, steps) = found::read(context, &filter).await?;
    let pairs = gaps.iter().flat_map(|(gap, _)| match filter.ids.is_empty() {
        true => steps.in_the_way(gap),
        false => steps.undecided.pairs_of(gap).map(|(pair, ..)| pair).collect(),
    });
    let wanted = BTreeSet::from_iter(pairs.map(|pair| (&pair.a, &pair.b)));
    Ok(steps.undecided.all().filter(|pair| wanted.contains(&(&pair.a, &pair.b))).cloned().collect())
}

/// The address of the pair that follows so many others in the same queue.
fn address_after(context: &RequestContext, skipped: usize) -> String {
    let values = [GAP, KIND].map(|name| (name, context.carried(name))).into_iter().filter(|it| !it.1.is_empty());
    address(PAIR_PATH, values.chain([(SKIPPED, skipped.to_string().as_str())]))
}

/// The two records that the address or the form names.
fn requested_pair(context: &RequestContext) -> Option<[SourceRecord; 2]> {
    Some([context.carried("a").parse().ok()?, context.carried("b").parse().ok()?])
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, labels) = (context.language, Words::of(context.language), Labels::of(context.language));
    let queue = Box::pin(queue(context)).await?;
    let next =
        queue.get(context.query_value(SKIPPED).parse().unwrap_or(0)).map(|pair| [pair.a.clone(), pair.b.clone()]);
    let Some([a, b]) = requested_pair(context).or(next) else { return finished_page(context, queue.len()) };
    let (at, pair) = queue.iter().enumerate().find(|(_, pair)| pair.a == a && pair.b == b).unzip();
    let subjects = [MatchedSubject::get(context.node(), &a).await?, MatchedSubject::get(context.node(), &b).await?];

    let mut facts = Vec::from_iter(pair.map(|pair| {
        let evidence = support(language, pair.support).note(language.in_english(&pair.default_reason()));
        Fact::new(labels.evidence, evidence)
    }));
    facts.extend(earlier(context, [&a, &b], &subjects).await?);
    let hint = if pair.is_some() { words.reason_hint } else { "" };
    // In a field of one line, the Enter key would choose the first button.
    let mut items = vec![context.field("because", words.reason).hint(hint).rows(2).into()];
    if matches!(&context.problem, Some(Problem::Call(error)) if error.reason() == Some(Reason::Contradicts)) {
        items.push(context.choices("anyway", words.contradiction, vec![Choice::new("yes", words.force)]).many().into());
    }
    let mut hidden = vec![("a", a.to_string()), ("b", b.to_string())];
    hidden.extend([GAP, KIND].map(|name| (name, context.carried(name).to_owned())));
    hidden.extend(at.map(|at| (SKIPPED, at.to_string())));
    hidden.extend(pair.map(|pair| ("evidence", pair.default_reason())));
    let entries = subjects[0].entry().zip(subjects[1].entry()).filter(|(one, other)| one != other);
    let merge = entries.map(|(one, other)| format!("/list/{one}/merge?with={other}"));

    let compared = SideBySide::read(context, [&a, &b]).await?;
    let title = fill(words.title, &[&compared.names[0], &compared.names[1]]);
    let place = at.map(|at| fill(words.place, &[&(at + 1).to_string(), &queue.len().to_string()]));
    let skip = at.map(|at| address_after(context, at + 1));
    let page = Pair { words, labels, facts, compared, form: context.form(), hidden, items, merge, skip };
    let page = PageContent::new(title, HighestMarking::default(), &page)?.caption(place.unwrap_or_default());
    Ok(page.breadcrumbs(vec![(Sections::of(language).matches.to_owned(), MATCHES_PATH.to_owned())]))
}

/// The decisions that were made about the two subjects, and their other records, which a new decision takes along.
async fn earlier(
    context: &RequestContext,
    pair: [&SourceRecord; 2],
    subjects: &[MatchedSubject; 2],
) -> Result<Vec<Fact>, Problem> {
    let (words, labels) = (Words::of(context.language), Labels::of(context.language));
    let name = |record: &SourceRecord| source_record(context.language, record);
    let is_ours = |record: &SourceRecord| subjects.iter().flat_map(|it| &it.records).any(|it| it.record == *record);
    let (mut facts, mut related) = (Vec::new(), Vec::new());
    for it in MatchDecision::all(context.node()).await?.iter().filter(|it| is_ours(&it.a) && is_ours(&it.b)) {
        let [what, when] = decision_cells(context, it);
        if pair.contains(&&it.a) && pair.contains(&&it.b) {
            facts.extend(Fact::several(labels.decision, [what, when]));
        } else {
            let text = fill(words.pair, &[&name(&it.a), &name(&it.b)]);
            related.push(Cell::link(text, pair_address(&it.a, &it.b)).note(what.text));
        }
    }
    for (own, subject) in pair.into_iter().zip(subjects) {
        let others = subject.records.iter().filter(|it| !pair.contains(&&it.record));
        let others = others.map(|it| Cell::from(&it.name).note(name(&it.record)));
        facts.extend(Fact::several(&fill(words.joined, &[&name(own)]), others));
    }
    Ok(facts.into_iter().chain(Fact::several(words.related, related)).collect())
}

fn finished_page(context: &RequestContext, skipped: usize) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let again =
        (skipped > 0).then(|| Cell::link(fill(words.skipped, &[&skipped.to_string()]), address_after(context, 0)));
    let page = ListingsPage::new(context, words.go_on, Vec::new());
    Ok(PageContent::new(words.finished, HighestMarking::default(), &page)?.cautions(again))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let ([a, b], is_same) =
        requested_pair(context).zip(context.typed("is_same").parse().ok()).ok_or(Problem::OldForm)?;
    let reason = context.typed(if context.typed("because").is_empty() { "evidence" } else { "because" }).to_owned();
    let new = NewMatchDecision { a, b, is_same, reason, force: context.typed("anyway") == "yes" };
    let made = MatchDecision::decide(context.node(), &new).await?;

    let ([a, b], [what, _]) =
        ([&made.a, &made.b].map(|it| source_record(language, it)), decision_cells(context, &made));
    let mut sentences = vec![fill(words.recorded, &[&a, &b, &what.text.to_lowercase()])];
    sentences.extend((!made.withdrawn.is_empty()).then(|| fill(words.withdrawn, &[&made.withdrawn.len().to_string()])));
    let mixed = if is_same { Vec::new() } else { MixedText::list(context.node(), Some(&made.a)).await? };
    let ids = Vec::from_iter(mixed.iter().map(|it| it.id.to_string()));
    sentences.extend((!ids.is_empty()).then(|| fill(words.mixed, &[&ids.join(", ")])));
    let to = context
        .typed(SKIPPED)
        .parse()
        .map_or_else(|_| MATCHES_PATH.to_owned(), |skipped| address_after(context, skipped));
    let done = Done::new(to, sentences.join(" "));
    let proposals = Titles::get(context.node(), Vec::from_iter(ids.iter().filter_map(|id| id.parse().ok()))).await?;
    Ok(Done { marking: HighestMarking::of(proposals.banners()), ..done })
}
