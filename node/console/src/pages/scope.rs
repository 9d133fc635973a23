//! The scope: the programmes of official lists whose subjects concern the coalition.

use std::collections::BTreeMap;

use askama::Template;
use comity_client::answer::ScopeVersion;
use comity_core::messages::rpc::Rpc;
use comity_core::official::scope::{Concern, Scope, ScopePreview};
use comity_core::subjects::subject::Programme;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Cell, Choice, Choices, CompleteForm, Confirm, Item, Table};
use crate::messages::problem::Problem;
use crate::pages::list_work::{SCOPE_PATH, Sections, neighbours};
use crate::records::case::source_record;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "Tick the sanctions programmes that concern the coalition. Each of their subjects that the agreed list \
        lacks becomes a gap. The number of subjects is in brackets.",
        "Cochez les régimes de sanctions qui concernent la coalition. Chaque personne ou entité visée qui manque à \
        la liste commune devient une lacune. Leur nombre figure entre parenthèses.";
    summary: "Subjects in the scope: {}.", "Personnes et entités dans le périmètre : {}.";
    any: "Any authority", "Toute autorité";
    others: "Other rules, which this form keeps ({})", "Autres règles, que ce formulaire conserve ({})";
    by_command: "They are changed with the command comity gaps scope.",
        "Elles se modifient avec la commande comity gaps scope.";
    rule: "Rule", "Règle";
    subjects: "Subjects", "Personnes et entités";
    why: "Reason", "Motif";
    legal_basis: "The legal act contains: {}", "L’acte juridique contient : {}";
    text: "The record mentions: {}", "La fiche mentionne : {}";
    listed: "{} {}, date of listing: {}", "{} {}, date d’inscription : {}";
    linked: "Linked to: {}", "En lien avec : {}";
    within: "Linked within {} steps to: {}", "En lien, à {} degrés au plus, avec : {}";
    excluded: "Excluded: {}", "Exclusion : {}";
    reason: "Why the newly ticked programmes concern the coalition",
        "En quoi les régimes nouvellement cochés concernent la coalition";
    give_reason: "Enter the reason, in at most {} characters.", "Saisissez le motif, en {} caractères au plus.";
    sentence: "your ministry’s gaps follow the new scope at once. No entry changes, and earlier versions of the \
        scope are kept.",
        "les lacunes de votre ministère suivent aussitôt le nouveau périmètre. Aucune inscription n’est modifiée, et \
        les versions antérieures sont conservées.";
    save: "Save the scope", "Enregistrer le périmètre";
    saved: "Scope saved. Subjects added: {}. Subjects removed: {}.",
        "Périmètre enregistré. Personnes et entités ajoutées : {}. Retirées : {}.";
    unchanged: "The scope already has exactly these programmes.", "Le périmètre comprend déjà exactement ces régimes.";
    nothing: "There are no programmes to choose from. Ask your administrator to import official lists.",
        "Aucun régime n’est disponible. Demandez à votre administrateur d’importer des listes officielles.";
    lapsed: "A rule no longer applies, because its list has given that number to somebody else. It is not shown, and \
        saving the scope deletes it.",
        "Une règle ne s’applique plus, car sa liste a attribué ce numéro à quelqu’un d’autre. Elle n’est pas \
        affichée, et l’enregistrement du périmètre la supprime.";
} }

/// The name of the ticks. Each has its programme as JSON.
const PROGRAMMES: &str = "programmes";

pub(super) const PAGES: &[Page] = &[Page {
    path: SCOPE_PATH,
    call: Rpc::named("GapService/ApplyScope"),
    in_navigation: Some(|language| Sections::of(language).scope),
    show: |context| Box::pin(show(context)),
    send: Some(|context| Box::pin(send(context))),
}];

