//! In words, why an approval, an item of a set or a ballot needs attention.

use comity_client::Coded;
use comity_client::answer::{Ballot, CaseOutline, ListStatus};
use comity_core::approval::Attention;
use comity_core::document::IntendedUse;
use comity_core::list::{CaseId, EntryId, Ground, Motion};
use comity_core::{MemberId, RecordId};

use super::item_words;
use crate::case::incident_cell;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::pages::record_page;
use crate::parts::Cell;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;
use crate::{ballot_outcome, motion};

texts! { struct Words {
    listed: "May already be listed", "Figure peut-être déjà sur la liste";
    tabled: "May already have been tabled", "Fait peut-être déjà l’objet d’un scrutin";
    same: "May appear twice in this batch", "Figure peut-être deux fois dans ce lot";
    secret: "Contains wording from the assessment or the sources", "Contient des mots de l’évaluation ou des sources";
    higher: "Has a higher marking than most items", "Porte un marquage plus élevé que la plupart des éléments";
    left_out: "Was left out of an earlier selection for its higher marking",
        "A été exclu d’une sélection précédente pour son marquage plus élevé";
    other_author: "Was drafted by someone other than the requester", "A été rédigé par une autre personne que le demandeur";
    struck_before: "Was struck out of an earlier batch", "A été écarté d’un lot précédent";
    by_name: "Joins official records by name alone", "Rapproche des inscriptions officielles sur le seul nom";
    typed_date: "Has a date that was typed, not taken from the list", "Porte une date saisie, et non tirée de la liste";
    replaces: "Replaces a measure", "Remplace une mesure";
    instead: "{}, where the list gives {}", "{}, alors que la liste indique {}";
    delisted: "The states seem to have delisted this subject", "Semble avoir déjà fait l’objet d’une radiation";
    removes: "Removes or changes parts of the entry", "Supprime ou modifie des éléments de l’inscription";
    restores: "Brings back what an earlier amendment removed", "Rétablit ce qu’une modification antérieure a supprimé";
    ended_before: "Your state had ended its measure, and this one begins before that day",
        "Votre État avait levé sa mesure, et celle-ci débute avant cette date";
    amended: "The entry was amended after this was drafted", "L’inscription a été modifiée depuis ce projet";
    since: "Added since: {}. Removed since: {}.", "Ajouts : {}. Suppressions : {}.";
    nothing: "nothing", "néant";
    other_ballot: "Another ballot on the same matter is open, so this cannot be tabled now",
        "Un autre scrutin est en cours sur le même objet, ce qui empêche le dépôt";
    make_way: "{}, tabled by {}. Answer that ballot so that it is decided soon, or ask for its withdrawal.",
        "{}, à l’initiative de : {}. Répondez à ce scrutin pour en hâter la clôture, ou demandez-en le retrait.";
    names_subject: "Its wording has the subject’s name, which would stay on record even after an annulment",
        "Son libellé contient le nom, qui resterait consigné même après une annulation";
    names_others: "Its wording names the subjects of other entries, and would stay on record even after their annulment",
        "Son libellé nomme les sujets d’autres inscriptions, et resterait consigné même après leur annulation";
    name_in_wording: "The name stays on record in statements, reasons or measures",
        "Le nom reste consigné dans des exposés, des motifs ou des mesures";
    attached: "Your state already has the same measure", "Votre État a déjà pris la même mesure";
    requested: "The same measure has been requested twice", "La même mesure a été demandée deux fois";
    delisting_requested: "A request for its delisting has not been decided", "Une demande de radiation est en instance";
    gaps: "Differs from the official lists", "Diffère des listes officielles";
    see_entry: "See what is to be done on {}", "Voir ce qui reste à faire pour {}";
    no_measure: "All measures on it have ended", "Toutes les mesures la visant ont pris fin";
    names_annulled: "Still names the subject of an annulment", "Nomme encore le sujet d’une inscription annulée";
    own_measure: "Your state still has a measure, which a delisting does not end",
        "Votre État a encore une mesure, qu’une radiation ne lève pas";
    others_measures: "Other states still have measures", "D’autres États ont encore des mesures";
    kept_before: "The states have rejected its delisting before", "Les États ont déjà rejeté sa radiation";
    see_ballot: "See the ballot", "Voir le scrutin";
    unknown_entry: "Links to a number that no entry has", "Renvoie à un numéro qu’aucune inscription ne porte";
    linked_before: "An exhibit had this number before the entry did, and may be about somebody else",
        "Une pièce portait ce numéro avant l’inscription, et peut concerner une autre personne";
    outdated: "The statement of case has changed, but a translation has not",
        "L’exposé des motifs a changé, mais pas l’une de ses traductions";
    needs_rules: "This text cannot be tabled yet", "Ce texte ne peut pas encore être déposé";
    raise: "It has dates of links, roles, attributions, events or languages. The states must first adopt version {} \
        of the rules. Partners with older nodes do not receive it.",
        "Il comporte des dates de liens, des rôles, des attributions, des événements ou des langues. Les États \
        doivent d’abord adopter la version {} des règles. Les partenaires dont le nœud est plus ancien ne le \
        reçoivent pas.";
    roster_unconfirmed: "The list of members is unconfirmed", "La liste des membres n’est pas confirmée";
    unconfirmed_since: "Since {}. Your ministry’s node would not know if a receiver had been suspended or expelled.",
        "Depuis le {}. Le nœud de votre ministère ignorerait la suspension ou l’exclusion d’un destinataire.";
    or_earlier: "{} or earlier", "{} ou avant";
    releases_wait: "Partners will get this change only once your ministry’s node has the states’ newest decisions",
        "Ce changement ne parviendra aux partenaires que lorsque le nœud de votre ministère aura reçu les dernières décisions des États";
    behind: "Some recipients have not upgraded", "Certains destinataires n’ont pas effectué la mise à niveau";
    until_upgrade: "{}. Until they do, they learn of no suspension or expulsion, and go on sharing with such \
        states.",
        "{}. D’ici là, ils ignorent toute suspension ou exclusion et continuent de partager avec les États \
        concernés.";
    readers: "Banks and all others who verify or screen the list must upgrade",
        "Les banques et tous ceux qui vérifient ou utilisent la liste doivent effectuer une mise à niveau";
    erases: "A published text is erased permanently", "Un texte publié est effacé définitivement";
    erased_text: "Read text no. {}. What the entry loses: {}", "Lire le texte nº {}. Ce que l’inscription perd : {}";
    name_stays: "The name stays published in other entries", "Le nom reste publié dans d’autres inscriptions";
    other_entries: "Other entries seem to be about the same subject, and this does not cover them",
        "D’autres inscriptions semblent viser la même personne ou entité, et ne sont pas couvertes";
    annuls_merged: "The entries that were merged into it are annulled and erased, too",
        "Les inscriptions fusionnées avec elle sont également annulées et effacées";
    lost_records_stay: "This partner may hold records that your node has lost. They are not taken back: recall them",
        "Ce partenaire peut détenir des documents que votre nœud a perdus. Ils ne sont pas repris : rappelez-les";
    not_fetched: "Your state is suspended, expelled or cut off, so no partner gets this now: ask them in another way",
        "Votre État est suspendu, exclu ou isolé, et aucun partenaire ne reçoit ceci : contactez-les autrement";
    on_own_list: "Your state’s own official list has this subject",
        "La liste officielle de votre État comprend cette personne ou entité";
    merger_loses: "The entry that stays lacks these parts of the other: amend it first if they should stay",
        "L’inscription conservée n’a pas ces éléments de l’autre : modifiez-la d’abord s’ils doivent subsister";
    screening_goes_on: "Banks go on screening for what only the merged entry has",
        "Les banques continueront de filtrer sur ce qui figure seulement dans l’inscription fusionnée";
    screening_ends: "After the merger, the amendment also ends or weakens screening for these spellings of the merged \
        entry",
        "Après la fusion, la modification supprime ou affaiblit aussi le filtrage sur ces graphies de l’inscription \
        fusionnée";
    shares_return: "It gets what is still shared with it, under its old policy: take that back or narrow it first",
        "Il recevra ce qui reste partagé avec lui, selon son ancienne politique : reprenez-le ou restreignez-la avant";
    later: "This does not all take effect at once", "Tout ne prend pas effet immédiatement";
    at_rule_end: "{}: a rule ends on {}. Records of which more is seen from then on: {}; less: {}.",
        "{} : une règle prend fin le {}. Documents dont l’accès s’élargit alors : {} ; se réduit : {}.";
    on_readmission: "{}: a suspended or expelled partner keeps what it has, unless you take that back. Records of \
        which it sees more on its readmission: {}; less: {}.",
        "{} : un partenaire suspendu ou exclu conserve ce qu’il détient, sauf si vous le reprenez. Documents dont \
        l’accès s’élargit à sa réadmission : {} ; se réduit : {}.";
    lost_version: "A later text and marking of this record were lost when your node was restored",
        "Une version ultérieure de ce document, texte et marquage, a été perdue à la restauration de votre nœud";
    save_again: "{} cannot be shared, tabled or put into a dossier until somebody has checked both and saved it again.",
        "{} ne peut être partagé, déposé ou versé à un dossier avant que quelqu’un l’ait vérifié et enregistré de \
        nouveau.";
    saved_again: "{} was saved again since. Check that it has those changes.",
        "{} a été enregistré de nouveau depuis. Vérifiez qu’il reprend ces modifications.";
    ask_holders: "{} The later version is held by: {}.", "{} La version ultérieure est détenue par : {}.";
    last_copy: "A partner has a version that your node has lost, and that may be its last copy",
        "Un partenaire détient une version que votre nœud a perdue, peut-être son dernier exemplaire";
    ends_last_copy: "{}: this deletes its copy of {}.", "{} : son exemplaire de {} sera supprimé.";
    keeps_last_copy: "{}: a new share, a withdrawal, a recall, a taking back, or a stricter marking or policy deletes \
        its copy of {}.",
        "{} : un nouveau partage, un retrait, un rappel, une reprise, ou un marquage ou une politique plus stricts \
        suppriment son exemplaire de {}.";
    other_spelling: "An attack may be spelt in two ways", "Une attaque est peut-être écrite de deux façons";
    spellings: "Here: {}. Elsewhere: {}. If it is the same attack, write it alike, or the list will show two.",
        "Ici : {}. Ailleurs : {}. S’il s’agit de la même attaque, écrivez-la à l’identique, sinon la liste en \
        présentera deux.";
    no_reasons: "Has no reasons other than the common grounds", "N’a d’autres motifs que les motifs communs";
    adopts: "This vote adopts the motion", "Ce vote entraîne l’adoption";
    rejects: "This vote rejects the motion", "Ce vote entraîne le rejet";
    changed: "Will not be done: it has changed since the request", "Ne sera pas exécuté : il a changé depuis la demande";
    submitted_changed: "Has changed since the request, but was submitted and may still take effect", "A changé depuis la demande, mais a été soumis et peut encore prendre effet";
    closed: "Will not be done: the ballot has closed", "Ne sera pas exécuté : le scrutin est clos";
    voted: "Will not be done: your state has already cast another vote", "Ne sera pas exécuté : votre État a déjà émis un autre vote";
    cannot: "Will not be done", "Ne sera pas exécuté";
    unknown: "Needs attention for a reason that this console does not know", "Demande votre attention pour un motif inconnu de cette console";
    condition: "Condition of the evidence’s provider", "Condition du fournisseur de la pièce";
    condition_removed: "Removed condition of the evidence’s provider",
        "Condition du fournisseur de la pièce, supprimée";
    condition_text: "“{}” – {}, {}", "« {} » – {}, {}";
    removed_by: "{}. Removed by {}: {}", "{}. Supprimée par {} : {}";
    not_cleared: "Your role or clearance does not let you read it – {}",
        "Votre rôle ou votre habilitation ne permet pas de la lire – {}";
    in_court: "A court may have this record, and no node can tell it",
        "Une juridiction peut détenir ce document, et aucun nœud ne peut l’informer";
    granted: "This record was released onward", "Ce document a fait l’objet d’une transmission autorisée";
    granted_to: "{}, {}: {}", "{}, {} : {}";
    replaces_terms: "This replaces earlier terms", "Les conditions de communication antérieures sont remplacées";
    purpose_of_grant: "only for the purpose for which it was released",
        "uniquement aux fins pour lesquelles il a été communiqué";
    earlier_terms: "{}, until now: {}", "{}, jusqu’ici : {}";
    expiry: "expiry: {}", "expiration : {}";
} }

