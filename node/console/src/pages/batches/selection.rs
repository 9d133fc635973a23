//! Which items a person has chosen, and the two pages on which they choose and check them.

use std::collections::{BTreeSet, HashSet};

use askama::Template;
use comity_client::answer::{Approval, ApprovalFilter, ApprovalState};
use comity_core::approvals::action::BatchAction;
use comity_core::approvals::approval::ApprovalKind;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Confirm, Field, Form, Item, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    label: "Your selection", "Votre sélection";
    none: "Tick at least one item.", "Cochez au moins un élément.";
    too_many: "A batch can have at most {} items. Select fewer.", "Un lot compte au plus {} éléments. Réduisez votre sélection.";
    hint: "Tick items on this page, or select everything that the filter shows. You can untick items at the next step.", "Cochez des éléments sur cette page, ou sélectionnez tout le résultat du filtre. Vous pourrez en décocher à l’étape suivante.";
    more: "There are too many to list them all. Deal with these first.", "Les éléments sont trop nombreux pour être tous affichés. Traitez d’abord ceux-ci.";
    ticked: "Continue with the ticked items", "Continuer avec les éléments cochés";
    all: "Continue with all that the filter shows ({})", "Continuer avec tout le résultat du filtre ({})";
    first: "Continue with the first {} that the filter shows", "Continuer avec les {} premiers résultats du filtre";
    pending: "Awaiting approval", "En attente d’approbation";
    selected: "Selected items ({}): untick any to leave them out", "Éléments sélectionnés ({}) : décochez ceux à exclure";
    gone: "Items that are no longer available, and are left out: {}.", "Éléments qui ne sont plus disponibles et sont donc exclus : {}.";
    back: "Start a new selection", "Recommencer la sélection";
} }

/// The name of the ticks.
pub(in crate::pages) const IDS: &str = "ids";
/// How many pending approvals are read.
const PENDING_MAX: usize = 1_000;
/// A longer list is folded, so that the form below it stays in sight.
const UNFOLDED_MAX: usize = 20;

/// The values of the ticks in a form.
pub(in crate::pages) struct Selection<'a> {
    /// The rows of the second step.
    pub(in crate::pages) offered: BTreeSet<&'a str>,
    /// The ids of the items that are ticked.
    pub(in crate::pages) ticked: BTreeSet<&'a str>,
    /// Whether the form is that of the second step.
    pub(in crate::pages) is_confirmed: bool,
    /// Whether it is all that a filter showed.
    pub(in crate::pages) is_filter: bool,
    /// Whether it was that at the first step.
    pub(in crate::pages) began_as_filter: bool,
}

impl<'a> Selection<'a> {
    /// INVARIANT: "all" is what the page showed, and never includes an item that has arrived since.
    pub(in crate::pages) fn of(context: &'a RequestContext) -> Self {
        let all: BTreeSet<&str> = context.typed("all").split(',').filter(|value| !value.is_empty()).collect();
        let ticked: BTreeSet<&str> = context.typed.all(IDS).collect();
        let began_as_filter = !context.typed("filtered").is_empty();
        match context.typed("go") {
            "confirm" => Self { offered: all, ticked, is_confirmed: true, is_filter: false, began_as_filter },
            "all" => {
                Self { offered: all.clone(), ticked: all, is_confirmed: false, is_filter: true, began_as_filter: true }
            }
            _ => {
                Self { offered: ticked.clone(), ticked, is_confirmed: false, is_filter: false, began_as_filter: false }
            }
        }
    }

    /// The one item for which a link leads straight to the second step.
    pub(in crate::pages) fn only(id: &'a str) -> Self {
        Self {
            offered: [id].into(),
            ticked: [id].into(),
            is_confirmed: false,
            is_filter: false,
            began_as_filter: false,
        }
    }

    /// Items that need no first step.
    pub(in crate::pages) fn all_of(ids: &'a [String]) -> Self {
        let all: BTreeSet<&str> = ids.iter().map(String::as_str).collect();
        Self { offered: all.clone(), ticked: all, is_confirmed: false, is_filter: false, began_as_filter: false }
    }

    pub(in crate::pages) fn ensure_fits(&self, language: Language) -> Result<(), Problem> {
        let words = Words::of(language);
        match self.ticked.len() {
            0 => Err(Problem::field(IDS, words.none)),
            1..=BatchAction::ITEMS_MAX => Ok(()),
            _ => Err(Problem::field(IDS, fill(words.too_many, &[&BatchAction::ITEMS_MAX.to_string()]))),
        }
    }

