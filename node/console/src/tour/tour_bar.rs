//! The bar above every page during the tour.
//!
//! INVARIANT: it has only fixed words, and so tells no state anything that its own node does not.

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Form;
use crate::tour::tour_stops::{Arrival, Detour, Scene};

texts! { struct Words {
    stop: "Stop {} of 5:", "Étape {} sur 5 :";
    one_more: "One more stop:", "Une étape de plus :";
    leave: "Leave the tour", "Quitter la visite";
    waits: "This step is yours: use the form on this page first.",
        "Cette étape vous revient : utilisez d’abord le formulaire de cette page.";
    done: "Done. Go on with the button in this bar.", "C’est fait. Continuez avec le bouton de cette barre.";
    passed: "The case has gone beyond this stop, so the page shows how it stands now.",
        "Le dossier a dépassé cette étape : la page montre son état actuel.";
    failed: "The tour cannot go on from here. The terminal says why. Start the demonstration again for a fresh case.",
        "La visite ne peut pas continuer. Le terminal en donne la raison. Relancez la démonstration pour repartir d’un \
        dossier neuf.";
    case: "France writes the case", "La France constitue le dossier";
    case_text: "You are a French desk officer. This is your draft on the engineer behind a chemical attack, with an \
        assessment and a source. It is only on France’s own server.",
        "Vous êtes une rédactrice française. Voici votre projet sur l’ingénieur à l’origine d’une attaque chimique, \
        avec une évaluation et une source. Il ne se trouve que sur le serveur de la France.";
    case_next: "Next: ask to share it with Germany", "Suivant : demander son partage avec l’Allemagne";
    approval: "A second official sees exactly what will leave", "Un second agent voit exactement ce qui sortira";
    approval_text: "You are now her colleague. Nothing leaves without your approval. Germany is to get the case and \
        the assessment, but not the source. Read the request, approve it at the end of its page, and go on.",
        "Vous êtes maintenant son collègue. Rien ne sort sans votre approbation. L’Allemagne doit recevoir le dossier \
        et l’évaluation, mais pas la source. Lisez la demande, approuvez-la au bas de sa page, puis continuez.";
    approval_next: "Next: see it as Germany", "Suivant : le voir au nom de l’Allemagne";
    partners: "Germany has it, and Canada cannot tell", "L’Allemagne l’a reçu, le Canada n’en sait rien";
    germany_text: "You are in Berlin. Germany’s own server now has what France’s policy allows: the case, without its \
        source.",
        "Vous êtes à Berlin. Le serveur de l’Allemagne détient ce que permet la politique de la France : le dossier, \
        sans sa source.";
    germany_next: "Next: ask for it as Canada", "Suivant : le demander au nom du Canada";
    canada_text: "You are in Ottawa, and have asked for the same page. Finding nothing is the right result: Canada \
        gets exactly the answer that it gets for a case that never existed.",
        "Vous êtes à Ottawa et avez demandé la même page. Ne rien trouver est le bon résultat : le Canada reçoit \
        exactement la même réponse que pour un dossier qui n’a jamais existé.";
    canada_next: "Next: France tables it, and three states vote", "Suivant : la France le dépose et trois États votent";
    vote: "All states vote", "Tous les États votent";
    vote_text: "Tabling shows Canada the name and the public reasons, but neither the assessment nor the source. The \
        other three states have voted yes. Cast Canada’s vote on the ballot, and go on.",
        "Le dépôt révèle au Canada le nom et les motifs publics, mais ni l’évaluation ni la source. Les trois autres \
        États ont voté oui. Exprimez le vote du Canada sur le scrutin, puis continuez.";
    vote_next: "Next: Canada’s second official", "Suivant : le second agent du Canada";
    vote_approval_text: "A vote needs two people, too. Approve it, and go on. Canada’s server then signs it, and \
        every other state checks that signature.",
        "Un vote exige lui aussi deux personnes. Approuvez-le, puis continuez. Le serveur du Canada le signe alors, et \
        chaque autre État vérifie cette signature.";
    vote_approval_next: "Next: go to a bank", "Suivant : aller dans une banque";
    rejected_text: "This coalition needs a yes from all four states, so he is not listed, and nothing is published.",
        "Cette coalition exige un oui des quatre États : il n’est pas inscrit, et rien n’est publié.";
    rejected_next: "Next: France tables it again", "Suivant : la France le dépose de nouveau";
    bank: "A bank finds its misspelt customer", "Une banque retrouve son client mal orthographié";
    bank_text: "The list is published with its proof. You are a bank, whose books spell his name in another way. \
        Screen that name, or any other.",
        "La liste est publiée avec sa preuve. Vous êtes une banque dont les registres écrivent son nom autrement. \
        Filtrez ce nom, ou un autre.";
    bank_next: "Next: who saw the case?", "Suivant : qui a vu le dossier ?";
    auditor: "An auditor sees who saw it", "Une auditrice voit qui l’a vu";
    auditor_text: "You are France’s auditor. Each look at the case in France was logged before it was answered, and \
        so was its release. The count also has each command that the tour ran for its people. The other states \
        countersign this log, so that nobody can rewrite it unnoticed. The \
        answer is below the form.",
        "Vous êtes l’auditrice française. Chaque consultation du dossier en France a été journalisée avant la réponse, \
        tout comme sa transmission. Le total compte aussi chaque commande lancée par la visite pour ses personnages. \
        Les autres États contresignent ce journal : nul ne peut le réécrire sans être vu. La \
        réponse figure sous le formulaire.";
    auditor_next: "Finish the tour", "Terminer la visite";
} }