/// The kind of attention, the same for all items.
pub(in crate::pages) fn kind(language: Language, attention: &Coded<Attention>) -> &'static str {
    let words = Words::of(language);
    match &attention.code {
        Some(Attention::ListedAlready { .. }) => words.listed,
        Some(Attention::TabledAlready { .. }) => words.tabled,
        Some(Attention::SameSubject { .. }) => words.same,
        Some(Attention::SecretWords { .. }) => words.secret,
        Some(Attention::HigherMarking { .. }) => words.higher,
        Some(Attention::LeftOutBefore) => words.left_out,
        Some(Attention::OtherAuthor { .. }) => words.other_author,
        Some(Attention::StruckBefore { .. } | Attention::Struck) => words.struck_before,
        Some(Attention::JoinedByName { .. }) => words.by_name,
        Some(Attention::TypedDate { .. }) => words.typed_date,
        Some(Attention::Replaces { .. }) => words.replaces,
        Some(Attention::DelistedBefore { .. }) => words.delisted,
        Some(Attention::Removes { .. }) => words.removes,
        Some(Attention::Restores { .. }) => words.restores,
        Some(Attention::EndedBefore { .. }) => words.ended_before,
        Some(Attention::AmendedSince { .. }) => words.amended,
        Some(Attention::OtherBallotOpen { .. }) => words.other_ballot,
        Some(Attention::NamesSubject) => words.names_subject,
        Some(Attention::NamesOthers { .. }) => words.names_others,
        Some(Attention::NameInWording { .. }) => words.name_in_wording,
        Some(Attention::MeasureAttached { .. }) => words.attached,
        Some(Attention::MeasureRequested { .. }) => words.requested,
        Some(Attention::DelistingRequested) => words.delisting_requested,
        Some(Attention::OpenGaps { .. }) => words.gaps,
        Some(Attention::NoMeasureLeft) => words.no_measure,
        Some(Attention::NamesAnnulled { .. }) => words.names_annulled,
        Some(Attention::OwnMeasure { .. }) => words.own_measure,
        Some(Attention::MeasuresOfOthers { .. }) => words.others_measures,
        Some(Attention::KeptBefore { .. }) => words.kept_before,
        Some(Attention::UnknownEntry { .. }) => words.unknown_entry,
        Some(Attention::LinkedBeforeListing { .. }) => words.linked_before,
        Some(Attention::Condition { .. } | Attention::ConditionHidden { is_removed: false, .. }) => words.condition,
        Some(Attention::ConditionRemoved { .. } | Attention::ConditionHidden { .. }) => words.condition_removed,
        Some(Attention::ReplacesTerms { .. }) => words.replaces_terms,
        Some(Attention::Granted { intended_use: Some(IntendedUse::Proceedings), .. }) => words.in_court,
        Some(Attention::Granted { .. }) => words.granted,
        Some(Attention::LostVersion { .. }) => words.lost_version,
        Some(Attention::LastCopy { .. }) => words.last_copy,
        Some(Attention::OtherSpelling { .. }) => words.other_spelling,
        Some(Attention::OutdatedTranslation { .. }) => words.outdated,
        Some(Attention::NeedsRules { .. }) => words.needs_rules,
        Some(Attention::RecipientsBehind { .. }) => words.behind,
        Some(Attention::RosterUnconfirmed { .. }) => words.roster_unconfirmed,
        Some(Attention::ReleasesWait) => words.releases_wait,
        Some(Attention::ReadersMustUpgrade { .. }) => words.readers,
        Some(Attention::ErasesText { .. }) => words.erases,
        Some(Attention::NameStays { .. }) => words.name_stays,
        Some(Attention::OtherEntries { .. }) => words.other_entries,
        Some(Attention::AnnulsMerged { .. }) => words.annuls_merged,
        Some(Attention::LostRecordsStay { .. }) => words.lost_records_stay,
        Some(Attention::NotFetched) => words.not_fetched,
        Some(Attention::OnOwnList) => words.on_own_list,
        Some(Attention::MergerLoses { .. }) => words.merger_loses,
        Some(Attention::ScreeningGoesOn { .. }) => words.screening_goes_on,
        Some(Attention::ScreeningEnds { .. }) => words.screening_ends,
        Some(Attention::SharesReturn { .. }) => words.shares_return,
        Some(Attention::TakesEffectLater { .. }) => words.later,
        Some(Attention::NoOwnReasons) => words.no_reasons,
        Some(Attention::VoteAdopts) => words.adopts,
        Some(Attention::VoteRejects) => words.rejects,
        Some(Attention::ChangedAndSubmitted) => words.submitted_changed,
        Some(Attention::Changed) => words.changed,
        Some(Attention::BallotClosed { .. }) => words.closed,
        Some(Attention::VotedSince { .. }) => words.voted,
        Some(Attention::CannotBeDone { .. }) => words.cannot,
        None => words.unknown,
    }
}

