//! The reasons of a review: their fields, how they are shown, and the request to erase them.

use askama::Template;
use comity_client::answer::{Approval, ExaminedEntry, NewReviewReasons, ReviewReasons};
use comity_core::approvals::approval::{ApprovalId, ApprovalKind};
use comity_core::messages::rpc::Rpc;
use comity_core::{Role, Tier};

use super::editor::marking::TIER;
use super::record_page::{self, address_of};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Fact, FormPage, Item};
use crate::messages::problem::Problem;
use crate::personal_data::erasure_residue;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/approvals/{id}/erase-reasons",
    call: Rpc::named("PersonalDataService/EraseReviewReasons"),
    in_navigation: None,
    show: |context| Box::pin(show_erasure(context)),
    send: Some(|context| Box::pin(send_erasure(context))),
}];

texts! { pub(super) struct Words {
    label: "Reasons for maintaining the listing", "Motifs du maintien de l’inscription";
    hint: "Say what you examined, and what you concluded. This stays in your ministry, and is never published.",
        "Indiquez ce que vous avez examiné, et vos conclusions. Ce texte reste dans votre ministère, et n’est jamais \
        publié.";
    write: "Enter the reasons.", "Saisissez les motifs.";
    tier: "Classification of these reasons", "Niveau de classification de ces motifs";
    tier_hint: "At least that of the evidence in the case. Its compartments apply, too.",
        "Au moins celui des preuves du dossier. Leurs compartiments s’appliquent également.";
    choose: "Select a classification.", "Sélectionnez un niveau de classification.";
    title: "Reasons for the review, never published", "Motifs du réexamen, jamais publiés";
    history: "Reasons for your ministry’s reviews", "Motifs des réexamens de votre ministère";
    none: "No reasons that you may read are stored with this review.",
        "Aucun motif qui vous soit accessible n’est conservé avec ce réexamen.";
    written: "Written", "Rédigés le";
    reasons: "Reasons", "Motifs";
    marking: "Marking", "Marquage";
    text: "Text reviewed", "Texte réexaminé";
    present: "{}, in its present text", "{}, dans son texte actuel";
    replaced: "{}, in a text that has been replaced since", "{}, dans un texte remplacé depuis";
    of_earlier_text: "These reasons were written for an earlier text of {}.",
        "Ces motifs ont été rédigés pour un texte antérieur de {}.";
    evidence: "Evidence that the author could see", "Preuves accessibles à l’auteur";
    no_evidence: "None", "Aucune";
    erase: "Erase these reasons", "Effacer ces motifs";
    erase_intro: "This deletes the reasons of the review {} from your node. The review itself stays in the history \
        of each entry, and your state can then no longer show why it maintained them. Entries concerned: {}.",
        "Les motifs du réexamen {} sont supprimés de votre nœud. Le réexamen demeure dans l’historique de chaque \
        inscription, mais votre État ne pourra plus en justifier le maintien. Inscriptions concernées : {}.";
    erase_hint: "It is kept after the erasure. Do not name the person in it.",
        "Il est conservé après l’effacement. N’y nommez pas la personne.";
    erase_sentence: "nothing is erased until a second person in your ministry has approved it. After that, it cannot \
        be undone.",
        "rien n’est effacé avant l’approbation d’une seconde personne de votre ministère. L’effacement est ensuite \
        irrévocable.";
} }

const TEXT: &str = "reasons.text";
/// With more entries than this, the page shows only their number until they are unfolded.
const UNFOLDED_MAX: usize = 3;

/// The reasons of some reviews: `review_reasons.html`.
#[derive(Template)]
#[template(path = "review_reasons.html")]
pub(super) struct ReviewReasonsPart {
    words: &'static Words,
    /// Whether they are the history of a case, which is folded.
    is_history: bool,
    reviews: Vec<Review>,
    pub(super) marking: HighestMarking,
}

struct Review {
    facts: Vec<Fact>,
    /// For each entry, its text and its evidence.
    examined: Vec<Vec<Fact>>,
    /// Empty unless an entry has another text by now.
    warning: String,
    erase: Option<Cell>,
}

impl ReviewReasonsPart {
    /// The reasons of the review that an approval requests. `None` if it is no review.
    pub(super) async fn of_approval(context: &RequestContext, approval: &Approval) -> Result<Option<Self>, Problem> {
        if approval.kind != Some(ApprovalKind::Review) {
            return Ok(None);
        }
        let found = ReviewReasons::of_approval(context.node(), &approval.id).await?;
        Ok(Some(Self::new(context, found.as_slice(), false)))
    }

