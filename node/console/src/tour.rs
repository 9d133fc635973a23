//! For a demonstration: a tour on one page. What it says that a state sees is asked of that state's node each time.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Extension, State};
use axum::response::Response;
use comity_client::answer::{CaseOutline, Record, RecordFilter};
use comity_core::list::CaseId;
use comity_core::{Role, attack};

use crate::frame::Frame;
use crate::guard::CheckedRequest;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Form};
use crate::person::Person;
use crate::problem::Problem;
use crate::shared::Shared;
use crate::texts::{fill, texts};
use crate::tour_stops::Tour;

texts! { struct Words {
    title: "comity in three minutes", "comity en trois minutes";
    lead: "Follow a case from a ministry’s desk to the public list. Each button opens the real page as the person \
        named. Choose “Tour” at the top to come back.",
        "Suivez un dossier, du bureau d’un ministère à la liste publique. Chaque bouton ouvre la vraie page au nom de \
        la personne indiquée. Choisissez « Visite guidée », en haut, pour revenir.";
    write: "France writes a case", "La France constitue un dossier";
    write_text: "A desk officer proposes to designate the engineer who built the filling line for a chemical attack. \
        The case stays on France’s own server, its node. Nothing leaves until a second official has approved it.",
        "Une rédactrice propose de désigner l’ingénieur qui a conçu la chaîne de remplissage d’une attaque chimique. \
        Le dossier reste sur le serveur de la France, son nœud. Rien n’en sort sans l’approbation d’un second agent.";
    write_button: "Open the case as France", "Ouvrir le dossier au nom de la France";
    share: "Germany sees it. Canada cannot tell that it exists", "L’Allemagne le voit. Le Canada ignore son existence";
    share_text: "France shared the confidential case with Germany alone, and without its sources. Below are the French \
        records that each of their nodes holds at this moment.",
        "La France n’a partagé ce dossier confidentiel qu’avec l’Allemagne, et sans ses sources. Voici les documents \
        français que détient en ce moment le nœud de chacun.";
    known: "Somebody has since tabled the case or shared it with Canada, so Canada now knows of it.",
        "Le dossier a depuis été déposé ou partagé avec le Canada, qui en connaît donc désormais l’existence.";
    sees: "What {} sees", "Ce que voit {}";
    none: "No French records.", "Aucun document français.";
    same: "Asking for the case by its number gives the same answer as asking for one that never existed. The other states learn the name and the public reasons only when France tables them.", "Demander le dossier par son numéro donne la même réponse que demander un dossier qui n’a jamais existé. Les autres États n’apprennent le nom et les motifs publics qu’au dépôt par la France.";
    ask: "Ask for the case as {}", "Demander le dossier au nom {}";
    vote: "All states decide", "Tous les États décident";
    vote_text: "Each state votes with two officials and its own key. Every node checks every vote, so no state has to trust another’s server. Below each answer, the ballot says what that answer would do.", "Le vote de chaque État exige deux agents et sa propre clé. Chaque nœud vérifie chaque vote : aucun État n’a à se fier au serveur d’un autre. Sous chaque réponse, le scrutin en indique l’effet.";
    vote_button: "See the ballots as Australia", "Voir les scrutins au nom de l’Australie";
    hold_text: "Under the silence procedure a state can place a hold, as Canada has done on an amendment. The agenda \
        puts all open ballots on paper for the minister.",
        "En approbation tacite, un État peut demander une mise en attente, comme le Canada l’a fait pour une \
        modification. L’ordre du jour présente au ministre tous les scrutins ouverts.";
    agenda_button: "See the agenda as Australia", "Voir l’ordre du jour au nom de l’Australie";
    follow: "The work goes on after a listing", "Le travail se poursuit après l’inscription";
    follow_text: "An official list has corrected a listed general’s place of birth, and France is told to amend his \
        entry. Canada has asked France for records on an attack. People answer that, never a node.",
        "Une liste officielle a corrigé le lieu de naissance d’un général inscrit, et la France est invitée à \
        modifier son inscription. Le Canada a demandé à la France des documents sur une attaque. Ce sont des \
        personnes qui y répondent, jamais un nœud.";
    correction_button: "See the correction as France", "Voir la correction au nom de la France";
    assistance_button: "See Canada’s request as France", "Voir la demande du Canada au nom de la France";
    publish: "Banks screen against the list", "Les banques utilisent la liste pour leur filtrage";
    publish_text: "An adopted entry is published with its reasons and each state’s measures. Anybody can verify the list from one file. The assessment and the sources are never published.", "Une inscription adoptée est publiée avec ses motifs et les mesures de chaque État. Chacun peut vérifier la liste à partir d’un seul fichier. L’évaluation et les sources ne sont jamais publiées.";
    publish_button: "Open the entry as Canada", "Ouvrir l’inscription au nom du Canada";
    site: "Open the public site", "Ouvrir le site public";
    attack: "Who commanded on the day of the attack?", "Qui commandait le jour de l’attaque ?";
    attack_text: "The squadron that attacked Tellban has had two commanders. The attack’s public page names the one \
        of that day, and the roles that the members agreed. His own page has a court’s warrant, and the reasons in \
        three languages.",
        "L’escadron qui a attaqué Tellban a eu deux commandants. La page publique de l’attaque nomme celui de ce \
        jour-là et les rôles dont les membres sont convenus. Sa propre page mentionne un mandat d’arrêt et donne les \
        motifs en trois langues.";
    unit_button: "See the squadron on that day as Canada", "Voir l’escadron ce jour-là au nom du Canada";
    attack_page: "Open the attack’s page", "Ouvrir la page de l’attaque";
    commander_page: "Read about the commander in French", "Lire la page du commandant en français";
    audit: "An auditor sees who read what", "Un auditeur voit qui a lu quoi";
    audit_text: "Every access is logged before it is answered, and the other states cosign the log. Not even the ministry’s own administrator can alter it unnoticed.", "Chaque accès est journalisé avant la réponse, et les autres États cosignent le journal. Même l’administrateur du ministère ne peut le modifier sans que cela se voie.";
    audit_button: "Ask who saw the case, as France’s auditor",
        "Demander qui a vu le dossier, au nom de l’auditrice française";
    report_button: "Open the auditor’s report", "Ouvrir le rapport de l’auditrice";
    work: "Now try it", "À vous d’essayer";
    work_text: "A ballot, a question from Germany and other tasks await France’s desk officer. Nothing that you do leaves this machine.", "Un scrutin, une question de l’Allemagne et d’autres tâches attendent la rédactrice française. Rien de ce que vous faites ne sort de cette machine.";
    work_button: "Start work as France", "Commencer au nom de la France";
} }