/// The details of these, each as the sentence of a preview.
pub(in crate::pages) fn sentences(language: Language, all: &[Coded<Attention>]) -> impl Iterator<Item = String> {
    all.iter().filter_map(move |attention| match attention.code {
        // Its detail does not say what is special about the copy.
        Some(Attention::LastCopy { .. }) => in_full(language, std::slice::from_ref(attention)).pop(),
        _ => Some(detail(language, attention)?.text),
    })
}

/// Each [`kind`] with its [`detail`], for a running text.
pub(crate) fn in_full(language: Language, all: &[Coded<Attention>]) -> Vec<String> {
    let sentence = |(attention, caution): (&Coded<Attention>, Cell)| match caution.note.as_str() {
        "" => format!("{}.", caution.text),
        note if note.ends_with('.') && !quotes_a_text(attention) => format!("{}. {note}", caution.text),
        note => format!("{} ({note}).", caution.text),
    };
    all.iter().zip(cautions(language, all)).map(sentence).collect()
}

/// A passage of somebody's text must not read as the console's own sentence.
const fn quotes_a_text(attention: &Coded<Attention>) -> bool {
    matches!(
        attention.code,
        Some(
            Attention::Removes { .. }
                | Attention::Restores { .. }
                | Attention::MergerLoses { .. }
                | Attention::AmendedSince { .. }
                | Attention::ErasesText { .. }
        )
    )
}