    pub(super) fn new(context: &RequestContext, reviews: &[ReviewReasons], is_history: bool) -> Self {
        let marking = HighestMarking::of(reviews.iter().map(|review| review.banner.as_str()));
        let reviews = reviews.iter().rev().map(|review| Review::new(context, review, is_history)).collect();
        Self { words: Words::of(context.language), is_history, reviews, marking }
    }
}

impl Review {
    fn new(context: &RequestContext, review: &ReviewReasons, is_history: bool) -> Self {
        let words = Words::of(context.language);
        let address = format!("/approvals/{}", review.approval);
        let written = Cell::link(context.language.time(review.write_time), &address);
        let facts = [
            is_history.then(|| Fact::new(words.written, written.note(context.colleague(&review.author.to_string())))),
            Some(Fact::new(words.reasons, &review.text)),
            Some(Fact::new(words.marking, Cell::marking(&review.banner))),
        ];
        let can_erase = !is_history && context.person.role == Role::Operator;
        let replaced = review.entries.iter().filter(|examined| examined.is_text_replaced && !is_history);
        let replaced = Vec::from_iter(replaced.map(|examined| examined.entry.to_string())).join(", ");
        Self {
            warning: if replaced.is_empty() { replaced } else { fill(words.of_earlier_text, &[&replaced]) },
            facts: facts.into_iter().flatten().collect(),
            examined: review.entries.iter().map(|examined| facts_of(words, examined)).collect(),
            erase: can_erase.then(|| Cell::link(words.erase, format!("{address}/erase-reasons"))),
        }
    }

    const fn is_long(&self) -> bool {
        self.examined.len() > UNFOLDED_MAX
    }
}

fn facts_of(words: &Words, examined: &ExaminedEntry) -> Vec<Fact> {
    let entry = examined.entry.to_string();
    let text = fill(if examined.is_text_replaced { words.replaced } else { words.present }, &[&entry]);
    let evidence = examined.evidence.iter().map(|id| Cell::link(id.to_string(), address_of(*id).unwrap_or_default()));
    vec![
        Fact::new(words.text, Cell::link(text, format!("/list/{entry}"))),
        Fact::several(words.evidence, evidence).unwrap_or_else(|| Fact::new(words.evidence, words.no_evidence)),
    ]
}

/// The form's fields. No tier is chosen in advance, because only the author knows what the text gives away.
pub(super) fn fields(context: &RequestContext) -> Vec<Item> {
    let (language, words) = (context.language, Words::of(context.language));
    let tiers = Tier::ALL.map(|tier| Choice::new(tier.as_str(), language.term("tier", tier.as_str())));
    vec![
        context.field(TEXT, words.label).hint(words.hint).rows(8).into(),
        context.choices(TIER, words.tier, tiers.into()).hint(words.tier_hint).into(),
    ]
}

/// Reads the [`fields`].
pub(super) fn read_fields(context: &RequestContext) -> Result<NewReviewReasons, Problem> {
    let words = Words::of(context.language);
    if context.typed(TEXT).is_empty() {
        return Err(Problem::field(TEXT, words.write));
    }
    let tier = context.typed(TIER).parse().map_err(|_| Problem::field(TIER, words.choose))?;
    Ok(NewReviewReasons { text: context.typed(TEXT).to_owned(), tier, compartments: Vec::new() })
}

async fn show_erasure(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let (language, words) = (context.language, Words::of(context.language));
    let id: ApprovalId = context.parsed_id("id")?;
    let reasons = ReviewReasons::of_approval(context.node(), &id).await?.ok_or(Problem::Missing)?;
    let reason = context.field("reason", erasure_residue::Words::of(language).reason).hint(words.erase_hint).rows(3);
    let confirm = Confirm::new(language, words.erase_sentence, record_page::Words::of(language).request_approval);
    let page = FormPage {
        intro: fill(words.erase_intro, &[id.as_str(), &reasons.entries.len().to_string()]),
        ask: CompleteForm::new(context.form(), vec![reason.into()], confirm.warning()),
    };
    PageContent::new(words.erase, HighestMarking::of([reasons.banner.as_str()]), &page)?
        .with_undecided(context, id)
        .await
}

async fn send_erasure(context: &RequestContext) -> Result<Done, Problem> {
    let id: ApprovalId = context.parsed_id("id")?;
    let approval = ReviewReasons::erase(context.node(), &id, context.typed("reason").to_owned()).await?;
    Box::pin(signatures::pending_result(context, format!("/approvals/{}", approval.id), approval, |_| false)).await
}
