//! Says what the rules would do with an answer or a motion. The node computes it; only the words are chosen here.

use comity_client::Coded;
use comity_client::answer::Consequences;
use comity_core::MemberId;
use comity_core::list::{BallotOutcome, Consequence};

use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::list::ballot_outcome;

texts! { struct Words {
    refused: "The rules no longer allow this. {}", "Les règles ne le permettent plus. {}";
    now: "The ballot closes immediately: {}.", "Le scrutin est clos immédiatement : {}.";
    veto: "This is a veto.", "Cela équivaut à un veto.";
    open: "The ballot remains open.", "Le scrutin reste ouvert.";
    one_missing: "After that, one more vote in favour would adopt the motion.",
        "Une voix favorable de plus entraînerait ensuite l’adoption.";
    missing: "After that, {} more votes in favour would adopt the motion.",
        "{} voix favorables de plus entraîneraient ensuite l’adoption.";
    held: "The hold {} lasts until {} at the latest.", "La mise en attente {} court jusqu’au {} au plus tard.";
    later: "If no state takes any further action, the ballot closes on {}: {}.", "Sans autre intervention des États, le scrutin sera clos le {} : {}.";
    no_deadline: "There is no deadline.", "Aucun délai n’est fixé.";
    effects: "{}.", "{}.";
    effects_later: "At that point, {}.", "À cette date, {}.";
    effects_if_adopted: "If the motion is adopted, {}.", "En cas d’adoption, {}.";
    separator: "; ", " ; ";
    votes: "Ballots adopted immediately by these votes: {}. Rejected immediately: {}. Remaining open: {}.", "Scrutins que ces votes font adopter immédiatement : {}. Rejetés immédiatement : {}. Restant ouverts : {}.";
    delistings: "Entries delisted if no state takes any further action: {}. Delistings that need answers: {}.",
        "Inscriptions radiées sans autre intervention des États : {}. Radiations qui exigent des réponses : {}.";
    votes_refused: "Votes that would not count: {}.", "Votes qui ne seraient pas comptés : {}.";

    adopted: "the motion is adopted", "la proposition est adoptée";
    by_votes: "the motion is rejected, as it can no longer obtain enough votes", "la proposition est rejetée, faute de pouvoir réunir assez de voix";
    objected: "the motion is rejected", "la proposition est rejetée";
    too_few_present: "the motion lapses, as too few states have acknowledged it or can be reached", "la proposition devient caduque, trop peu d’États en ayant accusé réception ou étant joignables";
    entry_kept: "the entry stays on the list", "l’inscription est maintenue";
    nobody_agreed: "the entry stays on the list, as no other state that can be reached has agreed", "l’inscription est maintenue, aucun autre État joignable n’ayant donné son accord";
    moot: "the motion lapses, as it can no longer be carried out ({})", "la proposition devient sans objet ({})";
    withdrawn: "the motion is withdrawn", "la proposition est retirée";

    delisted: "entry {} is delisted", "l’inscription {} est radiée";
    entry_erased: "its text is permanently erased from the list in every state, but the name stays in the states’ \
        own records and backups, and in what was published or quotes it",
        "son texte est définitivement effacé de la liste dans tous les États, mais le nom subsiste dans leurs propres \
        documents et sauvegardes, et dans ce qui a été publié ou le cite";
    measures_remain: "the national measures {} stay in force until they are ended separately", "les mesures nationales {} restent en vigueur tant qu’elles ne sont pas levées";
    text_published: "the name and the statement of case are made public", "le nom et l’exposé des motifs sont rendus publics";
    statement_published: "the reasons given for the motion are made public permanently", "les motifs de la proposition sont rendus publics à titre définitif";
    consent_published: "your state’s vote in favour is published, with any reason given", "le vote favorable de votre État est publié, avec son motif éventuel";
    silence_published: "your state is named publicly as not having objected", "votre État est cité publiquement comme n’ayant pas fait objection";
    absence_published: "your state is named publicly as absent", "votre État est cité publiquement comme absent";
    text_erased: "what was tabled is discarded and never published",
        "ce qui a été déposé est écarté sans avoir été publié";
    earlier_erased: "the texts of entry {} up to no. {} are permanently erased in every state",
        "les textes de l’inscription {} jusqu’au nº {} sont définitivement effacés dans tous les États";
    texts_kept: "the texts of entry {} stay published", "les textes de l’inscription {} restent publiés";
    stays_off: "entry {} stays off the list", "l’inscription {} reste radiée";
} }

/// All steps in one paragraph. Empty if the node has computed none.
pub(crate) fn in_words(language: Language, consequences: &Consequences) -> String {
    sentences(language, consequences).join(" ")
}

