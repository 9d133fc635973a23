//! The measures that each state has imposed on the subject of an entry.

use comity_client::answer::{Entry, Measure};
use comity_core::list::MeasureStanding;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Table, Tone};

texts! { struct Words {
    title: "National measures", "Mesures nationales";
    state: "State", "État";
    imposes: "Measure", "Mesure";
    status: "Status", "Statut";
    legal_act: "Legal act", "Acte juridique";
    in_force: "in force", "en vigueur";
    from_until: "from {} to {}", "du {} au {}";
    begins: "not yet in force", "pas encore en vigueur";
    from: "from {}", "à compter du {}";
    over: "ended", "levée";
    nothing: "no recognised measure", "aucune mesure reconnue";
    since: "since {}", "depuis le {}";
} }

pub(super) fn table(language: Language, entry: &Entry) -> Table {
    let words = Words::of(language);
    let rows = entry.measures.iter().map(|measure| {
        let programme = [measure.programme.as_str(), measure.reference.as_deref().unwrap_or_default()];
        let programme = programme.into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join(", ");
        vec![
            Cell::from(language.member(measure.member.as_str())),
            imposes(language, measure).into(),
            status(language, measure),
            Cell::from(&measure.legal_act).note(programme),
        ]
    });
    let columns = [words.state, words.imposes, words.status, words.legal_act];
    Table::new(language, words.title, &columns, rows.collect())
}

/// `asset freeze, travel ban`
pub(super) fn imposes(language: Language, measure: &Measure) -> String {
    measure.imposes.iter().map(|code| language.term("imposes", code.as_str())).collect::<Vec<_>>().join(", ")
}

fn status(language: Language, measure: &Measure) -> Cell {
    let words = Words::of(language);
    let since = fill(words.since, &[&language.date(measure.from)]);
    let period = |last| fill(words.from_until, &[&language.date(measure.from), &language.date(last)]);
    match measure.status {
        MeasureStanding::InForce(None) => Cell::tag(words.in_force, Tone::Calm).note(since),
        MeasureStanding::InForce(Some(last)) => Cell::tag(words.in_force, Tone::Calm).note(period(last)),
        MeasureStanding::Begins(from) => {
            Cell::tag(words.begins, Tone::Waiting).note(fill(words.from, &[&language.date(from)]))
        }
        MeasureStanding::Over(last) => Cell::tag(words.over, Tone::Neutral).note(period(last)),
        MeasureStanding::ImposesNothing => Cell::tag(words.nothing, Tone::Alarm),
    }
}
