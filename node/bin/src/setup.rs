//! `comity-node setup`: founding, joining and replacing a lost machine all end in the system layout, checked and
//! started.
//! It mainly uses `config`, `monitoring`, `host` and `lifecycle`.
//!
//! INVARIANT: `node.toml` is written last, and the unit starts only if it exists. So a run that was interrupted leaves nothing that
//! starts, and the next one continues.

mod ask;
mod check;
mod comity;
mod contexts;
mod error;
mod install;
mod layout;
mod options;
mod report;
pub(crate) mod service;
mod settings;
mod steps;

use std::path::PathBuf;

pub(crate) use self::error::SetupError;
pub(crate) use self::options::Options;
pub(crate) use self::settings::own_console;
pub(crate) use self::steps::Setup;

const EXAMPLES: &str = "Examples:
  comity-node setup
  comity-node setup --found --member FR --endpoint node.fr.example:7443 --keys /media/safe
  comity-node setup --genesis genesis.json --member FR --keys /media/safe --console comity.fr.example --days 90 \\
    --federation 5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466
  comity-node setup --join invite.json --member JP --endpoint node.jp.example:7443 --keys /media/safe \\
    --federation 5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466
  comity-node setup --replace invite.json --member FR --keys /media/safe \\
    --federation 5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466";

#[derive(Debug, clap::Args)]
#[command(after_long_help = EXAMPLES)]
pub(crate) struct Args {
    /// Founding, first step: make this member's keys, and its member.json for the founding file
    #[arg(long, group = "purpose", conflicts_with_all = ["console", "days"])]
    found: bool,
    /// Founding, second step: set up the node with the coalition's founding file
    #[arg(long, group = "purpose", value_name = "FILE")]
    genesis: Option<PathBuf>,
    /// Join a coalition, with an invitation from one of its members
    #[arg(long, group = "purpose", value_name = "INVITE")]
    join: Option<PathBuf>,
    /// Replace this member's lost node, with an invitation that another member made today. Run it again with a new invitation once
    /// that member has submitted the replacement
    #[arg(long, group = "purpose", value_name = "INVITE")]
    replace: Option<PathBuf>,
    /// The node to replace is installed on this machine: keep its database and settings, and delete its copy of the
    /// list
    #[arg(long, conflicts_with_all = ["found", "genesis"])]
    same_machine: bool,
    /// Keep the national database in this PostgreSQL database, which must exist [default: in SQLite]
    #[arg(long, value_name = "URL", conflicts_with_all = ["found", "same_machine"])]
    store_url: Option<String>,
    /// A file with the password of that database, which only the node's user can read. It stays where it is
    #[arg(long, requires = "store_url", value_name = "FILE")]
    store_password_file: Option<PathBuf>,
    #[command(flatten)]
    options: Options,
}

enum Purpose {
    Found,
    Genesis(PathBuf),
    Join(PathBuf),
    Replace(PathBuf),
}

pub(crate) fn run(args: Args) -> Result<(), SetupError> {
    let Args { found, genesis, join, replace, same_machine, store_url, store_password_file, options } = args;
    let store_password_file = store_password_file.map(|path| layout::resolve_path(&path)).transpose()?;
    let named = genesis.map(Purpose::Genesis).or(join.map(Purpose::Join)).or(replace.map(Purpose::Replace));
    let mut setup = Setup::new(Options { same_machine, store_url, store_password_file, ..options })?;
    if setup.is_installed() && !setup.may_replace_installed() {
        setup.ensure_installed_fits()?;
        report::print_unchanged(&setup.layout, same_machine, matches!(named, Some(Purpose::Replace(_))));
        return setup.start();
    }
    let purpose = named.or(found.then_some(Purpose::Found)).map_or_else(ask_purpose, Ok)?;
    if !matches!(purpose, Purpose::Replace(_)) {
        setup.ensure_file_key_is_wanted()?;
    }
    if !setup.is_installed() && matches!(purpose, Purpose::Genesis(_) | Purpose::Join(_)) {
        setup.ask_for_console()?;
    }
    let prepared = match purpose {
        Purpose::Found => return setup.found(),
        Purpose::Genesis(genesis) => setup.begin(&genesis)?,
        Purpose::Join(invitation) => setup.join(&invitation)?,
        Purpose::Replace(invitation) => match setup.replace(&invitation)? {
            Some(prepared) if same_machine => prepared,
            Some(prepared) => {
                report::no_pins();
                prepared
            }
            None => return Ok(()),
        },
    };
    setup.finish(prepared)
}

fn ask_purpose() -> Result<Purpose, SetupError> {
    const FLAGS: &str = "--found, --genesis FILE, --join INVITE or --replace INVITE";
    const QUESTION: &str = "1  found a coalition: make this member's keys
2  found a coalition: I have its founding file
3  join a coalition: I have an invitation
4  replace this member's lost node: I have an invitation
What do you want to do?";
    let invitation = || ask::value("The invitation's file", FLAGS, None);
    loop {
        match ask::value::<String>(QUESTION, FLAGS, None)?.as_str() {
            "1" => return Ok(Purpose::Found),
            "2" => return Ok(Purpose::Genesis(ask::value("The founding file", FLAGS, None)?)),
            "3" => return Ok(Purpose::Join(invitation()?)),
            "4" => return Ok(Purpose::Replace(invitation()?)),
            _ => {}
        }
    }
}
