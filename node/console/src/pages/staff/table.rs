//! Reads the table of people, and requests a change to it.

use comity_client::StatusCode;
use comity_client::answer::Policy;
use comity_core::records::clearance::People;

use crate::approvals::signatures;
use crate::language::texts::texts;
use crate::layout::page::Done;
use crate::layout::parts::{CompleteForm, Confirm, Item};
use crate::messages::problem::{Problem, invalid_field};
use crate::server::request_context::RequestContext;

/// The hidden field with the version that a form shows.
const VERSION: &str = "version";

texts! { struct Words {
    sentence: "Nothing changes until a second person has approved this. If another change to the table is approved first, you will have to request this one again.", "Rien ne change avant l’accord d’un approbateur. Si une autre modification du tableau est approuvée entre-temps, vous devrez renouveler cette demande.";
    button: "Request approval", "Demander l’approbation";
    changed: "Nothing was requested: the staff table has changed since you opened this page. The form now shows what \
        is in force. Make your change again.",
        "Aucune demande n’a été faite : le tableau du personnel a changé depuis l’ouverture de cette page. Le \
        formulaire présente désormais l’état en vigueur. Refaites votre modification.";
    same: "You have not changed anything.", "Vous n’avez rien modifié.";
    display_name: "Enter a name of up to 80 characters that no colleague has, without brackets or invisible characters.", "Saisissez un nom de 80 caractères au plus, qu’aucun collègue ne porte, sans parenthèses, chevrons ni caractères invisibles.";
} }

pub(super) struct StaffTable {
    pub(super) people: People,
    /// `None` before the first version.
    pub(super) applied: Option<Policy>,
}

impl StaffTable {
    pub(super) async fn get(context: &RequestContext) -> Result<Self, Problem> {
        match Policy::get_people(context.node()).await {
            Ok(applied) => Ok(Self { people: applied.people()?, applied: Some(applied) }),
            Err(error) if error.code() == Some(StatusCode::NotFound) => {
                Ok(Self { people: People::before_any(context.node().row().ceiling), applied: None })
            }
            Err(error) => Err(error.into()),
        }
    }

    fn version(&self) -> u64 {
        self.applied.as_ref().map_or(0, |applied| applied.version.unsigned_abs())
    }

    pub(super) fn form(&self, context: &RequestContext, items: Vec<Item>) -> CompleteForm {
        let words = Words::of(context.language);
        let confirm = Confirm::new(context.language, words.sentence, words.button);
        CompleteForm::new(context.form(), items, confirm).hidden(VERSION, self.version().to_string())
    }

    /// Requests approval of `changed`, which was made from this table with the form at the address `form`.
    pub(super) async fn request(
        &self,
        context: &RequestContext,
        changed: &People,
        form: String,
    ) -> Result<Done, Problem> {
        let words = Words::of(context.language);
        if context.typed(VERSION) != self.version().to_string() {
            // What was typed is dropped, since its other fields would undo the newer version.
            return Ok(Done::new(form, words.changed));
        }
        if *changed == self.people {
            return Err(Problem::field(VERSION, words.same));
        }
        let approval = Policy::apply_people(context.node(), changed, Some(self.version())).await;
        let approval = approval.map_err(|error| in_form(context, error.into()))?;
        signatures::pending_result(context, "/staff".to_owned(), approval, |_| false).await
    }
}

/// The node names a field by its path in the whole table, and a form by the end of that path.
fn in_form(context: &RequestContext, problem: Problem) -> Problem {
    let words = Words::of(context.language);
    let fields = problem.fields(context.language).into_iter().map(|(path, description)| {
        match path.rsplit('.').next().unwrap_or_default() {
            "display_name" => invalid_field("display_name", words.display_name),
            field => invalid_field(field, description),
        }
    });
    let fields: Vec<_> = fields.collect();
    if fields.is_empty() { problem } else { Problem::Fields(fields) }
}