/// What there is to say beyond the [`kind`].
pub(super) fn detail(language: Language, attention: &Coded<Attention>) -> Option<Cell> {
    let parts =
        |all: &[String]| if all.is_empty() { Words::of(language).nothing.to_owned() } else { all.join(" – ") };
    let named = |all: &[MemberId]| Vec::from_iter(all.iter().map(|it| language.member(it.as_str()))).join(", ");
    Some(match &attention.code {
        Some(Attention::ListedAlready { entry, name }) => {
            Cell::link(format!("{entry} ({name})"), format!("/list/{entry}"))
        }
        Some(Attention::TabledAlready { ballot, name }) => Cell::link(name, format!("/ballots/{ballot}")),
        Some(Attention::SameSubject { item, name }) => item_words::numbered(language, item, name).into(),
        Some(Attention::SecretWords { words }) => words.into(),
        Some(Attention::HigherMarking { marking }) => Cell::marking(marking),
        Some(Attention::DelistedBefore { entry, ground }) => {
            Cell::link(format!("{entry} ({})", language.term("ground", ground.as_str())), format!("/list/{entry}"))
        }
        Some(
            Attention::Removes { removed: parts, .. }
            | Attention::Restores { restored: parts, .. }
            | Attention::ScreeningGoesOn { details: parts, .. }
            | Attention::ScreeningEnds { details: parts, .. }
            | Attention::MergerLoses { lost: parts, .. },
        ) => parts.join(" – ").into(),
        Some(Attention::EndedBefore { ended }) => language.date(*ended).into(),
        Some(Attention::AmendedSince { entry, added, removed }) => {
            Cell::link(fill(Words::of(language).since, &[&parts(added), &parts(removed)]), format!("/list/{entry}"))
        }
        Some(Attention::OtherBallotOpen { ballot, proposer, motion }) => {
            let what = motion::in_words(language, motion, "");
            let arguments = [what.as_str(), language.member(proposer.as_str())];
            Cell::link(fill(Words::of(language).make_way, &arguments), format!("/ballots/{ballot}"))
        }
        Some(Attention::MeasureAttached { measure: text } | Attention::OwnMeasure { legal_act: text }) => text.into(),
        Some(Attention::MeasuresOfOthers { members }) => named(members).into(),
        Some(Attention::KeptBefore { ballot }) => {
            Cell::link(Words::of(language).see_ballot, format!("/ballots/{ballot}"))
        }
        Some(Attention::OtherSpelling { written, known }) => {
            let known = Vec::from_iter(known.iter().map(|it| incident_cell(language, it).text)).join(" – ");
            fill(Words::of(language).spellings, &[&incident_cell(language, written).text, &known]).into()
        }
        Some(Attention::OutdatedTranslation { language: code }) => language.term("language", code).into(),
        Some(Attention::NeedsRules { needed }) => fill(Words::of(language).raise, &[&needed.to_string()]).into(),
        Some(Attention::RecipientsBehind { parties }) => {
            fill(Words::of(language).until_upgrade, &[&named(parties)]).into()
        }
        Some(Attention::RosterUnconfirmed { since, or_earlier }) => {
            let words = Words::of(language);
            let time = language.time(Some(since.to_jiff()));
            let since = if *or_earlier { fill(words.or_earlier, &[&time]) } else { time };
            fill(words.unconfirmed_since, &[&since]).into()
        }
        Some(Attention::TakesEffectLater { parties, at, gained, lost }) => {
            let words = Words::of(language);
            let [parties, gained, lost] = [named(parties), gained.to_string(), lost.to_string()];
            match at {
                Some(at) => fill(words.at_rule_end, &[&parties, &language.time(Some(at.to_jiff())), &gained, &lost]),
                None => fill(words.on_readmission, &[&parties, &gained, &lost]),
            }
            .into()
        }
        Some(Attention::LostVersion { record, holders, is_saved_again }) => {
            let words = Words::of(language);
            let next = fill(if *is_saved_again { words.saved_again } else { words.save_again }, &[&record.to_string()]);
            if holders.is_empty() { next } else { fill(words.ask_holders, &[&next, &named(holders)]) }.into()
        }
        Some(Attention::LastCopy { record, party, is_ended }) => {
            let words = Words::of(language);
            let text = if *is_ended { words.ends_last_copy } else { words.keeps_last_copy };
            fill(text, &[language.member(party.as_str()), &record.to_string()]).into()
        }
        Some(Attention::ReadersMustUpgrade { program }) => format!("comity {program}").into(),
        Some(Attention::ErasesText { number, ballot, lost, .. }) => {
            let text = fill(Words::of(language).erased_text, &[&number.to_string(), &parts(lost)]);
            Cell::link(text, format!("/ballots/{ballot}"))
        }
        Some(Attention::NameInWording { cases }) => parts(cases).into(),
        Some(
            Attention::NameStays { entries }
            | Attention::NamesOthers { entries }
            | Attention::OtherEntries { entries }
            | Attention::AnnulsMerged { entries },
        ) => parts(&Vec::from_iter(entries.iter().map(EntryId::to_string))).into(),
        Some(Attention::UnknownEntry { entry }) => entry.to_string().into(),
        Some(Attention::LinkedBeforeListing { record, .. }) => {
            Cell::link(record.to_string(), format!("/evidence/{record}"))
        }
        Some(Attention::OpenGaps { entry, .. }) => {
            Cell::link(fill(Words::of(language).see_entry, &[&entry.to_string()]), format!("/list/{entry}"))
        }
        Some(Attention::StruckBefore { approval } | Attention::MeasureRequested { approval }) => {
            Cell::link(approval, format!("/approvals/{approval}"))
        }
        Some(Attention::JoinedByName { a, b }) => format!("{a}, {b}").into(),
        Some(Attention::Replaces { legal_act, from }) => format!("{legal_act}, {}", language.date(*from)).into(),
        Some(Attention::TypedDate { from, listed: None }) => language.date(*from).into(),
        Some(Attention::TypedDate { from, listed: Some(listed) }) => {
            fill(Words::of(language).instead, &[&language.date(*from), &language.date(*listed)]).into()
        }
        Some(Attention::BallotClosed { outcome }) => ballot_outcome::sentence(language, outcome).into(),
        Some(Attention::CannotBeDone { reason, message }) => {
            language.with_detail(language.reason(*reason), message).into()
        }
        Some(
            terms @ (Attention::Condition { record, .. }
            | Attention::ConditionRemoved { record, .. }
            | Attention::ConditionHidden { record, .. }
            | Attention::Granted { record, .. }
            | Attention::ReplacesTerms { record, .. }),
        ) => Cell::link(of_terms(language, terms, *record), record_page::address_of(*record).unwrap_or_default()),
        Some(
            Attention::OtherAuthor { .. }
            | Attention::LeftOutBefore
            | Attention::Struck
            | Attention::NamesSubject
            | Attention::DelistingRequested
            | Attention::NoMeasureLeft
            | Attention::NamesAnnulled { .. }
            | Attention::NoOwnReasons
            | Attention::ReleasesWait
            | Attention::LostRecordsStay { .. }
            | Attention::NotFetched
            | Attention::SharesReturn { .. }
            | Attention::OnOwnList
            | Attention::VoteAdopts
            | Attention::VoteRejects
            | Attention::ChangedAndSubmitted
            | Attention::Changed
            | Attention::VotedSince { .. },
        ) => {
            return None;
        }
        None => language.in_english(&attention.english).into(),
    })
}

