//! The legal act, the measure and the date of each item, in the tables of a batch of measures.

use std::collections::BTreeMap;

use comity_client::answer::{Approval, Entry};
use comity_core::approvals::action::{Action, CommandAction};
use comity_core::subjects::subject::Slug;

use crate::language::texts::{fill, texts};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    act: "Legal act", "Acte juridique";
    measure: "Measure", "Mesure";
    date: "Date", "Date";
    begins: "Start: {}", "Début : {}";
    ends: "End: {}", "Fin : {}";
} }

/// Further columns of a batch's tables. There are none for a batch of another kind.
#[derive(Default)]
pub(super) struct MeasureColumns {
    pub(super) headings: Vec<&'static str>,
    /// The text and the note of each cell, by the number of the item.
    cells: BTreeMap<usize, [(String, String); 3]>,
}

impl MeasureColumns {
    pub(super) async fn of(context: &RequestContext, approval: &Approval) -> Result<Self, Problem> {
        let (language, words) = (context.language, Words::of(context.language));
        let Some(Action::Set(set)) = approval.details.as_ref().map(|it| &it.action) else { return Ok(Self::default()) };
        // The item that ends a measure has only its id.
        let ended = |it: &CommandAction| {
            if let CommandAction::EndMeasure { entry, .. } = it { Some(entry.clone()) } else { None }
        };
        let ended = Vec::from_iter(set.items().iter().filter_map(ended));
        let entries = Entry::several(context.node(), &ended).await?;
        let measures = BTreeMap::from_iter(entries.into_iter().map(|entry| (entry.id, entry.measures)));
        let dated = |text, date| fill(text, &[&language.date(date)]);
        let cells = |act: &str, programme: &str, imposes: &[Slug], date| {
            let imposes = Vec::from_iter(imposes.iter().map(|kind| language.term("imposes", kind.as_str())));
            [(act.to_owned(), programme.to_owned()), (imposes.join(", "), String::new()), date]
        };
        let of_item = |item: &CommandAction| match item {
            CommandAction::AttachMeasure { measure: it, .. } => {
                let until = it.until.map(|until| dated(words.ends, until)).unwrap_or_default();
                Some(cells(&it.legal_act, &it.programme, &it.imposes, (dated(words.begins, it.from), until)))
            }
            CommandAction::EndMeasure { entry, measure, ended, .. } => {
                let it =
                    measures.get(entry)?.iter().find(|it| it.member == context.person.member && it.id == *measure)?;
                Some(cells(&it.legal_act, &it.programme, &it.imposes, (dated(words.ends, *ended), String::new())))
            }
            _ => None,
        };
        let cells = BTreeMap::from_iter(set.numbered().filter_map(|(number, item)| Some((number, of_item(item)?))));
        let headings = if cells.is_empty() { Vec::new() } else { vec![words.act, words.measure, words.date] };
        Ok(Self { headings, cells })
    }

    /// One cell for each heading.
    pub(super) fn cells(&self, number: usize) -> impl Iterator<Item = Cell> {
        let cells = self.cells.get(&number).cloned().unwrap_or_default().into_iter().take(self.headings.len());
        cells.map(|(text, note)| Cell::from(text).note(note))
    }
}
