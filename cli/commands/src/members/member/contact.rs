//! `comity member contact`: this member's address for the public.

use clap::Args;
use comity_client::signing;
use comity_core::Violations;
use comity_core::list::{ChangeContact, Command};
use comity_core::members::contact::Contact;
use comity_offline::failure::Failure;

use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;
use crate::members::member::{keys, roster};

/// The options of `comity member contact`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ContactOptions {
    /// An e-mail address; "" removes it
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// An https page that explains how to contact this member; "" removes it
    #[arg(long, value_name = "URL")]
    web: Option<String>,
    /// A postal address in one line; "" removes it
    #[arg(long, value_name = "TEXT")]
    post: Option<String>,
}

pub(super) async fn run(session: &mut Session<'_>, options: ContactOptions) -> Result<(), Failure> {
    const HELP: &str = "comity member contact --help";
    if options.email.is_none() && options.web.is_none() && options.post.is_none() {
        return Err(Failure::usage("nothing would change: give --email, --web or --post").next(HELP));
    }
    let node = session.node().await?;
    let member = node.member();
    let before = roster::of(&node, member).await?.contact.unwrap_or_default();
    // Parts that were not given stay unchanged.
    let part = |given: Option<String>, before: Option<String>| given.or(before).filter(|text| !text.is_empty());
    let contact = Contact {
        email: part(options.email, before.email),
        web: part(options.web, before.web),
        post: part(options.post, before.post),
    };
    let mut violations = Violations::default();
    contact.check("contact", &mut violations);
    if !violations.as_slice().is_empty() {
        return Err(Failure::usage("the address is invalid").fields(&violations).next(HELP));
    }
    let (federation, command_id) = (node.genesis().federation(), signing::command_id().explained()?);
    let command = Command::ChangeContact(ChangeContact { federation, command_id, member, contact });
    keys::change(session, &node, &command, &[]).await
}
