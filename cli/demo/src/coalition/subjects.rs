//! The invented subjects and attacks, as documents.

use comity_import::ofac_csv::sample;
use serde_json::{Value, json};

const SUBJECTS: &str = include_str!("subjects.tsv");
/// The unit that carried out both attacks, and the man who commanded it during the first.
pub(super) const UNIT: &str = "77TH SUPPORT SQUADRON";
pub(super) const COMMANDER: &str = "DURMAKH, Anwel";
/// The parts of each proposal that are never published.
const ASSESSMENT: &str = "Two independent accounts agree, and we hold the case to be proven.";
const SOURCE: &str = "A former employee of the Meridan Center, interviewed abroad";
/// The subjects that the sample list in OFAC's format has, too.
const IN_SAMPLE: [(&str, u64); 5] = [
    ("MERIDAN CENTER FOR MATERIALS RESEARCH", sample::CENTRE),
    ("TELLBAN PRECISION WORKS", sample::FACTORY),
    ("VARDAKUL, Osmet", sample::BUYER),
    ("SELDA STAR", sample::SHIP),
    ("TELLBAN SHIPPING CO. LTD.", sample::SHIPOWNER),
];

/// An invented attack.
pub(super) struct Attack {
    /// Its name in `subjects.tsv`.
    key: &'static str,
    date: &'static str,
    place: &'static str,
    agent: &'static str,
    description: &'static str,
}

pub(super) const ATTACKS: [Attack; 2] = [
    Attack {
        key: "tellban",
        date: "2017-04-04",
        place: "Tellban",
        agent: "sarin",
        description: "An aircraft dropped one munition on the northern quarter shortly after dawn. Samples from the crater contained sarin.",
    },
    Attack {
        key: "orvan",
        date: "2018-09-12",
        place: "Orvan",
        agent: "chlorine",
        description: "A helicopter dropped two cylinders beside the market. The clinic treated 41 people for exposure to chlorine.",
    },
];

impl Attack {
    pub(super) fn mention(&self) -> Value {
        json!({ "date": self.date, "place": self.place, "country": "SY", "agent": self.agent })
    }

    /// The incident report, for these partners.
    pub(super) fn report(&self, partners: &[&str]) -> Value {
        json!({
            "title": format!("Attack on {}", self.place),
            "marking": { "tier": "restricted", "releasable_to": partners },
            "date": self.date, "place": self.place, "country": "SY", "agent": self.agent,
            "description": self.description,
        })
    }
}

/// A subject's record in an invented official list. Links lead to its entry by this, whichever is listed first.
fn record(name: &str) -> Value {
    if let Some((_, id)) = IN_SAMPLE.iter().find(|(known, _)| *known == name) {
        return json!({ "list": "us-ofac-sdn", "id": id.to_string() });
    }
    let row = SUBJECTS.lines().position(|line| line.split('\t').next() == Some(name));
    json!({ "list": "invented-list", "id": row.unwrap_or_default().to_string() })
}

/// The proposals that a member tables, which all members adopt.
pub(super) fn proposals_of(member: &str) -> Vec<Value> {
    let rows = SUBJECTS.lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
        let cells: [&str; 10] = line.split('\t').collect::<Vec<_>>().try_into().ok()?;
        let [name, kind, proposer, born, position, country, links, involvement, attacks, reasons] = cells;
        let mut subject = json!({
            "kind": kind,
            "names": [{ "full": name, "kind": "primary" }],
            "links": links.split(';').filter_map(link).collect::<Vec<_>>(),
            "source_records": [record(name)],
        });
        let details = match kind {
            "person" => json!({ "birth_dates": [born], "positions": [position], "nationalities": [country] }),
            _ => json!({ "addresses": [{ "country": country }] }),
        };
        subject.as_object_mut()?.extend(details.as_object()?.clone());
        let mut proposal = json!({
            "title": name,
            "marking": { "tier": "restricted" },
            "subject": subject,
            "statement_of_case": reasons,
            "assessment": ASSESSMENT,
            "sources": [{ "description": SOURCE }],
            "involvement": involvement.split(',').collect::<Vec<_>>(),
            "incidents": attacks.split(',').filter_map(incident).collect::<Vec<_>>(),
            "measures": [{ "kind": "asset_freeze" }],
        });
        if name == COMMANDER {
            proposal.as_object_mut()?.extend(warrant_and_translations().as_object()?.clone());
        }
        (proposer == member).then_some(proposal)
    });
    rows.collect()
}

/// A link from `relation:name`, or from `relation:name:from:until`.
fn link(cell: &str) -> Option<Value> {
    let mut parts = cell.split(':');
    let (relation, name, from, until) = (parts.next()?, parts.next()?, parts.next(), parts.next());
    Some(json!({ "relation": relation, "name": name, "record": record(name), "from": from, "until": until }))
}

