//! The form for choosing what a partner may see. The next page shows the effects before anything is requested.

use askama::Template;
use comity_core::{MemberId, Role, Tier, Timestamp};
use jiff::civil::Time;
use jiff::tz::TimeZone;

use super::policy::PartnerPolicy;
use crate::fields::{Fields, address};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, Choice, Choices, Field, Form};
use crate::permission::{Permission, Records};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Choose what {} may see", "Choisir ce que peut voir un partenaire : {}";
    records: "Which of our records may it read?", "Quels documents peut-il lire ?";
    records_hint: "Choose none to let it see nothing.", "N’en choisissez aucun pour qu’il ne voie rien.";
    proposals: "Proposals", "Propositions";
    proposals_note: "Cases for designating somebody, with your assessment.", "Dossiers en vue d’une désignation, avec votre évaluation.";
    incidents: "Incidents", "Incidents";
    incidents_note: "Attacks: when, where and with what, and who found what.", "Les attaques : quand, où et avec quoi, et qui a constaté quoi.";
    evidence: "References to evidence", "Références à des preuves";
    evidence_note: "What there is. The material itself never leaves your ministry.", "Ce qui existe. Les pièces elles-mêmes ne quittent jamais votre ministère.";
    answers: "Our answers to its own records", "Nos réponses à ses propres documents";
    answers_note: "Our opinions on its proposals, our delisting and release requests, and our answers to its requests. Without this it receives none of them.", "Nos avis sur ses propositions, nos demandes de radiation et de transmission, et nos réponses à ses demandes. Sans cela, il n’en reçoit aucun.";
    up_to: "Up to which marking?", "Jusqu’à quel marquage ?";
    sources: "May it see their sources?", "Peut-il en voir les sources ?";
    yes: "Yes", "Oui";
    no: "No", "Non";
    until: "Until when?", "Jusqu’à quand ?";
    until_hint: "The last day, such as 7 February 2027. Leave it empty if the policy does not expire.", "Le dernier jour, par exemple 7 février 2027. Laissez vide si la politique n’expire pas.";
    go_on: "Show me what this would change", "Voir ce que cela changerait";
    go_on_note: "Nothing is changed or requested yet.", "Rien n’est encore modifié ni demandé.";
    choose: "Choose one of these.", "Choisissez une de ces possibilités.";
    is_past: "This day is in the past. Enter a day in the future.", "Ce jour est passé. Saisissez un jour futur.";
    by_hand: "This policy was written by hand, and no form changes it.", "Cette politique a été écrite à la main ; aucun formulaire ne la modifie.";
    see: "See the policy", "Voir la politique";
} }

#[derive(Template)]
#[template(path = "partners/choose.html")]
struct Choose {
    words: &'static Words,
    /// The link to a policy that was written by hand.
    see: Cell,
    /// `None` if the policy was written by hand.
    offer: Option<Offer>,
}

/// The form.
struct Offer {
    form: Form,
    choices: Vec<Choices>,
    until: Field,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Policy {
        return Err(Problem::OtherRole);
    }
    let current = PartnerPolicy::of(visit).await?;
    // After coming back from the next page, the form has the same choices.
    let chosen = current.chosen().map(|in_force| read(language, current.party, &visit.query).unwrap_or(in_force));
    let page = Choose {
        words,
        see: Cell::link(words.see, format!("/partners/{}", current.party)),
        offer: chosen.map(|chosen| offer(visit, &chosen)),
    };
    PageContent::new(fill(words.title, &[language.member(current.party.as_str())]), HighestMarking::default(), &page)
}

fn offer(visit: &Visit, chosen: &Permission) -> Offer {
    let (language, words) = (visit.language, Words::of(visit.language));
    let mark = |choice: Choice, is_chosen: bool| if is_chosen { choice.chosen() } else { choice };
    let records = Records::ALL.map(|records| {
        let (label, note) = match records {
            Records::Proposals => (words.proposals, words.proposals_note),
            Records::Incidents => (words.incidents, words.incidents_note),
            Records::Evidence => (words.evidence, words.evidence_note),
            Records::Answers => (words.answers, words.answers_note),
        };
        mark(Choice::new(records.as_str(), label).note(note), chosen.records.contains(&records))
    });
    let tiers = Tier::ALL
        .map(|tier| mark(Choice::new(tier.as_str(), language.term("tier", tier.as_str())), tier == chosen.up_to));
    let sources = [("no", words.no, false), ("yes", words.yes, true)]
        .map(|(value, label, has_sources)| mark(Choice::new(value, label), has_sources == chosen.has_sources));
    Offer {
        form: visit.form(),
        choices: vec![
            visit.choices("records", words.records, records.into()).hint(words.records_hint).many(),
            visit.choices("up_to", words.up_to, tiers.into()),
            visit.choices("sources", words.sources, sources.into()),
        ],
        until: visit
            .field("until", words.until)
            .hint(words.until_hint)
            .value(chosen.until.map(|until| written(language, until)).unwrap_or_default()),
    }
}

