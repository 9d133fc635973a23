//! The states' measures on the page of an entry.

use comity_core::list::export::PublicEntry;
use comity_core::list::{Measure, MeasureStanding};
use comity_core::values::edtf::{DateRange, PartialDate};
use comity_core::{MemberId, Timestamp};

use super::dates::{day_after, day_of, first_day, last_day};
use super::facts::{Fact, Facts, Value};
use super::words::{Language, order_of};
use crate::proven::ListedEntryState;

/// All measures of one state.
pub(crate) struct StateMeasures<'a> {
    pub(crate) code: String,
    pub(crate) state: String,
    pub(crate) is_in_force: bool,
    pub(crate) measures: Vec<MeasureView<'a>>,
}

/// One measure. A script in the browser uses the days to update its status.
pub(crate) struct MeasureView<'a> {
    pub(crate) legal_act: &'a str,
    /// The result of [`stands`].
    pub(crate) stands: &'static str,
    /// The first day in force. Empty if it is never in force.
    pub(crate) from: String,
    /// The last day in force, if known.
    pub(crate) until: String,
    /// The first day on which it is not in force, if its state ended it.
    pub(crate) ended: String,
    /// Its kinds, programme and dates.
    pub(crate) facts: Vec<Fact<'a>>,
    /// The duties while it is in force.
    pub(crate) duties: Vec<Fact<'a>>,
}

/// The measures by state: those in force first, then in the order of the states' codes.
pub(crate) fn by_state(entry: &PublicEntry, now: Timestamp, language: Language) -> Vec<StateMeasures<'_>> {
    let mut members: Vec<MemberId> = entry.measures.iter().map(|(member, ..)| *member).collect();
    members.sort();
    members.dedup();
    let state = |member: MemberId| {
        let measures = entry.measures.iter().filter(|(whose, ..)| *whose == member);
        let measures: Vec<_> = measures.map(|(_, measure, ended)| view(measure, *ended, now, language)).collect();
        StateMeasures {
            code: member.to_string(),
            state: language.member(member),
            is_in_force: measures.iter().any(|measure| measure.stands == "now"),
            measures,
        }
    };
    let mut states: Vec<_> = members.into_iter().map(state).collect();
    // States with a measure in force come first.
    states.sort_by_cached_key(|state| (!state.is_in_force, order_of(&state.state)));
    states
}

/// All measures on an entry together. A script in the browser updates what the page says of them.
pub(crate) struct Overall {
    /// Whether a member has ever attached one.
    pub(crate) has_any: bool,
    /// Whether one is in force.
    pub(crate) is_in_force: bool,
    /// When the last one ends or ended, in words. `None` if one has no end, or there is none.
    pub(crate) end: Option<String>,
    /// Whether none is in force or still to begin.
    pub(crate) is_over: bool,
}

impl Overall {
    pub(crate) fn of(entry: &PublicEntry, now: Timestamp, language: Language) -> Self {
        let imposing = || entry.measures.iter().filter(|(_, measure, _)| measure.imposes.iter().any(Measure::is_kind));
        // A member may record an end after the last day has passed.
        let ends = imposing().map(|(_, measure, ended)| {
            let ends = [measure.until.map(|day| (last_day(day), day)), ended.map(|day| (first_day(day), day))];
            ends.into_iter().flatten().min()
        });
        let end = ends.collect::<Option<Vec<_>>>().and_then(|ends| ends.into_iter().max());
        Self {
            has_any: !entry.measures.is_empty(),
            is_in_force: states_in_force(entry, now).next().is_some(),
            end: end.map(|(_, day)| language.date(day)),
            is_over: imposing().all(|(_, it, ended)| matches!(it.standing(*ended, now), MeasureStanding::Over(_))),
        }
    }
}

/// The states that have a measure in force on an entry.
pub(crate) fn states_in_force(entry: &PublicEntry, now: Timestamp) -> impl Iterator<Item = MemberId> {
    let in_force = entry.measures.iter().filter(move |(_, measure, ended)| measure.standing(*ended, now).is_in_force());
    in_force.map(|(member, ..)| *member)
}