/// The [`detail`] of a provider's condition, or of the terms on which a partner has a record.
fn of_terms(language: Language, terms: &Attention, record: RecordId) -> String {
    let (words, record) = (Words::of(language), record.to_string());
    let quoted = |text, banner| fill(words.condition_text, &[text, &record, banner]);
    match terms {
        Attention::Condition { text, banner, .. } => quoted(text, banner),
        Attention::ConditionRemoved { text, banner, by, reason, .. } => {
            fill(words.removed_by, &[&quoted(text, banner), by, reason])
        }
        Attention::ReplacesTerms { party, purpose, intended_use, until, .. }
        | Attention::Granted { party, purpose, intended_use, until, .. } => {
            let mut parts = Vec::from_iter((!purpose.is_empty()).then(|| purpose.clone()));
            parts.extend(intended_use.map(|it| language.term("use", it.as_str())));
            parts.extend(until.map(|until| fill(words.expiry, &[&language.end(Some(until.to_jiff()))])));
            if parts.is_empty() {
                parts.push(words.purpose_of_grant.to_owned());
            }
            let party = language.member(party.as_str());
            match terms {
                Attention::Granted { .. } => fill(words.granted_to, &[party, &record, &parts.join(" – ")]),
                _ => fill(words.earlier_terms, &[party, &parts.join(" – ")]),
            }
        }
        _ => fill(words.not_cleared, &[&record]),
    }
}

