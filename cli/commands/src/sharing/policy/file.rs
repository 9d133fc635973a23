//! Reads a policy from a file or from stdin.

use std::io::Read as _;
use std::path::Path;

use comity_import::text;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;

use crate::input::typed;

/// Begins a comment in Cedar.
pub(super) const COMMENT: &str = "//";
/// The largest policy that is read, in bytes.
const POLICY_MAX_BYTES: u64 = 1024 * 1024;

pub(super) fn read_policy(source: &str) -> Result<String, Failure> {
    let bytes = if source == "-" {
        let mut bytes = Vec::new();
        std::io::stdin()
            .take(POLICY_MAX_BYTES + 1)
            .read_to_end(&mut bytes)
            .map_err(|e| Failure::error(format!("stdin cannot be read: {e}")))?;
        bytes
    } else {
        read_bounded(Path::new(source), POLICY_MAX_BYTES)?
    };
    if bytes.len() as u64 > POLICY_MAX_BYTES {
        return Err(Failure::error(format!("{source}: larger than {POLICY_MAX_BYTES} bytes, the limit for a policy")));
    }
    let text = text::decode(&bytes).map_err(|e| Failure::error(format!("{source}: {e}: expected a Cedar policy")))?;
    Ok(typed::plain_characters(&text))
}
