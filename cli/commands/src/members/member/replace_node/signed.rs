//! A signed replacement in a folder, and whether the members have accepted it.

use std::path::Path;

use comity_client::invitation::Invitation;
use comity_client::signing;
use comity_core::list::{Command, check_for_replay};
use comity_core::members::roster::MemberState;
use comity_identity::decision_key::DecisionKey;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use comity_system::file::read_bounded;
use comity_system::roster_files::read_row;
use serde::Serialize;

use super::options::ReplaceNodeOptions;
use crate::connection::session::Session;
use crate::members::member::keys_folder;
use crate::members::member::submit::{COMMAND_FILE, FILE_MAX_BYTES};
use crate::members::pki::DECISION_KEY_FILE;
use crate::members::pki::MEMBER_FILE;

#[derive(Debug, Clone, Serialize)]
pub(super) struct SignedReplacementView {
    member: String,
    folder: String,
    file: String,
    says: String,
    authority: &'static str,
    decision_key: &'static str,
    endpoint: String,
    /// Whether the invitation has the new node.
    submitted: bool,
    #[serde(skip)]
    incarnation: u32,
}

const NEW: &str = "new";

impl SignedReplacementView {
    pub(super) fn read(invitation: &Invitation, folder: &Path) -> Result<Self, Failure> {
        let file = folder.join(COMMAND_FILE);
        let invalid =
            |why: String| Failure::error(format!("{}: {why}", file.display())).next(sign_again(folder.display()));
        let checked = check_for_replay(invitation.genesis.federation(), &read_bounded(&file, FILE_MAX_BYTES)?)
            .map_err(|refusal| invalid(refusal.to_string()))?;
        let Command::ReplaceNode(replace) = checked.command() else {
            return Err(invalid("not the replacement of a node".to_owned()));
        };
        let made = |is_new: bool| if is_new { NEW } else { "kept" };
        Ok(Self {
            member: replace.member.to_string(),
            folder: folder.display().to_string(),
            file: file.display().to_string(),
            says: signing::in_words(checked.command()),
            authority: made(replace.roots_pem.is_some()),
            decision_key: made(replace.decision_key.is_some()),
            endpoint: read_row(&folder.join(MEMBER_FILE))?.endpoint,
            submitted: keys_folder::accepted_member_state(folder, invitation.list.state.roster())?.is_some(),
            incarnation: replace.incarnation,
        })
    }

    /// Checks that a replacement which an earlier run signed can still be submitted, and is what the options ask for.
    pub(super) fn ensure_as_asked(&self, options: &ReplaceNodeOptions, standing: &MemberState) -> Result<(), Failure> {
        let why = if !self.submitted && self.incarnation <= standing.incarnation {
            format!("the members have accepted another node {} since", standing.incarnation)
        } else if (options.new_keys || options.token.is_some()) && self.decision_key != NEW {
            "it keeps the decision key".to_owned()
        } else if let Some(place) = &options.token
            && DecisionKey::load(&Path::new(&self.folder).join(DECISION_KEY_FILE)).is_ok_and(|key| !key.is_in(place))
        {
            "its decision key is not where --token says".to_owned()
        } else if options.endpoint.as_ref().is_some_and(|endpoint| *endpoint != self.endpoint) {
            format!("it has the endpoint {}", self.endpoint)
        } else {
            return Ok(());
        };
        let failure = Failure::new(Exit::Conflict, format!("{}: signed earlier, and {why}", self.file));
        Err(if self.submitted {
            failure.next("it was submitted: repeat this with the options that it was signed with")
        } else {
            failure.next(sign_again(&self.folder))
        })
    }

    /// `keys` is the keys folder, if the replacement is in it.
    pub(super) fn show(&self, session: &mut Session<'_>, keys: Option<&Path>) -> Result<(), Failure> {
        session.output.show(self, |style| {
            let mut page = Page::new(style);
            page.heading(&format!(
                "{}: {}",
                self.file,
                if self.submitted { "submitted" } else { "signed, not yet submitted" }
            ));
            page.field("command", &self.says);
            page.field("authority", self.authority);
            page.field("decision key", self.decision_key);
            page.field("node key", NEW);
            page.finish()
        })?;
        let folder = keys.map_or_else(
            || format!("--keys {0} --dir {0}-node", self.folder.trim_end_matches('/')),
            |keys| format!("--keys {}", keys.display()),
        );
        let join =
            format!("comity member join invite.json --member {} --endpoint {} {folder}", self.member, self.endpoint);
        session.output.note(&if self.submitted { format!("next:  {join}") } else { format!(
            "next:  give {} to another member, whose administrator runs\n       comity member submit {COMMAND_FILE}\n       comity member invite -O \
             invite.json\n       and with that invitation you run  {join}",
            self.file
        )});
        Ok(())
    }
}

fn sign_again(folder: impl std::fmt::Display) -> String {
    format!("if nobody has submitted it or will, delete {folder} and repeat this")
}
