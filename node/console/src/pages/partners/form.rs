//! The form for choosing what a partner or a group may see. The next page shows the effects before anything is requested.

use askama::Template;
use comity_core::{Tier, Timestamp};
use jiff::civil::Time;

use crate::language::Language;
use crate::language::texts::texts;
use crate::language::time_zone;
use crate::layout::parts::{Choice, Choices, Field, Form};
use crate::messages::problem::Problem;
use crate::server::fields::{Fields, address};
use crate::server::request_context::RequestContext;
use crate::sharing::permission::{Access, Records};

texts! { struct Words {
    records: "Which of our records may be read?", "Lesquels de nos documents peuvent être consultés ?";
    records_hint: "Select none to remove all access.", "Ne cochez rien pour retirer tout accès.";
    proposals: "Proposals", "Propositions";
    proposals_note: "Proposed designations, including your assessment.", "Propositions de désignation, y compris votre évaluation.";
    incidents: "Incident reports", "Rapports d’incident";
    incidents_note: "The date, location and agent of an attack, and the findings on it.", "La date, le lieu et l’agent d’une attaque, ainsi que les constatations faites.";
    evidence: "Evidence references", "Références de preuves";
    evidence_note: "Descriptions of evidence. The material itself never leaves your ministry.", "La description des preuves. Les pièces elles-mêmes ne quittent jamais votre ministère.";
    inquiries: "Our requests for assistance", "Nos demandes d’assistance";
    inquiries_note: "What we ask the partner for, in which case, and about whom.", "Ce que nous demandons au partenaire, dans quelle affaire et au sujet de qui.";
    answers: "Replies and formal messages", "Réponses et messages officiels";
    answers_note: "Our questions and opinions on the partner’s proposals, our delisting and release requests, and our replies to its own questions and requests, including that we answer or decline a request for assistance. Without this, none of them is delivered.", "Nos questions et avis sur les propositions du partenaire, nos demandes de radiation et de transmission, et nos réponses à ses propres questions et demandes, y compris la suite donnée à une demande d’assistance. À défaut, aucun de ces messages ne lui parvient.";
    up_to: "What is the highest classification level that may be read?", "Quel est le niveau le plus élevé autorisé ?";
    sources: "May their sources be read?", "Leurs sources peuvent-elles être consultées ?";
    yes: "Yes", "Oui";
    no: "No", "Non";
    until: "Last day of validity", "Dernier jour de validité";
    until_hint: "For example, 7 February 2027. Leave blank if the policy does not expire.", "Par exemple, 7 février 2027. Laissez vide si la politique n’expire pas.";
    go_on: "Preview the changes", "Prévisualiser les changements";
    go_on_note: "Nothing is changed or requested yet.", "Rien n’est encore modifié ni demandé.";
    choose: "Select one of these options.", "Sélectionnez l’une de ces options.";
    is_past: "Enter a date in the future.", "Saisissez une date future.";
    by_hand: "The current policy was written by hand, so this form cannot show it. Your choices will replace all of it, including any exceptions and prohibitions. You will see the effect before you request approval.", "La politique actuelle a été rédigée à la main : ce formulaire ne peut pas la reprendre. Vos choix la remplaceront entièrement, y compris ses exceptions et ses interdictions. Vous en verrez l’effet avant de demander l’approbation.";
    current: "Text of the current policy", "Texte de la politique actuelle";
} }

#[derive(Template)]
#[template(path = "partners/choose.html")]
pub(super) struct AccessForm {
    words: &'static Words,
    /// The policy that would be replaced, if it was written by hand.
    pub(super) hand_written: Option<String>,
    /// What the choices must allow, or whom they apply to. May be empty.
    pub(super) advice: String,
    form: Form,
    questions: Vec<Choices>,
    until: Field,
}

/// Begins with the choices in force or, after coming back from the preview, with the same choices.
pub(super) fn offer(context: &RequestContext, in_force: Option<&Access>) -> AccessForm {
    let (language, words) = (context.language, Words::of(context.language));
    let returned = context.query.raw("up_to").and_then(|_| read(language, &context.query).ok());
    let chosen = returned.or_else(|| in_force.cloned()).unwrap_or_else(Access::nothing);
    let mark = |choice: Choice, is_chosen: bool| if is_chosen { choice.chosen() } else { choice };
    let records = Records::ALL.map(|records| {
        let (label, note) = match records {
            Records::Proposals => (words.proposals, words.proposals_note),
            Records::Incidents => (words.incidents, words.incidents_note),
            Records::Evidence => (words.evidence, words.evidence_note),
            Records::Answers => (words.answers, words.answers_note),
            Records::Inquiries => (words.inquiries, words.inquiries_note),
        };
        mark(Choice::new(records.as_str(), label).note(note), chosen.records.contains(&records))
    });
    let tiers = Tier::ALL
        .map(|tier| mark(Choice::new(tier.as_str(), language.term("tier", tier.as_str())), tier == chosen.up_to));
    let sources = [("no", words.no, false), ("yes", words.yes, true)]
        .map(|(value, label, has_sources)| mark(Choice::new(value, label), has_sources == chosen.has_sources));
    AccessForm {
        words,
        hand_written: None,
        advice: String::new(),
        form: context.form(),
        questions: vec![
            context.choices("records", words.records, records.into()).hint(words.records_hint).many(),
            context.choices("up_to", words.up_to, tiers.into()),
            context.choices("sources", words.sources, sources.into()),
        ],
        until: context
            .field("until", words.until)
            .hint(words.until_hint)
            .value(chosen.until.map(|until| format_end(language, until)).unwrap_or_default()),
    }
}