fn view(measure: &Measure, ended: Option<PartialDate>, now: Timestamp, language: Language) -> MeasureView<'_> {
    let words = language.words();
    let mut facts = Facts::default();
    facts.add(
        words.imposes,
        measure.imposes.iter().map(|imposed| Value::own(language.term("imposes", imposed.as_str()))),
    );
    let mut asked: Vec<&str> =
        measure.imposes.iter().filter(|kind| Measure::is_kind(kind)).map(|kind| duty_term(kind.as_str())).collect();
    asked.sort_unstable();
    asked.dedup();
    let mut duties = Facts::default();
    duties.add(words.asked_here, asked.into_iter().map(|group| Value::own(language.term("asked", group))));
    facts.add(words.programme, [Value::record(measure.programme.as_str())]);
    facts.add(words.reference, measure.reference.iter().map(|reference| Value::record(reference.as_str())));
    facts.add(words.from, [Value::own(language.date(measure.from))]);
    facts.add(words.until, measure.until.map(|until| Value::own(language.date(until))));
    facts.add(words.ended, ended.map(|ended| Value::own(language.date(ended))));
    let imposes_something = measure.imposes.iter().any(Measure::is_kind);
    MeasureView {
        legal_act: &measure.legal_act,
        stands: stands(measure, ended, now),
        from: if imposes_something { first_day(measure.from) } else { String::new() },
        until: measure.until.map(last_day).unwrap_or_default(),
        ended: ended.map(first_day).unwrap_or_default(),
        facts: facts.0,
        duties: duties.0,
    }
}

/// The status of a measure: `now`, `later`, `over` or `nothing`.
pub(crate) fn stands(measure: &Measure, ended: Option<PartialDate>, now: Timestamp) -> &'static str {
    match measure.standing(ended, now) {
        MeasureStanding::InForce(_) => "now",
        MeasureStanding::Begins(_) => "later",
        MeasureStanding::Over(_) => "over",
        MeasureStanding::ImposesNothing => "nothing",
    }
}

/// What a kind of measure requires, in the English words of the site.
pub fn duty(kind: &str) -> &'static str {
    Language::English.known_term("asked", duty_term(kind)).unwrap_or_default()
}

/// The duty under a kind of measure, as a term of the group `asked`.
fn duty_term(kind: &str) -> &'static str {
    match kind {
        "asset_freeze" | "funds_ban" => "freeze",
        "correspondent_banking_restriction"
        | "debt_and_equity_restriction"
        | "financial_restriction"
        | "investment_ban"
        | "transaction_ban" => "finance",
        "arms_embargo"
        | "export_restriction"
        | "import_restriction"
        | "sectoral_restriction"
        | "services_ban"
        | "targeted_arms_embargo"
        | "trade_restriction" => "trade",
        "transit_ban" | "travel_ban" | "visa_restriction" => "travel",
        "aircraft_movement_restriction"
        | "crew_servicing_of_ships_and_aircraft"
        | "deflag"
        | "flight_ban"
        | "maritime_restriction"
        | "port_entry_ban"
        | "prevention_of_chartering_of_ships"
        | "prevention_of_chartering_of_ships_and_aircraft"
        | "prohibition_of_port_entry"
        | "removal_from_register"
        | "technical_assistance_related_to_aircraft" => "craft",
        _ => "other",
    }
}

/// The last day, up to list time, on which the entry changed or a measure began or ended. The page shows this instead of the list's
/// position, so it stays the same when other entries change.
pub(crate) fn last_change_day(standing: &ListedEntryState<'_>, now: Timestamp) -> Option<PartialDate> {
    let of_measures = standing.measures.iter().flat_map(|(_, measure, ended)| {
        let first = first_day(measure.from).parse().ok();
        let last = measure.until.and_then(day_after);
        [first, last, ended.and_then(|ended| first_day(ended).parse().ok())]
    });
    let days = of_measures.flatten().chain(day_of(standing.changed));
    days.filter(|day: &PartialDate| !day.is_after(now)).max_by_key(|day| DateRange::single(*day).span())
}
