//! The copy for a person who asks what a ministry holds on them: one HTML file without scripts.

use askama::Template;
use comity_client::answer::{ApplicantCopy, ExportedRecord, ExportedVersion};
use comity_core::records::proposal::{Proposal, ProposalRead};
use comity_core::sharing::release::ReleaseLevel;
use serde::Deserialize;
use serde_json::Value;

use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::parts::{Fact, Run, facts_of};
use crate::records::case::Case;

texts! { struct Words {
    code: "en", "fr";
    title: "Copy of personal data", "Copie des données personnelles";
    warning: "This file is not ready to be given out. A lawyer must still decide what to withhold, such as what is \
        classified or concerns other people.",
        "Ce fichier ne peut pas être remis en l’état. Un juriste doit encore décider de ce qui n’est pas communiqué, \
        notamment ce qui est classifié ou concerne des tiers.";
    made: "Made on {} from the records of {}. It has only the chosen records, and only the versions that its maker is \
        cleared for.",
        "Établie le {} à partir des documents de l’État suivant : {}. Elle ne contient que les documents choisis, et \
        seulement les versions pour lesquelles son auteur est habilité.";
    not_copied: "Conditions on evidence, partners’ answers to recalls, approvals and the reasons of reviews are left \
        out, although they may name the person.",
        "Les conditions d’emploi des éléments de preuve, les réponses des partenaires aux rappels, les approbations et \
        les motifs des réexamens n’y figurent pas, même s’ils nomment la personne.";
    no_sources: "Sources, and the authorities that have a dossier, are left out.",
        "Les sources et les autorités détenant un dossier n’y figurent pas.";
    of_partners: "Records of partners ({}) are left out: only their originators can give them out.",
        "Les documents des partenaires ({}) n’y figurent pas : seuls leurs auteurs peuvent les communiquer.";
    incomplete: "This may be incomplete, because the ministry’s store was restored, and has lost what was written \
        and sent after its backup.",
        "Cette copie peut être incomplète : le stockage du ministère a été restauré et a perdu ce qui a été rédigé \
        et envoyé après sa sauvegarde.";
    only_tabled: "No partner, apart from the ballot", "Aucun partenaire, en dehors du scrutin";
    version: "Version of {}", "Version du {}";
    marking: "Marking", "Marquage";
    sent: "Sent to", "Destinataires";
    nobody: "No partner", "Aucun partenaire";
    discover: "{} on {}: only that it exists", "{}, le {} : sa seule existence";
    read: "{} on {}: the text", "{}, le {} : le texte";
    read_sources: "{} on {}: the text and its sources", "{}, le {} : le texte et ses sources";
    tabled: "Its public part was put before all member states.", "Sa partie publique a été soumise à tous les États membres.";
    dossier: "It was approved for a dossier for {}.", "Il a été approuvé pour un dossier destiné à {}.";
} }

#[derive(Template)]
#[template(path = "applicant_copy.html")]
struct Page {
    words: &'static Words,
    banner: String,
    notes: Vec<String>,
    records: Vec<Record>,
}

struct Record {
    heading: String,
    notes: Vec<String>,
    /// The heading and the facts of each version.
    versions: Vec<(String, Vec<Fact>)>,
}

/// Renders the whole HTML file.
///
/// # Errors
/// The template fails.
pub fn applicant_copy(language: Language, copy: &ApplicantCopy) -> askama::Result<String> {
    let words = Words::of(language);
    let now = language.time(Some(comity_system::now().to_jiff()));
    let notes = [
        Some(fill(words.made, &[&now, language.member(copy.member.as_str())])),
        Some(words.not_copied.to_owned()),
        copy.may_be_incomplete.then(|| words.incomplete.to_owned()),
        (!copy.with_sources).then(|| words.no_sources.to_owned()),
        (copy.of_partners > 0).then(|| fill(words.of_partners, &[&copy.of_partners.to_string()])),
    ];
    let banner = copy.marking.as_ref().map(ToString::to_string).unwrap_or_default();
    let records = copy.records.iter().map(|exported| record(language, exported)).collect();
    Page { words, banner, notes: notes.into_iter().flatten().collect(), records }.render()
}

fn record(language: Language, exported: &ExportedRecord) -> Record {
    let words = Words::of(language);
    let dossiers = exported.authorities.iter().map(|authority| fill(words.dossier, &[authority]));
    let versions = exported
        .versions
        .iter()
        .map(|it| (fill(words.version, &[&language.time(it.written)]), facts(language, it, exported.is_tabled)));
    Record {
        heading: format!("{} {}", capitalised(&language.term("record", exported.kind.as_str())), exported.id),
        notes: exported.is_tabled.then(|| words.tabled.to_owned()).into_iter().chain(dossiers).collect(),
        versions: versions.collect(),
    }
}