#[derive(Template)]
#[template(path = "scope.html")]
struct Show {
    words: &'static Words,
    neighbours: Vec<Cell>,
    summary: String,
    other_rules: String,
    table: Table,
    ask: CompleteForm,
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, node) = (context.language, Words::of(context.language), context.node());
    // INVARIANT: the version is read first, so a form that lacks the tick of a newer rule is refused.
    let ((scope, version), programmes) = (ScopeVersion::to_change(node).await?, ScopeVersion::programmes(node).await?);
    if programmes.is_empty() {
        return Ok(PageContent { title: Sections::of(language).scope.to_owned(), ..PageContent::default() }
            .cautions([words.nothing]));
    }
    let preview = ScopeVersion::preview(node, Some(&scope)).await?;
    let mut items = ticks(context, &scope, &programmes);
    items.push(context.field("because", words.reason).rows(2).into());
    // After an error the ticks are still those of the version that was shown.
    let version = context.typed("replaces").parse().unwrap_or(version);
    let (table, confirm) =
        (other_rules(language, &scope, &preview), Confirm::new(language, words.sentence, words.save));
    let page = Show {
        words,
        neighbours: neighbours(context),
        summary: fill(words.summary, &[&preview.in_scope.to_string()]),
        other_rules: fill(words.others, &[&table.rows.len().to_string()]),
        table,
        ask: CompleteForm::new(context.form(), items, confirm).hidden("replaces", version.to_string()),
    };
    let has_lapsed = ScopeVersion::get(node, 0).await?.scope().is_ok_and(|stored| stored != scope);
    Ok(PageContent::new(Sections::of(language).scope, HighestMarking::default(), &page)?
        .cautions(has_lapsed.then_some(words.lapsed)))
}

/// The programmes, in one group for each authority.
fn ticks(context: &RequestContext, scope: &Scope, programmes: &[(Programme, u64)]) -> Vec<Item> {
    let included = BTreeMap::from_iter(scope.whole_programmes().map(|(it, why)| (Scope::programme_key(it), why)));
    let mut groups = BTreeMap::<&str, Vec<Choice>>::new();
    for (programme, subjects) in programmes {
        let choice = Choice::new(serde_json::json!(programme).to_string(), format!("{} ({subjects})", programme.code));
        groups.entry(&programme.authority).or_default().push(match included.get(&Scope::programme_key(programme)) {
            Some(why) => choice.note(*why).chosen(),
            None => choice,
        });
    }
    let group = |(number, (authority, choices))| {
        let legend = if authority == "*" { Words::of(context.language).any } else { authority };
        Choices { id: format!("{PROGRAMMES}-{number}"), ..context.choices(PROGRAMMES, legend, choices).many() }.into()
    };
    groups.into_iter().enumerate().map(group).collect()
}

/// The rules that no tick stands for.
fn other_rules(language: Language, scope: &Scope, preview: &ScopePreview) -> Table {
    let (words, name) = (Words::of(language), |record| source_record(language, record));
    let included = scope.include.iter().zip(&preview.rules).filter_map(|(rule, counted)| {
        let text = match &rule.concern {
            Concern::Programme(_) => return None,
            Concern::LegalBasis(text) => fill(words.legal_basis, &[text]),
            Concern::Text(spellings) => fill(words.text, &[&spellings.join(", ")]),
            Concern::Listed(it, period) => fill(words.listed, &[&it.authority, &it.code, &language.dates(*period)]),
            Concern::LinkedTo(record) => fill(words.linked, &[&name(record)]),
            Concern::LinkedWithin(record, steps) => fill(words.within, &[&steps.to_string(), &name(record)]),
            Concern::Record(record) => name(record),
        };
        Some([text, counted.subjects.to_string(), rule.because.clone()])
    });
    let excluded =
        scope.exclude.iter().map(|it| [fill(words.excluded, &[&name(&it.record)]), String::new(), it.because.clone()]);
    let rows = included.chain(excluded).map(|row| row.map(Cell::from).into());
    Table::new(language, words.by_command, &[words.rule, words.subjects, words.why], rows.collect())
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (words, node) = (Words::of(context.language), context.node());
    let ticked: Result<Vec<Programme>, _> = context.typed.all(PROGRAMMES).map(serde_json::from_str).collect();
    let (ticked, replaces) = ticked.ok().zip(context.typed("replaces").parse().ok()).ok_or(Problem::OldForm)?;
    let (before, _) = ScopeVersion::to_change(node).await?;
    let mut scope = before.clone();
    scope.select_programmes(&Vec::from_iter(&ticked), context.typed("because"));
    if scope == before {
        return Ok(Done::new(SCOPE_PATH, words.unchanged));
    }
    // Everything else comes from the node.
    let no_reason = |_| Problem::field("because", fill(words.give_reason, &[&Scope::BECAUSE_MAX_CHARS.to_string()]));
    scope.check().map_err(no_reason)?;
    let ScopePreview { added, removed, .. } = ScopeVersion::preview(node, Some(&scope)).await?;
    ScopeVersion::apply(node, &scope, replaces).await?;
    Ok(Done::new(SCOPE_PATH, fill(words.saved, &[&added.to_string(), &removed.to_string()])))
}
