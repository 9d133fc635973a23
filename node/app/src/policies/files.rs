//! The officers' copies of the policies: one Cedar file for each partner.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use comity_core::clearance::People;
use comity_policy::{InvalidPolicy, PartnerPolicy, Policies as PolicySet};
use comity_store::NationalStore;

use crate::boxed::boxed;
use crate::error::InternalError;

/// A problem with the policies that prevents a node from starting.
#[derive(Debug, thiserror::Error)]
pub enum PolicyStartError {
    /// A file does not validate.
    #[error("{path}: {source}\nmend the file or put the approved one back")]
    Invalid { path: PathBuf, source: InvalidPolicy },
    /// A file is not the one that two people approved.
    #[error(
        "{path}: is not the policy that was approved (version {version}): it was changed by hand. Put the approved text back, \
         remove the file to have it written anew, or apply the change with `comity policy apply`"
    )]
    Changed {
        path: PathBuf,
        /// The version that was approved.
        version: u64,
    },
    /// A file that nobody approved.
    #[error("{path}: nobody approved a policy for {party}: move the file away and apply it with `comity policy apply`")]
    Unapproved { path: PathBuf, party: MemberId },
    /// A file whose name is not a partner's code.
    #[error("{path}: expected one file for each partner, named by its code, such as DE.cedar")]
    Name { path: PathBuf },
    /// The folder or the store cannot be read.
    #[error("policies: {0}")]
    Internal(#[from] InternalError),
}

/// Loads and checks the policies that two people approved; a file that is missing is written again, one that differs
/// stops the start.
///
/// # Errors
/// See [`PolicyStartError`].
#[boxed]
pub async fn load_policies(
    store: &NationalStore,
    folder: &Path,
) -> Result<(PolicySet, Option<People>), PolicyStartError> {
    let mut approved = store.policies().all_current().await.map_err(InternalError::Store)?;
    // The clearances are stored as the policy for this member's own code.
    let own = approved.iter().position(|p| p.party == store.member()).map(|own| approved.remove(own));
    let people = own.map(|own| People::from_json(own.text.as_bytes())).transpose();
    let people = people.map_err(|e| InternalError::Corrupt { what: "clearances", problem: e.to_string() })?;
    let file_error = |path: &Path| {
        let path = path.to_owned();
        move |source| PolicyStartError::Internal(InternalError::PolicyFile { path, source })
    };
    fs::create_dir_all(folder).map_err(file_error(folder))?;
    for entry in fs::read_dir(folder).map_err(file_error(folder))? {
        let path = entry.map_err(file_error(folder))?.path();
        if path.extension().is_none_or(|e| e != "cedar") {
            continue;
        }
        let party = path.file_stem().and_then(|s| s.to_str()).and_then(|s| s.parse::<MemberId>().ok());
        let Some(party) = party else { return Err(PolicyStartError::Name { path }) };
        let text = fs::read_to_string(&path).map_err(file_error(&path))?;
        // Reported first, because the officer can fix it.
        if let Err(source) = PartnerPolicy::parse(party, &text) {
            return Err(PolicyStartError::Invalid { path, source });
        }
        match approved.iter().find(|p| p.party == party) {
            None => return Err(PolicyStartError::Unapproved { path, party }),
            Some(p) if p.text != text => return Err(PolicyStartError::Changed { path, version: p.ordinal }),
            Some(_) => {}
        }
    }
    let mut policies = Vec::new();
    for applied in approved {
        let path = policy_path(folder, applied.party);
        let policy = PartnerPolicy::parse(applied.party, &applied.text)
            .map_err(|source| PolicyStartError::Invalid { path: path.clone(), source })?;
        if !path.exists() {
            write_atomically(&path, &applied.text).map_err(PolicyStartError::Internal)?;
        }
        policies.push(policy);
    }
    Ok((PolicySet::new(policies), people))
}

pub(super) fn policy_path(folder: &Path, party: MemberId) -> PathBuf {
    folder.join(format!("{party}.cedar"))
}

pub(super) fn write_atomically(path: &Path, text: &str) -> Result<(), InternalError> {
    let fail = |source| InternalError::PolicyFile { path: path.to_owned(), source };
    let partial = path.with_extension("cedar.new");
    let mut file = fs::File::create(&partial).map_err(fail)?;
    file.write_all(text.as_bytes()).and_then(|()| file.sync_all()).map_err(fail)?;
    fs::rename(&partial, path).map_err(fail)?;
    let folder = path.parent().unwrap_or(Path::new("."));
    fs::File::open(folder).and_then(|f| f.sync_all()).map_err(fail)
}

#[cfg(test)]
mod tests {
    use comity_core::canonical::Hex32;
    use comity_core::testing::member;
    use comity_store::policies::NewPolicy;
    use comity_store::{KeyFile, StoreLocation};

    use super::*;

    const POLICY: &str =
        r#"@id("read") permit(principal, action == Action::"read", resource) when { resource.tier <= 1 };"#;

    #[tokio::test]
    async fn a_node_starts_only_with_the_files_that_were_approved() {
        let temporary = tempfile::tempdir().unwrap();
        let at = |name: &str| temporary.path().join(name);
        let (location, key) = (StoreLocation::File(at("store.db")), KeyFile::at(at("store.key")));
        let store = NationalStore::open(&location, key, at("erasures"), member("FR"), Hex32([1; 32])).await.unwrap();
        let approved = NewPolicy {
            party: member("DE"),
            text: POLICY.to_owned(),
            author: "spiffe://fr.comity.example/policy/legal-1".parse().unwrap(),
            approver: "spiffe://fr.comity.example/approver/desk-2".parse().unwrap(),
            at: crate::fresh::now(),
        };
        store.policies().apply(approved).await.unwrap();

        // A file that is missing is written again.
        let folder = at("policies");
        let (policies, _) = load_policies(&store, &folder).await.unwrap();
        assert!(policies.get(member("DE")).is_some());
        assert_eq!(fs::read_to_string(folder.join("DE.cedar")).unwrap(), POLICY);

        let refusal = async |name: &str, text: &str| {
            fs::write(folder.join(name), text).unwrap();
            let loaded = load_policies(&store, &folder).await;
            fs::remove_file(folder.join(name)).unwrap();
            loaded.err()
        };
        let changed = refusal("DE.cedar", &POLICY.replace("<= 1", "<= 2")).await;
        assert!(matches!(changed, Some(PolicyStartError::Changed { version: 1, .. })), "{changed:?}");
        assert!(matches!(refusal("DE.cedar", "permit(").await, Some(PolicyStartError::Invalid { .. })));
        assert!(matches!(refusal("CA.cedar", POLICY).await, Some(PolicyStartError::Unapproved { .. })));
        assert!(matches!(refusal("old copy.cedar", POLICY).await, Some(PolicyStartError::Name { .. })));
        assert!(refusal("notes.txt", "not a policy").await.is_none());
    }
}