/// How many records of each state are looked at.
const RECORDS_MAX: usize = 100;

#[derive(Template)]
#[template(path = "tour.html")]
struct Page {
    words: &'static Words,
    form: Form,
    stops: Vec<Stop>,
}

#[derive(Default)]
struct Stop {
    title: &'static str,
    text: &'static str,
    /// What follows the views.
    then: &'static str,
    /// What two states see, side by side.
    views: Vec<View>,
    buttons: Vec<Button>,
    /// The text and the address of each link to the public site.
    links: Vec<(&'static str, String)>,
}

/// France's records at one partner's node.
struct View {
    title: String,
    /// The title and the marking of each.
    records: Vec<(String, Cell)>,
    button: Button,
}

/// Opens a page as a person.
struct Button {
    text: String,
    person: String,
    to: String,
}

/// The stops that the first page links to.
pub(crate) fn titles(language: Language) -> [&'static str; 7] {
    let words = Words::of(language);
    [words.write, words.share, words.vote, words.publish, words.attack, words.follow, words.audit]
}

pub(crate) async fn show(State(shared): State<Arc<Shared>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    let person = asked.session.as_ref().and_then(|session| shared.person(session.person.as_deref()?));
    let frame = Frame::of(&shared, &asked, person);
    let Some(tour) = shared.tour.get() else { return frame.problem(&Problem::Missing, None) };
    match Box::pin(content(&shared, tour, asked.language, frame.people_form())).await {
        Ok(shown) => frame.plain_page(shown).await,
        Err(problem) => frame.problem(&problem, None),
    }
}

async fn content(shared: &Shared, tour: &Tour, language: Language, form: Form) -> Result<PageContent, Problem> {
    let words = Words::of(language);
    let person = |member: &str, role: Role| -> Result<&Person, Problem> {
        shared.people.iter().find(|it| it.member.as_str() == member && it.role == role).ok_or(Problem::Missing)
    };
    let button = |text: &str, member: &str, role: Role, to: String| -> Result<Button, Problem> {
        Ok(Button { text: text.to_owned(), person: person(member, role)?.id.clone(), to })
    };
    let case = format!("/cases/{}", tour.proposal);
    let (mut views, mut marking) = (Vec::new(), HighestMarking::default());
    let mut is_known = false;
    for member in ["DE", "CA"] {
        let node = shared.connections.of(person(member, Role::Operator)?).await?;
        let (mut records, _) = Record::list(&node, &RecordFilter::default(), RECORDS_MAX).await?;
        records.retain(|record| record.originator == tour.proposal.originator() && !record.is_withdrawn_or_recalled());
        records.sort_by_key(|record| record.id != tour.proposal);
        if member == "CA" {
            let outline = CaseOutline::get(&node, &CaseId::Proposal(tour.proposal)).await?.unwrap_or_default();
            is_known = !outline.ballots.is_empty() || records.iter().any(|record| record.id == tour.proposal);
        }
        marking = marking.and(&HighestMarking::of(records.iter().map(|record| record.banner.as_str())));
        views.push(View {
            title: fill(words.sees, &[&language.the(member)]),
            records: records.iter().map(|it| (language.record_title(it), Cell::marking(&it.banner))).collect(),
            button: button(&fill(words.ask, &[&asking(language, member)]), member, Role::Operator, case.clone())?,
        });
    }
    let stop = |title, text, buttons| Stop { title, text, buttons, ..Stop::default() };
    let operator = |text, member, to: &str| button(text, member, Role::Operator, to.to_owned());
    let auditor = |text, to| button(text, "FR", Role::Auditor, to);
    let ballots =
        vec![operator(words.vote_button, "AU", "/ballots")?, operator(words.agenda_button, "AU", "/ballots/agenda")?];
    let entry = vec![operator(words.publish_button, "CA", &format!("/cases/{}", tour.entry))?];
    let follow = vec![
        operator(words.correction_button, "FR", "/proposals/gaps?kind=withdrawn_detail")?,
        operator(words.assistance_button, "FR", "/inquiries")?,
    ];
    let audit = vec![
        auditor(words.audit_button, format!("/audit/record?record={}", tour.proposal))?,
        auditor(words.report_button, "/audit/report".to_owned())?,
    ];
    let unit = operator(words.unit_button, "CA", &format!("/list/{}?on={}#network", tour.unit, tour.attack.date))?;
    let site = &tour.public_site;
    let attack = vec![
        (words.attack_page, format!("{site}{}/incident/{}/index.html", language.code(), attack::key(&tour.attack))),
        (words.commander_page, format!("{site}fr/entry/{}.html", tour.commander)),
    ];
    let stops = vec![
        stop(words.write, words.write_text, vec![operator(words.write_button, "FR", &case)?]),
        Stop {
            views,
            then: if is_known { words.known } else { words.same },
            ..stop(words.share, words.share_text, Vec::new())
        },
        Stop { then: words.hold_text, ..stop(words.vote, words.vote_text, ballots) },
        Stop { links: vec![(words.site, site.clone())], ..stop(words.publish, words.publish_text, entry) },
        Stop { links: attack, ..stop(words.attack, words.attack_text, vec![unit]) },
        stop(words.follow, words.follow_text, follow),
        stop(words.audit, words.audit_text, audit),
        stop(words.work, words.work_text, vec![operator(words.work_button, "FR", "/")?]),
    ];
    PageContent::new(words.title, marking, &Page { words, form, stops })
}

/// "Germany" after "as", and "de l’Allemagne" after "au nom".
fn asking(language: Language, member: &str) -> String {
    match language {
        Language::English => language.the(member),
        Language::French => language.of_state(member),
    }
}
