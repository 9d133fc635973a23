//! The file of an invitation: the genesis, and an export as one JSON string of any length.

use std::io::{self, BufRead, Write};

use serde::{Deserialize, Serialize};

use crate::list::export::json_reader::{JsonReader, ReadError, required, unknown_field};
use crate::list::export::json_string::escape_into;
use crate::members::member::MemberId;
use crate::values::canonical;

/// The fields of an invitation except its export. Nothing in them is verified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct InvitationHeader {
    /// [`InvitationHeader::FORMAT`].
    pub format: String,
    pub inviter: Inviter,
    /// The exact text of the genesis.
    pub genesis: String,
}

/// Who invites, and where its node listens.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Inviter {
    pub member: MemberId,
    pub endpoint: String,
}

impl InvitationHeader {
    /// The format that this software writes and reads.
    pub const FORMAT: &'static str = "comity-invite/1";

    /// Writes an invitation with this export.
    ///
    /// # Errors
    /// Those of `export` and `output`.
    pub fn write(&self, export: &mut dyn BufRead, output: &mut dyn Write) -> io::Result<()> {
        let mut bytes = canonical::to_vec(self);
        bytes.pop();
        bytes.extend(b",\"export\":\"");
        loop {
            output.write_all(&bytes)?;
            bytes.clear();
            let part = export.fill_buf()?;
            if part.is_empty() {
                return output.write_all(b"\"}");
            }
            escape_into(part, &mut bytes);
            let length = part.len();
            export.consume(length);
        }
    }

    /// Reads an invitation until it has these fields.
    ///
    /// # Errors
    /// It is no invitation, or cannot be read.
    pub fn read(input: &mut dyn BufRead) -> Result<Self, ReadError> {
        let mut json = JsonReader::new(input);
        let (mut format, mut inviter, mut genesis, mut is_first) = (None, None, None, true);
        json.expect("document", b'{')?;
        while format.is_none() || inviter.is_none() || genesis.is_none() {
            let Some(name) = json.next_name("document", std::mem::take(&mut is_first))? else { break };
            match name.as_str() {
                "format" => format = Some(json.value(&name)?),
                "inviter" => inviter = Some(json.value(&name)?),
                "genesis" => genesis = Some(json.value(&name)?),
                "export" => skip(&mut json.string(&name)?)?,
                _ => return Err(unknown_field("document", &name)),
            }
        }
        Ok(Self {
            format: required(format, "document", "format")?,
            inviter: required(inviter, "document", "inviter")?,
            genesis: required(genesis, "document", "genesis")?,
        })
    }

    /// Reads a whole invitation from its beginning, and calls `read` with its export.
    ///
    /// # Errors
    /// It is no invitation, or cannot be read.
    pub fn with_export<T>(
        input: &mut dyn BufRead,
        mut read: impl FnMut(&mut dyn BufRead) -> T,
    ) -> Result<T, ReadError> {
        let (mut json, mut result) = (JsonReader::new(input), None);
        json.object("document", |json, name| match name {
            "format" | "genesis" => json.value::<String>(name).map(drop),
            "inviter" => json.value::<Inviter>(name).map(drop),
            "export" => {
                let mut export = json.string(name)?;
                result = Some(read(&mut export));
                skip(&mut export)
            }
            _ => Err(unknown_field("document", name)),
        })?;
        json.end()?;
        required(result, "document", "export")
    }
}

fn skip(input: &mut dyn BufRead) -> Result<(), ReadError> {
    io::copy(input, &mut io::sink())?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::testing::member;

    const EXPORT: &str = "{\"text\":\"é \\\" \\n\"}\n";

    fn header() -> InvitationHeader {
        let inviter = Inviter { member: member("FR"), endpoint: "fr.example:7101".into() };
        InvitationHeader { format: InvitationHeader::FORMAT.into(), inviter, genesis: "{\n}".into() }
    }

    /// As released versions write and read it.
    fn document() -> Value {
        json!({"format": "comity-invite/1", "inviter": {"member": "FR", "endpoint": "fr.example:7101"}, "genesis": "{\n}", "export": EXPORT})
    }

    fn read(file: &str) -> Result<(InvitationHeader, String), ReadError> {
        let header = InvitationHeader::read(&mut file.as_bytes())?;
        Ok((header, InvitationHeader::with_export(&mut file.as_bytes(), |export| io::read_to_string(export))??))
    }

    #[test]
    fn an_invitation_has_the_released_format_and_its_fields_have_any_order() {
        let mut file = Vec::new();
        header().write(&mut io::BufReader::with_capacity(3, EXPORT.as_bytes()), &mut file).unwrap();
        assert_eq!(serde_json::from_slice::<Value>(&file).unwrap(), document());
        let fields =
            ["export", "genesis", "inviter", "format"].map(|name| format!("\"{name}\" : {}", document()[name]));
        for file in [String::from_utf8(file).unwrap(), format!("{:#}", document()), format!("{{{}}}", fields.join(","))]
        {
            assert_eq!(read(&file), Ok((header(), EXPORT.to_owned())));
        }
    }

    #[test]
    fn a_truncated_or_extended_invitation_is_refused() {
        let file = document().to_string();
        let truncated = file.char_indices().map(|(end, _)| file[..end].to_owned());
        let extended = ["{\"export\":\"\",", "{\"comment\":\"\","].map(|start| file.replacen('{', start, 1));
        for bad in truncated.chain(extended).chain([format!("{file}x")]) {
            assert!(matches!(read(&bad), Err(ReadError::Json(_))), "{bad}");
        }
    }
}