#[derive(Debug)]
pub(crate) struct Bar {
    pub(crate) form: Form,
    /// `Stop 2 of 5:`
    pub(crate) place: String,
    pub(crate) title: &'static str,
    pub(crate) to: String,
    pub(crate) text: &'static str,
    pub(crate) notice: Option<&'static str>,
    pub(crate) button: &'static str,
    /// The name of the next scene. Empty after the last.
    pub(crate) next: &'static str,
    pub(crate) leave: &'static str,
}

/// The five stops.
pub(crate) fn titles(language: Language) -> [&'static str; 5] {
    let words = Words::of(language);
    [words.case, words.approval, words.partners, words.vote, words.bank]
}

impl Bar {
    /// `has_sent` says whether the page shows the result of a form.
    pub(crate) fn at(arrival: &Arrival, has_sent: bool, language: Language, form: Form) -> Self {
        let words = Words::of(language);
        let (title, text, button, next) = match arrival.scene {
            Scene::Case => (words.case, words.case_text, words.case_next, Some(Scene::Approval)),
            Scene::Approval => (words.approval, words.approval_text, words.approval_next, Some(Scene::Germany)),
            Scene::Germany => (words.partners, words.germany_text, words.germany_next, Some(Scene::Canada)),
            Scene::Canada => (words.partners, words.canada_text, words.canada_next, Some(Scene::Vote)),
            Scene::Vote => (words.vote, words.vote_text, words.vote_next, Some(Scene::VoteApproval)),
            Scene::VoteApproval => (words.vote, words.vote_approval_text, words.vote_approval_next, Some(Scene::Bank)),
            Scene::Rejected => (words.vote, words.rejected_text, words.rejected_next, Some(Scene::Vote)),
            Scene::Bank => (words.bank, words.bank_text, words.bank_next, Some(Scene::Auditor)),
            Scene::Auditor => (words.auditor, words.auditor_text, words.auditor_next, None),
        };
        let place = match titles(language).iter().position(|stop| *stop == title) {
            Some(before) => fill(words.stop, &[&(before + 1).to_string()]),
            None => words.one_more.to_owned(),
        };
        let asks_for_form = matches!(arrival.scene, Scene::Approval | Scene::Vote | Scene::VoteApproval);
        let (text, notice) = match arrival.detour {
            None | Some(Detour::Waits) if asks_for_form && has_sent => (words.done, None),
            None => (text, None),
            Some(Detour::Waits) => (text, Some(words.waits)),
            Some(Detour::Passed) => (words.passed, None),
            Some(Detour::Failed) => (words.failed, None),
        };
        let next = next.map_or("", Scene::as_str);
        Self { form, place, title, to: arrival.to.clone(), text, notice, button, next, leave: words.leave }
    }
}