/// An attack from its name, or from `name:role`.
fn incident(cell: &str) -> Option<Value> {
    let mut parts = cell.split(':');
    let key = parts.next()?;
    let mut mention = ATTACKS.iter().find(|attack| attack.key == key)?.mention();
    if let Some(role) = parts.next() {
        let more = json!({ "roles": [role], "attributed_by": "Commission of Inquiry (invented)" });
        mention.as_object_mut()?.extend(more.as_object()?.clone());
    }
    Some(mention)
}

fn warrant_and_translations() -> Value {
    let court = "War Crimes Chamber (invented)";
    json!({
        "events": [{ "kind": "warrant", "date": "2023-11-14", "authority": court, "reference": "23/114" }],
        "language": "en",
        "translations": [
            { "language": "fr", "statement_of_case": "Il a ordonné l’attaque de Tellban." },
            { "language": "ar", "statement_of_case": "أمر بالهجوم على تلبان." },
        ],
    })
}

/// A proposal about a person, for one of the tasks that are left waiting.
pub(super) fn person(name: &str, born: &str, reasons: &str, partners: &[&str]) -> Value {
    json!({
        "title": name,
        "marking": { "tier": "restricted", "releasable_to": partners },
        "subject": { "kind": "person", "names": [{ "full": name, "kind": "primary" }], "birth_dates": [born] },
        "statement_of_case": reasons,
        "involvement": ["assists"],
        "measures": [{ "kind": "asset_freeze" }, { "kind": "travel_ban" }],
    })
}

/// The subject of a tour.
pub(super) struct Suspect {
    name: &'static str,
    born: &'static str,
    /// His name in the books of a bank.
    pub(super) misspelt: &'static str,
}

/// Each tour takes the next, because nobody is listed twice.
pub(super) const SUSPECTS: [Suspect; 6] = [
    Suspect { name: "KESSARIN, Halim", born: "1967-05-19", misspelt: "Haleem Kesserin" },
    Suspect { name: "TORVANEH, Nadim", born: "1971-02-08", misspelt: "Nadeem Torvane" },
    Suspect { name: "BELKHARUN, Rashid", born: "1964-11-23", misspelt: "Rasheed Belkharoun" },
    Suspect { name: "ZEMRAKI, Jalil", born: "1975-07-14", misspelt: "Jaleel Zemraky" },
    Suspect { name: "OSTRAMI, Munir", born: "1969-03-27", misspelt: "Mounir Ostramy" },
    Suspect { name: "VALDURIN, Samir", born: "1973-09-05", misspelt: "Sameer Valdourin" },
];

/// The confidential proposal of a tour.
pub(super) fn suspect(Suspect { name, born, .. }: &Suspect) -> Value {
    let [tellban, _] = &ATTACKS;
    json!({
        "title": name,
        "marking": { "tier": "confidential", "caveats": ["orcon"], "releasable_to": ["DE"] },
        "subject": {
            "kind": "person", "names": [{ "full": name, "kind": "primary" }], "birth_dates": [born],
            "positions": ["Chief engineer of the Meridan Center"], "nationalities": ["SY"],
        },
        "statement_of_case": "He designed the line that filled the munitions used at Tellban, and supervised its work.",
        "assessment": ASSESSMENT,
        "sources": [{ "description": SOURCE }],
        "involvement": ["produces"],
        "incidents": [tellban.mention()],
        "measures": [{ "kind": "asset_freeze" }, { "kind": "travel_ban" }],
    })
}

/// A reference to evidence that supports a proposal.
pub(super) fn evidence(title: &str, proposal: &str, partners: &[&str]) -> Value {
    json!({
        "title": title,
        "marking": { "tier": "confidential", "caveats": ["orcon"], "releasable_to": partners, "handling": "with_consent" },
        "material": "document",
        "description": "A copy that customs officers made during an inspection.",
        "links": [proposal],
    })
}

#[cfg(test)]
mod tests {
    use comity_core::records::proposal::Proposal;

    use super::*;

    #[test]
    fn every_row_is_a_valid_proposal_whose_links_name_other_rows() {
        let documents: Vec<Value> = ["FR", "DE", "CA", "AU"].into_iter().flat_map(proposals_of).collect();
        assert_eq!(documents.len(), SUBJECTS.lines().count() - 1);
        let proposals: Vec<Proposal> =
            documents.iter().map(|document| Proposal::from_json(document.to_string().as_bytes()).unwrap()).collect();
        for link in proposals.iter().flat_map(|proposal| &proposal.subject.links) {
            assert!(proposals.iter().any(|other| other.title == link.name), "{}", link.name);
        }
    }
}