pub(crate) fn sentences(language: Language, consequences: &Consequences) -> Vec<String> {
    let words = Words::of(language);
    let is_former = consequences.0.iter().any(|step| matches!(step.code, Some(Consequence::StaysOffList { .. })));
    let coded = |it: &Coded<Consequence>| match &it.code {
        Some(code) => of_one(language, code, is_former),
        None => language.in_english(&it.english),
    };
    let mut sentences = Vec::new();
    for (step, effects) in consequences.steps() {
        sentences.push(coded(step));
        let frame = match step.code {
            _ if effects.is_empty() => continue,
            Some(Consequence::EndsLater { .. }) => words.effects_later,
            Some(Consequence::IfAdopted) => words.effects_if_adopted,
            _ => words.effects,
        };
        let effects: Vec<String> = effects.iter().map(coded).collect();
        sentences.push(capitalised(&fill(frame, &[&effects.join(words.separator)])));
    }
    sentences.retain(|sentence| !sentence.is_empty());
    sentences
}

/// A sentence for a step, and a clause for an effect.
fn of_one(language: Language, consequence: &Consequence, is_former: bool) -> String {
    let words = Words::of(language);
    match consequence {
        Consequence::Refused { reason } if reason.will_pass() => language.reason(*reason).to_owned(),
        Consequence::Refused { reason } => fill(words.refused, &[language.reason(*reason)]),
        Consequence::EndsNow { outcome } => fill(words.now, &[&result(language, outcome, is_former)]),
        Consequence::Veto => words.veto.to_owned(),
        Consequence::Open { yes_missing: None | Some(0) } => words.open.to_owned(),
        Consequence::Open { yes_missing: Some(1) } => words.one_missing.to_owned(),
        Consequence::Open { yes_missing: Some(missing) } => fill(words.missing, &[&missing.to_string()]),
        Consequence::Held { holder, until } => {
            fill(words.held, &[&language.of_state(holder.as_str()), &language.end(Some(until.to_jiff()))])
        }
        Consequence::EndsLater { outcome, at } => {
            fill(words.later, &[&language.end(Some(at.to_jiff())), &result(language, outcome, is_former)])
        }
        Consequence::NoDeadline => words.no_deadline.to_owned(),
        // It only introduces its effects.
        Consequence::IfAdopted => String::new(),
        Consequence::Delisted { entry } => fill(words.delisted, &[&entry.to_string()]),
        Consequence::EntryErased { .. } => words.entry_erased.to_owned(),
        Consequence::MeasuresRemain { members } => {
            fill(words.measures_remain, &[&language.of_states(members.iter().map(MemberId::as_str))])
        }
        Consequence::TextPublished => words.text_published.to_owned(),
        Consequence::StatementPublished => words.statement_published.to_owned(),
        Consequence::ConsentPublished => words.consent_published.to_owned(),
        Consequence::SilencePublished => words.silence_published.to_owned(),
        Consequence::AbsencePublished => words.absence_published.to_owned(),
        Consequence::TextErased => words.text_erased.to_owned(),
        Consequence::EarlierTextsErased { entry, count } => {
            fill(words.earlier_erased, &[&entry.to_string(), &count.to_string()])
        }
        Consequence::TextsKept { entry } => fill(words.texts_kept, &[&entry.to_string()]),
        Consequence::StaysOffList { entry } => fill(words.stays_off, &[&entry.to_string()]),
        Consequence::Delistings { unless_opposed, need_answers } => {
            fill(words.delistings, &[&unless_opposed.to_string(), &need_answers.to_string()])
        }
        Consequence::Votes { adopted, rejected, open, refused } => {
            let votes = fill(words.votes, &[&adopted.to_string(), &rejected.to_string(), &open.to_string()]);
            if *refused == 0 {
                votes
            } else {
                format!("{votes} {}", fill(words.votes_refused, &[&refused.to_string()]))
            }
        }
    }
}

fn result(language: Language, outcome: &BallotOutcome, is_former: bool) -> String {
    let words = Words::of(language);
    match outcome {
        BallotOutcome::Adopted | BallotOutcome::AdoptedAs { .. } => words.adopted.to_owned(),
        BallotOutcome::RejectedByVotes => words.by_votes.to_owned(),
        BallotOutcome::Objected { .. } => words.objected.to_owned(),
        BallotOutcome::TooFewPresent => words.too_few_present.to_owned(),
        BallotOutcome::EntryKept | BallotOutcome::NobodyAgreed if is_former => words.objected.to_owned(),
        BallotOutcome::EntryKept => words.entry_kept.to_owned(),
        BallotOutcome::NobodyAgreed => words.nobody_agreed.to_owned(),
        BallotOutcome::Moot { reason } => fill(words.moot, &[ballot_outcome::why_moot(language, reason)]),
        BallotOutcome::Withdrawn => words.withdrawn.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn effects_are_joined_to_their_step_and_a_newer_code_keeps_its_english() {
        let known = [Consequence::NoDeadline, Consequence::IfAdopted, Consequence::TextPublished];
        let known = known.map(|code| Coded { code: Some(code), english: String::new() });
        let newer = Coded { code: None, english: "something newer".to_owned() };
        assert_eq!(
            in_words(Language::French, &Consequences(known.into_iter().chain([newer]).collect())),
            "Aucun délai n’est fixé. En cas d’adoption, le nom et l’exposé des motifs sont rendus publics. \
             « something newer » (en anglais)"
        );
    }
}