/// The marking of the conditions among cautions, which can be higher than that of their records.
pub(crate) fn marking(found: &[Coded<Attention>]) -> HighestMarking {
    HighestMarking::of(found.iter().filter_map(|caution| match &caution.code {
        Some(Attention::Condition { banner, .. } | Attention::ConditionRemoved { banner, .. }) => Some(banner.as_str()),
        _ => None,
    }))
}

impl PageContent {
    /// Puts cautions above the content, and raises the page's marking to theirs.
    pub(in crate::pages) fn warning_of(self, language: Language, found: &[Coded<Attention>]) -> Self {
        Self { marking: self.marking.and(&marking(found)), ..self }.cautions(cautions(language, found))
    }
}

/// Each [`kind`] with its [`detail`] as a note, and with the link of that.
pub(crate) fn cautions(language: Language, found: &[Coded<Attention>]) -> Vec<Cell> {
    let cell = |caution| {
        let detail = detail(language, caution).unwrap_or_default();
        Cell::link(kind(language, caution), detail.to).note(detail.text)
    };
    found.iter().map(cell).collect()
}

/// The open ballot that keeps a motion on an entry from being tabled, as a caution. `annuls` is about that motion.
pub(in crate::pages) async fn ballot_in_the_way(
    visit: &Visit,
    entry: &EntryId,
    annuls: bool,
) -> Result<Option<Cell>, Problem> {
    let case = CaseOutline::get(visit.node(), &CaseId::Entry(entry.clone())).await?.unwrap_or_default();
    for open in case.ballots.iter().filter(|it| it.is_open() && it.entry.as_ref() == Some(entry)) {
        let ballot = Ballot::get(visit.node(), open.id).await?;
        let motion = Box::new(ballot.tabled(visit.node())?.motion().clone());
        let new = Motion::Delist {
            entry: entry.clone(),
            ground: if annuls { Ground::CourtAnnulment } else { Ground::Other },
        };
        if motion.is_in_way_of(ballot.rules_version, &new, ListStatus::get(visit.node()).await?.rules_version) {
            let code = Some(Attention::OtherBallotOpen { ballot: open.id, proposer: open.proposer, motion });
            return Ok(cautions(visit.language, &[Coded { code, english: String::new() }]).pop());
        }
    }
    Ok(None)
}