    pub(in crate::pages) fn ids<T: std::str::FromStr>(&self) -> Result<Vec<T>, Problem> {
        self.ticked.iter().map(|value| value.parse().map_err(|_| Problem::Missing)).collect()
    }

    /// Adds the tick to the first cell of a row of the second step.
    pub(in crate::pages) fn tick(&self, cell: Cell, value: &str) -> Cell {
        cell.tick(IDS, value, self.ticked.contains(value))
    }
}

/// The ids of the proposals, ballots or entries for which a request of this kind awaits approval.
pub(in crate::pages) async fn pending(
    context: &RequestContext,
    kind: ApprovalKind,
) -> Result<HashSet<String>, Problem> {
    let (approvals, _) =
        Approval::list_without_names(context.node(), &ApprovalFilter { decided: false, about: None }, PENDING_MAX)
            .await?;
    let is_open = |it: &Approval| matches!(it.state, ApprovalState::Pending | ApprovalState::Running);
    let open = approvals.into_iter().filter(|it| it.kind == Some(kind) && is_open(it) && !it.has_lapsed());
    Ok(open.flat_map(|it| it.set.map_or_else(|| vec![it.resource], |set| set.resources)).collect())
}

pub(in crate::pages) fn pending_tag(language: Language) -> Cell {
    Cell::tag(Words::of(language).pending, Tone::Waiting)
}

/// The first step.
#[derive(Template)]
#[template(path = "sets/choose.html")]
pub(in crate::pages) struct Choose {
    words: &'static Words,
    intro: &'static str,
    has_more: bool,
    ticks: Field,
    listing: Listing,
    form: Form,
    all: String,
    all_button: String,
}

impl Choose {
    /// Rows without a tick cannot be chosen.
    pub(in crate::pages) fn new(
        context: &RequestContext,
        intro: &'static str,
        mut table: Table,
        has_more: bool,
    ) -> Self {
        // A form that is shown again, as in another language, keeps its ticks.
        let ticked: HashSet<&str> = context.typed.all(IDS).collect();
        for tick in table.rows.iter_mut().flatten().filter_map(|cell| cell.tick.as_mut()) {
            tick.is_ticked |= ticked.contains(tick.value.as_str());
        }
        let words = Words::of(context.language);
        let listing = context.listing(table);
        let all: Vec<&str> = listing.matching.iter().take(BatchAction::ITEMS_MAX).map(String::as_str).collect();
        let button = if all.len() < listing.matching.len() { words.first } else { words.all };
        let (all_button, all) = (fill(button, &[&all.len().to_string()]), all.join(","));
        // After an error, the page has the same filter.
        let form = Form { action: address(&context.path, context.query.iter()), ..context.form() };
        Self { words, intro, has_more, ticks: context.field(IDS, words.label), listing, form, all, all_button }
    }
}

/// The second step.
#[derive(Template)]
#[template(path = "sets/check.html")]
pub(in crate::pages) struct Check {
    words: &'static Words,
    gone: String,
    form: Form,
    all: String,
    began_as_filter: bool,
    ticks: Field,
    summary: String,
    is_unfolded: bool,
    table: Table,
    items: Vec<Item>,
    confirm: Confirm,
}

impl Check {
    pub(in crate::pages) fn new(
        context: &RequestContext,
        selection: &Selection<'_>,
        table: Table,
        items: Vec<Item>,
        confirm: Confirm,
    ) -> Self {
        let (words, rows) = (Words::of(context.language), table.rows.len());
        let (ticks, gone) = (context.field(IDS, words.label), selection.offered.len().saturating_sub(rows));
        Self {
            words,
            gone: if gone == 0 { String::new() } else { fill(words.gone, &[&gone.to_string()]) },
            form: context.form(),
            all: Vec::from_iter(selection.offered.iter().copied()).join(","),
            began_as_filter: selection.began_as_filter,
            summary: fill(words.selected, &[&rows.to_string()]),
            is_unfolded: rows <= UNFOLDED_MAX || !ticks.error.is_empty(),
            ticks,
            table,
            items,
            confirm,
        }
    }

    /// Keeps a value after `?` for the request.
    pub(in crate::pages) fn keeping(mut self, context: &RequestContext, name: &str) -> Self {
        self.form.action = address(&context.path, context.query.iter().filter(|(asked, _)| *asked == name));
        self
    }

    pub(in crate::pages) fn unfolded(self) -> Self {
        Self { is_unfolded: true, ..self }
    }
}