/// The last day before an end, in the time zone of this machine.
fn format_end(language: Language, until: Timestamp) -> String {
    let local = until.to_jiff().to_zoned_datetime(time_zone::local());
    match local.date().yesterday() {
        Ok(last) if local.time() == Time::midnight() => language.day(last),
        _ => language.day(local.date()),
    }
}

/// The choices in the form that was sent, or else in the address.
pub(super) fn chosen_access(context: &RequestContext) -> Result<Access, Problem> {
    read(context.language, if context.typed.is_empty() { &context.query } else { &context.typed })
}

fn read(language: Language, fields: &Fields) -> Result<Access, Problem> {
    let words = Words::of(language);
    let records = Records::ALL.into_iter().filter(|records| fields.all("records").any(|it| it == records.as_str()));
    let records: Vec<Records> = records.collect();
    if fields.is_empty() {
        return Err(Problem::field("records", words.choose));
    }
    if records.is_empty() {
        return Ok(Access::nothing());
    }
    let up_to = fields.get("up_to").parse().map_err(|_| Problem::field("up_to", words.choose))?;
    let has_sources = match fields.get("sources") {
        "yes" => true,
        "no" => false,
        _ => return Err(Problem::field("sources", words.choose)),
    };
    let until = match fields.get("until") {
        "" => None,
        text => Some(read_until(language, text).map_err(|why| Problem::field("until", why))?),
    };
    Ok(Access { records, up_to, has_sources, until })
}

/// The end of a last day in the time zone of this machine, or a time.
fn read_until(language: Language, text: &str) -> Result<Timestamp, &'static str> {
    let words = Words::of(language);
    let until = match text.parse::<Timestamp>() {
        Ok(until) => until,
        Err(_) => {
            let next = language.read_day(text)?.tomorrow().map_err(|_| words.is_past)?;
            let next = next.to_zoned_datetime(time_zone::local()).map_err(|_| words.is_past)?;
            Timestamp::from_jiff(next.timestamp())
        }
    };
    if until.to_jiff() > jiff::Timestamp::now() { Ok(until) } else { Err(words.is_past) }
}

/// The choices as fields, for an address or for hidden fields.
pub(super) fn fields(chosen: &Access) -> Vec<(&'static str, String)> {
    let mut fields: Vec<_> = chosen.records.iter().map(|records| ("records", records.as_str().to_owned())).collect();
    fields.push(("up_to", chosen.up_to.to_string()));
    fields.push(("sources", if chosen.has_sources { "yes" } else { "no" }.to_owned()));
    fields.push(("until", chosen.until.map(|until| until.to_string()).unwrap_or_default()));
    fields
}

/// The address of a page, with the choices.
pub(super) fn address_of(page: &str, chosen: &Access) -> String {
    let fields = fields(chosen);
    address(page, fields.iter().map(|(name, value)| (*name, value.as_str())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn choices_are_passed_to_the_next_page() {
        let typed = Fields::read(b"records=incidents&records=proposals&up_to=secret&sources=no&until=7+February+2099");
        let chosen = read(Language::English, &typed).unwrap();
        assert_eq!(chosen.records, [Records::Proposals, Records::Incidents]);
        let (_, query) =
            address_of("preview", &chosen).split_once('?').map(|(a, b)| (a.to_owned(), b.to_owned())).unwrap();
        assert_eq!(read(Language::French, &Fields::read(query.as_bytes())).unwrap(), chosen);
        assert_eq!(format_end(Language::English, chosen.until.unwrap()), "7 February 2099");
    }

    #[test]
    fn missing_or_invalid_values_are_reported_at_their_field() {
        for (typed, field) in [
            ("records=proposals&sources=no", "up_to"),
            ("records=proposals&up_to=secret", "sources"),
            ("records=proposals&up_to=secret&sources=no&until=7+February+2001", "until"),
            ("records=proposals&up_to=secret&sources=no&until=soon", "until"),
        ] {
            let problem = read(Language::English, &Fields::read(typed.as_bytes())).unwrap_err();
            assert_eq!(
                problem.fields(Language::English).iter().map(|(name, _)| *name).collect::<Vec<_>>(),
                [field],
                "{typed}"
            );
        }
        let none = read(Language::English, &Fields::read(b"form_token=x")).unwrap();
        assert_eq!(none, Access::nothing());
    }
}
