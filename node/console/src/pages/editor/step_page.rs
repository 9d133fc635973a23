//! Shows and saves one page of a draft, and the page that creates a draft.

use askama::Template;
use comity_client::CallError;
use comity_client::answer::Record;

use super::input::{Group, Input};
use super::merge::{Conflict, MergedForm, SEEN};
use super::reader::FormReader;
use super::step::{Draft, EditorContext, Step};
use super::task_list::{is_editable, share_warning};
use super::{correction, marking};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Confirm, Form, Item, Section, field_id};
use crate::messages::problem::{Problem, invalid_field};
use crate::server::fields::{address, is_own};
use crate::server::request_context::{RequestContext, is_within};
use crate::sharing::roster;

texts! { pub(crate) struct Words {
    sentence: "the draft is saved in your ministry. No other state can see it.", "le projet est enregistré dans votre ministère. Aucun autre État n’y a accès.";
    sentence_shared: "a change is saved as a new version, and partners lose access immediately. You can then share the new version with them.", "toute modification crée une nouvelle version, et les partenaires perdent aussitôt l’accès au document. Vous pourrez ensuite partager la nouvelle version avec eux.";
    save: "Save and continue", "Enregistrer et continuer";
    sections: "Edit the draft", "Modifier le projet";
    created: "Saved: {}. No other state can see this draft.", "Enregistré : {}. Aucun autre État n’a accès à ce projet.";
    saved: "Saved: {}.", "Enregistré : {}.";
    unchanged: "There were no changes to save.", "Il n’y avait aucune modification à enregistrer.";
    already: "Your changes are already saved.", "Vos modifications sont déjà enregistrées.";
    combined: "A colleague changed this section while you were editing it. Their changes have been kept too.", "Un collègue a modifié cette rubrique pendant votre saisie. Ses modifications ont également été conservées.";
    kept: "The earlier version stays with these suspended or expelled partners until you take it back: {}.",
        "Ces partenaires suspendus ou exclus conservent la version antérieure tant que vous ne la reprenez pas : {}.";
    withdrawn: "It is no longer shared with {}. Share the new version to restore access.", "Le partage avec {} a pris fin. Partagez la nouvelle version pour rétablir l’accès.";
    conflict: "A colleague changed this while you were editing it. Compare your text with theirs, shown at the top of the page, then save again.", "Un collègue a modifié ce champ pendant votre saisie. Comparez votre texte au sien, affiché en haut de la page, puis enregistrez de nouveau.";
    theirs: "Your colleague’s version", "La version de votre collègue";
    theirs_hint: "This is what is saved now. Your own text is still in the form below. Copy into it whatever should be kept: saving again replaces this version.", "Voici ce qui est enregistré actuellement. Votre texte figure toujours dans le formulaire ci-dessous. Reportez-y ce qui doit être conservé : un nouvel enregistrement remplacera cette version.";
    empty: "(empty)", "(vide)";
    leave: "Save and return to the sections", "Enregistrer et revenir aux rubriques";
    position: "{} – section {} of {}", "{} – rubrique {} sur {}";
} }

/// The name of the step, in the address and in the form.
const PAGE: &str = "page";
const ETAG: &str = "etag";
/// The name of the buttons that lead elsewhere than to the next step.
pub(crate) const THEN: &str = "then";

#[derive(Template)]
#[template(path = "editor/step.html")]
pub(crate) struct StepForm {
    words: &'static Words,
    intro: String,
    /// The labels and stored texts of the fields in conflict.
    theirs: Vec<(String, String)>,
    form: Form,
    pub(crate) hidden: Vec<(&'static str, String)>,
    parts: Vec<Part>,
    /// Whether a second button saves, and returns to the task list.
    can_leave: bool,
    /// Whether the form shows errors. If it does, several folded parts can be open at once.
    has_errors: bool,
    confirm: Confirm,
}

/// A group as it is shown.
struct Part {
    section: Section,
    /// The list of which it is an item.
    list: Option<&'static str>,
    folded_to: Option<String>,
    is_open: bool,
    buttons: Vec<(&'static str, &'static str)>,
}

impl StepForm {
    /// The form that creates a draft.
    pub(crate) fn first(context: &RequestContext, intro: String, groups: Vec<Group>) -> Self {
        Self::new(context, intro, MergedForm::of(groups, &context.typed, false), Words::of(context.language).sentence)
    }

    fn new(context: &RequestContext, intro: String, merged: MergedForm, sentence: &str) -> Self {
        let words = Words::of(context.language);
        let theirs = |Conflict { group, label, stored, .. }| {
            let label = if group.is_empty() { label } else { format!("{group} – {label}") };
            (label, if stored.is_empty() { words.empty.to_owned() } else { stored.join("\n") })
        };
        Self {
            words,
            intro,
            theirs: merged.conflicts.into_iter().map(theirs).collect(),
            form: context.form(),
            hidden: merged.seen.into_iter().map(|seen| (SEEN, seen)).collect(),
            can_leave: false,
            has_errors: context.problem.is_some(),
            parts: parts(context, merged.groups),
            confirm: Confirm::new(context.language, sentence, words.save),
        }
    }

