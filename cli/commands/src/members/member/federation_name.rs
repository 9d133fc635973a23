//! A person confirms a federation by the first digits of its name, which came through a separate channel.

use comity_core::members::genesis::Genesis;
use comity_import::text;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::connection::session::Session;

/// Nobody can make two genesis files whose names have so many digits in common.
const DIGITS: usize = 32;
const GROUP_DIGITS: usize = 4;

/// The digits to read out.
pub(super) fn grouped_digits(name: &str) -> String {
    let digits: Vec<char> = name.chars().take(DIGITS).collect();
    digits.chunks(GROUP_DIGITS).map(String::from_iter).collect::<Vec<_>>().join("-")
}

/// All trust depends on the genesis. `option` is the value of `--federation`, and `file` says what has the genesis.
///
/// INVARIANT: the name is not shown before it is confirmed, so nobody can copy it from the screen.
pub(super) fn confirm(
    session: &mut Session<'_>,
    genesis: &Genesis,
    file: &str,
    option: Option<&str>,
) -> Result<(), Failure> {
    let typed = match option {
        Some(typed) => typed.to_owned(),
        None if session.output.can_ask() => {
            let question =
                format!("Type the {DIGITS} digits of its name, as you received them through a separate channel: ");
            session.ask(&question)?
        }
        None => {
            return Err(Failure::usage("there is no terminal to confirm that this is the right coalition")
                .next("repeat this with --federation HEX, as you received it through a separate channel"));
        }
    };
    let (name, typed) = (genesis.federation().to_string(), text::code(&typed).to_lowercase().replace([' ', '-'], ""));
    let problem = match name.starts_with(&typed) {
        false => format!("{file} belongs to another coalition, not to {typed}; nothing was written"),
        true if typed.len() < DIGITS => format!("give all {DIGITS} digits of the founding file's fingerprint"),
        true => return Ok(()),
    };
    Err(Failure::new(Exit::VerificationFailed, problem)
        .next("ask a member to read out the founding file's fingerprint again"))
}