fn facts(language: Language, version: &ExportedVersion, is_tabled: bool) -> Vec<Fact> {
    let words = Words::of(language);
    let sent = version.sent.iter().map(|(party, view, at)| {
        let text = match view {
            ReleaseLevel::Discover => words.discover,
            ReleaseLevel::Read => words.read,
            ReleaseLevel::ReadSources => words.read_sources,
        };
        fill(text, &[language.member(party.as_str()), &language.time(*at)])
    });
    let nobody = if is_tabled { words.only_tabled } else { words.nobody };
    let sent = Fact::several(words.sent, sent).unwrap_or_else(|| Fact::new(words.sent, nobody));
    [Fact::new(words.marking, &version.banner), sent].into_iter().chain(fields(language, &version.document)).collect()
}

/// Every field of a document. A proposal has the words of its case's page.
fn fields(language: Language, document: &Value) -> Vec<Fact> {
    let (title, case) = if let Ok(proposal) = Proposal::deserialize(document) {
        (proposal.title.clone(), Case::whole(language, &proposal))
    } else if let Ok(body) = ProposalRead::deserialize(document) {
        (body.title.clone(), Case::released(language, body))
    } else {
        return facts_of(document).into_iter().map(|fact| language.fact_in_words(fact)).collect();
    };
    let prose = |label, runs: &[Run]| {
        (!runs.is_empty()).then(|| Fact::new(label, String::from_iter(runs.iter().map(|run| run.text.as_str()))))
    };
    let mut facts = vec![Fact::new(capitalised(&language.term("field", "title")), title)];
    facts.extend(case.subject);
    facts.extend(prose(case.words.why, &case.statement));
    facts.extend(case.reasons);
    facts.extend(prose(case.words.assessment, &case.assessment));
    facts.extend(Fact::several(case.words.sources, case.sources));
    facts
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};
    use comity_core::{Marking, RecordKind, Tier};
    use serde_json::json;

    use super::*;

    #[test]
    fn a_proposal_has_the_words_of_its_case_with_and_without_sources() {
        let mut document = json!({
            "title": "A title",
            "subject": {
                "kind": "person",
                "names": [{ "full": "Karim Haddad", "kind": "primary", "quality": "strong" }],
                "birth_dates": ["1961~"],
                "nationalities": ["SY"],
            },
            "statement_of_case": "An account.",
            "measures": [{ "kind": "asset_freeze" }],
        });
        let french = |document: &Value| {
            let cells = fields(Language::French, document).into_iter().flat_map(|fact| fact.values);
            Vec::from_iter(cells.map(|cell| format!("{} {}", cell.text, cell.note))).join("\n")
        };
        let without_sources = french(&document);
        document["marking"] = json!(Marking::originator_only(Tier::Restricted));
        document["sources"] = json!([{ "description": "An informer" }]);
        let with_sources = french(&document);
        assert!(with_sources.contains("An informer"), "{with_sources}");
        for text in [without_sources, with_sources] {
            assert!(["Karim Haddad", "1961", "Syrie", "An account."].iter().all(|it| text.contains(it)), "{text}");
            assert!(!["1961~", "SY", "asset_freeze", "strong"].iter().any(|code| text.contains(code)), "{text}");
        }
    }

    #[test]
    fn the_file_has_its_marking_its_warning_the_receivers_and_texts_as_text() {
        let document = json!({"title": "<script>alert(1)</script>"});
        let sent = vec![(member("DE"), ReleaseLevel::Read, None)];
        let versions = vec![ExportedVersion { written: None, banner: "RESTRICTED".into(), document, sent }];
        let id = proposal_id(member("FR"), 1);
        let record = ExportedRecord { id, kind: RecordKind::Proposal, versions, is_tabled: false, authorities: vec![] };
        let marking = Some(Marking::originator_only(Tier::Secret));
        let copy = ApplicantCopy {
            member: member("FR"),
            records: vec![record],
            of_partners: 2,
            with_sources: false,
            may_be_incomplete: true,
            marking,
        };
        let page = applicant_copy(Language::English, &copy).unwrap();
        for words in [
            "SECRET",
            "A lawyer must still decide",
            "Germany on",
            "Records of partners (2)",
            "alert(1)",
            "may be incomplete",
            "the reasons of reviews are left out",
        ] {
            assert!(page.contains(words), "{words}: {page}");
        }
        assert!(!page.contains("<script"));
    }
}