/// Writes an end: as a last day, or as a time if it is in the middle of a day.
fn written(language: Language, until: Timestamp) -> String {
    let local = until.to_jiff().to_zoned_datetime(TimeZone::system());
    match local.date().yesterday() {
        Ok(last) if local.time() == Time::midnight() => language.day(last),
        _ => until.to_string(),
    }
}

/// Reads the choices, from the form or from the part after `?`.
pub(super) fn read(language: Language, party: MemberId, fields: &Fields) -> Result<Permission, Problem> {
    let words = Words::of(language);
    let records = Records::ALL.into_iter().filter(|records| fields.all("records").any(|it| it == records.as_str()));
    let records: Vec<Records> = records.collect();
    if fields.is_empty() {
        return Err(Problem::field("records", words.choose));
    }
    if records.is_empty() {
        return Ok(Permission::nothing(party));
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
    Ok(Permission { party, records, up_to, has_sources, until })
}

/// The end of a last day in the time zone of this machine, or a time.
fn read_until(language: Language, text: &str) -> Result<Timestamp, &'static str> {
    let words = Words::of(language);
    let until = match text.parse::<Timestamp>() {
        Ok(until) => until,
        Err(_) => {
            let next = language.read_day(text)?.tomorrow().map_err(|_| words.is_past)?;
            let next = next.to_zoned_datetime(TimeZone::system()).map_err(|_| words.is_past)?;
            Timestamp::from_jiff(next.timestamp())
        }
    };
    if until.to_jiff() > jiff::Timestamp::now() { Ok(until) } else { Err(words.is_past) }
}

/// The choices as fields, for an address or for hidden fields.
pub(super) fn fields(chosen: &Permission) -> Vec<(&'static str, String)> {
    let mut fields: Vec<_> = chosen.records.iter().map(|records| ("records", records.as_str().to_owned())).collect();
    fields.push(("up_to", chosen.up_to.to_string()));
    fields.push(("sources", if chosen.has_sources { "yes" } else { "no" }.to_owned()));
    fields.push(("until", chosen.until.map(|until| until.to_string()).unwrap_or_default()));
    fields
}

/// The address of a page about this partner, with the choices.
pub(super) fn address_of(page: &str, chosen: &Permission) -> String {
    let fields = fields(chosen);
    address(&format!("/partners/{}/{page}", chosen.party), fields.iter().map(|(name, value)| (*name, value.as_str())))
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let current = PartnerPolicy::of(visit).await?;
    if current.chosen().is_none() {
        return Err(Problem::field("policy", Words::of(visit.language).by_hand));
    }
    let chosen = read(visit.language, current.party, &visit.typed)?;
    Ok(Done::go_on(address_of("preview", &chosen)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn choices_are_passed_to_the_next_page() {
        let party = "DE".parse().unwrap();
        let typed = Fields::read(b"records=incidents&records=proposals&up_to=secret&sources=no&until=7+February+2099");
        let chosen = read(Language::English, party, &typed).unwrap();
        assert_eq!(chosen.records, [Records::Proposals, Records::Incidents]);
        let (_, query) =
            address_of("preview", &chosen).split_once('?').map(|(a, b)| (a.to_owned(), b.to_owned())).unwrap();
        assert_eq!(read(Language::French, party, &Fields::read(query.as_bytes())).unwrap(), chosen);
        assert_eq!(written(Language::English, chosen.until.unwrap()), "7 February 2099");
    }

    #[test]
    fn missing_or_invalid_values_are_reported_at_their_field() {
        let party = "DE".parse().unwrap();
        for (typed, field) in [
            ("records=proposals&sources=no", "up_to"),
            ("records=proposals&up_to=secret", "sources"),
            ("records=proposals&up_to=secret&sources=no&until=7+February+2001", "until"),
            ("records=proposals&up_to=secret&sources=no&until=soon", "until"),
        ] {
            let problem = read(Language::English, party, &Fields::read(typed.as_bytes())).unwrap_err();
            assert_eq!(
                problem.fields(Language::English).iter().map(|(name, _)| *name).collect::<Vec<_>>(),
                [field],
                "{typed}"
            );
        }
        let none = read(Language::English, party, &Fields::read(b"form_token=x")).unwrap();
        assert_eq!(none, Permission::nothing(party));
    }
}