    /// For a shared record, only the button that says so saves at once and ends the shares.
    fn offer_correction(&mut self, language: Language, record: &Record) {
        correction::offer(language, record, &mut self.confirm);
        self.hidden.push(correction::hidden_field(record));
        self.can_leave = !record.has_shares_in_force();
        if record.has_shares_in_force() {
            for part in &mut self.parts {
                part.buttons.retain(|(value, _)| Some(*value) != part.list);
            }
        }
    }
}

fn parts(context: &RequestContext, groups: Vec<Group>) -> Vec<Part> {
    let (beginnings, mut groups): (Vec<_>, Vec<_>) = groups.into_iter().partition(|group| group.begins_new.is_some());
    for beginning in beginnings {
        if let Some(new) = groups.iter_mut().rfind(|group| group.list == beginning.begins_new) {
            new.inputs.splice(..0, beginning.inputs);
        }
    }
    let wrong = context.problem.as_ref().map(|problem| problem.fields(context.language)).unwrap_or_default();
    let is_wrong = |input: &Input| wrong.iter().any(|(field, _)| is_within(field, &input.name));
    let first_new = groups.iter().position(|group| !group.buttons.is_empty()).filter(|_| wrong.is_empty());
    let parts = groups.into_iter().enumerate().map(|(at, group)| Part {
        list: group.list,
        folded_to: group.folded_to.clone(),
        is_open: Some(at) == first_new || group.inputs.iter().any(is_wrong),
        buttons: group.buttons.clone(),
        section: group.into_section(context),
    });
    parts.collect()
}

/// The address of a step, or else of the task list.
fn address_of<T: Draft>(record: &Record, step: Option<&Step<T>>) -> String {
    address(&format!("{}/{}/edit", T::PATH, record.id), step.map(|step| (PAGE, step.name)))
}

/// Opens a step of a record that was just created, or else its task list.
pub(crate) fn redirect_after_create<T: Draft>(
    context: &RequestContext,
    record: &Record,
    step: Option<&Step<T>>,
) -> Done {
    let message = fill(Words::of(context.language).created, &[&context.language.record_title(record)]);
    Done::new(address_of(record, step), message).marked(&record.banner)
}

/// What saving a change of a record does, for the sentence above the button.
pub(crate) fn effect(language: Language, record: &Record) -> &'static str {
    let words = Words::of(language);
    if record.all_shares.is_empty() { words.sentence } else { words.sentence_shared }
}

/// The message after a change, which names the partners that had the version `before`.
pub(crate) fn saved_message(language: Language, before: &Record, what: &str) -> String {
    let words = Words::of(language);
    let saved = fill(words.saved, &[what]);
    let effects = [(words.withdrawn, before.losing_by_edit()), (words.kept, before.keeping_after_edit())];
    let effects = effects.into_iter().filter(|(_, parties)| !parties.is_empty());
    let effects =
        effects.map(|(text, parties)| fill(text, &[&language.the_states(parties.iter().map(|it| it.as_str()))]));
    Vec::from_iter([saved].into_iter().chain(effects)).join(" ")
}

/// One page of a stored draft.
pub(crate) struct StepPage<'a, T: Draft> {
    pub(crate) editor: EditorContext<'a>,
    pub(crate) step: &'static Step<T>,
    record: &'a Record,
    stored: &'a T,
}

/// A draft with the changes of a page.
pub(crate) struct EditedDraft<T> {
    pub(crate) draft: T,
    pub(crate) reader: FormReader,
    is_edited: bool,
    has_other_changes: bool,
}

impl<'a, T: Draft> StepPage<'a, T> {
    /// `None` if the task list is to be shown instead. A form that was sent is shown again even if it can no longer be saved.
    pub(crate) async fn open(
        context: &'a RequestContext,
        record: &'a Record,
        stored: &'a T,
    ) -> Result<Option<Self>, Problem> {
        let name = context.carried(PAGE);
        if name.is_empty() || (context.typed.is_empty() && !is_editable(record)) {
            return Ok(None);
        }
        let step = T::STEPS.iter().find(|step| step.name == name).ok_or(Problem::Missing)?;
        let parties = if name == marking::PAGE { roster::others(context).await? } else { Vec::new() };
        let editor = EditorContext {
            context,
            parties,
            incidents: Vec::new(),
            attacks: Vec::new(),
            linked: [].into(),
            found: Vec::new(),
            linked_proposals: [].into(),
            found_proposals: Vec::new(),
        };
        Ok(Some(Self { editor, step, record, stored }))
    }

    /// The place of this step among all, from 1.
    fn number(&self) -> usize {
        T::STEPS.iter().take_while(|step| step.name != self.step.name).count() + 1
    }

    /// Where the button that was pressed leads.
    fn next_address(&self) -> String {
        let back = self.editor.context.typed(marking::BACK);
        match self.editor.context.typed(THEN) {
            "" if is_own(back) && back.bytes().all(|byte| byte.is_ascii_graphic()) => back.to_owned(),
            "" => address_of(self.record, T::STEPS.get(self.number())),
            "sections" => address_of::<T>(self.record, None),
            // The news that a share has ended is at the top of the page.
            _ if !self.record.shared_with.is_empty() => address_of(self.record, Some(self.step)),
            list => format!("{}#{}", address_of(self.record, Some(self.step)), field_id(list)),
        }
    }

    fn merged(&self) -> MergedForm {
        let context = self.editor.context;
        let is_newer = !context.typed.is_empty() && context.typed(ETAG) != self.record.etag.to_string();
        MergedForm::of((self.step.groups)(&self.editor, self.stored), &context.typed, is_newer)
    }

    pub(crate) fn show(&self) -> Result<PageContent, Problem> {
        let (context, record) = (self.editor.context, self.record);
        let (language, words) = (context.language, Words::of(context.language));
        let sentence = effect(language, record);
        let mut form = StepForm::new(context, (self.step.readers)(language).to_owned(), self.merged(), sentence);
        form.hidden.extend([(PAGE, self.step.name.to_owned()), (ETAG, record.etag.to_string())]);
        form.hidden.push((marking::BACK, context.carried(marking::BACK).to_owned()));
        form.offer_correction(language, record);
        let banners = self.editor.incidents.iter().chain([record]).map(|record| record.banner.as_str());
        let marking = HighestMarking::of(banners).and(&marking::chosen_marking(context));
        let address = format!("{}/{}", T::PATH, record.id);
        let above = vec![
            (T::list_title(language).to_owned(), T::PATH.to_owned()),
            (self.stored.name().to_owned(), address.clone()),
            (words.sections.to_owned(), format!("{address}/edit")),
        ];
        let [number, count] = [self.number(), T::STEPS.len()].map(|it| it.to_string());
        Ok(PageContent::new((self.step.title)(language), marking, &form)?
            .caption(fill(words.position, &[self.stored.name(), &number, &count]))
            .cautions(share_warning(language, record))
            .warning_of(language, &record.cautions_of_lost_version())
            .breadcrumbs(above))
    }

    /// # Errors
    /// Fields that cannot be read, or that a colleague has changed too.
    pub(crate) fn read(&self) -> Result<EditedDraft<T>, Problem> {
        let (language, merged) = (self.editor.context.language, self.merged());
        let (mut draft, mut reader) = (self.stored.clone(), FormReader::new(language, merged.fields()));
        if merged.has_own_changes {
            (self.step.read)(&mut reader, &mut draft);
        }
        reader.check()?;
        // A form that is sent twice conflicts only with itself, and changes nothing the second time.
        if !merged.conflicts.is_empty() && draft != *self.stored {
            let conflict = |it: Conflict| invalid_field(it.name, Words::of(language).conflict);
            return Err(Problem::Fields(merged.conflicts.into_iter().map(conflict).collect()));
        }
        Ok(EditedDraft { draft, reader, is_edited: merged.is_edited, has_other_changes: merged.has_other_changes })
    }

    pub(crate) async fn save(&self, edited: EditedDraft<T>) -> Result<Done, Problem> {
        let (context, record) = (self.editor.context, self.record);
        let (language, words) = (context.language, Words::of(context.language));
        let to = self.next_address();
        // INVARIANT: a page without a change makes no new version, so partners keep the one they have. But after a
        // restore, saving it says that a person has checked the record.
        if edited.draft == *self.stored && !record.must_be_saved_again() {
            // After a double click, the browser shows only the second answer.
            let is_repeated = edited.is_edited && edited.has_other_changes;
            return Ok(Done::new(to, if is_repeated { words.already } else { words.unchanged }));
        }
        let document = edited.draft.into_document();
        let on_page = |error: CallError| edited.reader.on_page(error.into());
        if correction::is_pressed(context) {
            return correction::request(context, record, &document, format!("{}/{}", T::PATH, record.id), on_page)
                .await;
        }
        let saved =
            Record::update(context.node(), record.id, record.etag, &document, correction::ends_shares(context)).await;
        let saved = saved.map_err(on_page)?;
        let sentences = [
            Some(self::saved_message(language, record, (self.step.title)(language))),
            edited.has_other_changes.then(|| words.combined.to_owned()),
        ];
        Ok(Done::new(to, sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")).marked(&saved.banner))
    }
}
