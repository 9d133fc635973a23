//! A proof has only one valid form. With more fields or another order of fields, both comity and the verifier that was
//! written from `docs/spec/proof.md` refuse it, even if the rest of the folder was changed to match.

use std::fs;
use std::process::Command;

use comity_cli::Exit;
use comity_core::Role::Operator;
use comity_core::values::canonical::Hex32;
use comity_testkit::{Need, need};
use sha2::{Digest as _, Sha256};

use crate::support::Setup;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples/verify_list.py");

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs Python"]
async fn a_proof_in_another_form_is_refused_by_both_verifiers() {
    let python = need(Need::Python);
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    setup.listed("FR", &["FR"], "DOE, Ada").await;
    setup.agreed("FR").await;
    let (dir, genesis) = (setup.file_at("public"), setup.file_at("genesis.json").display().to_string());
    let shown = dir.display().to_string();
    setup.ok("FR", Operator, &["list", "publish", &shown]).await;
    let verify = ["list", "verify", &shown, "--genesis", &genesis];
    let taken = || Command::new(&python).args(["-B", SCRIPT, &shown, &genesis]).output().unwrap().status.success();
    setup.ok("FR", Operator, &verify).await;
    assert!(taken());

    let (proof, index) = (fs::read_to_string(dir.join("proof.json")).unwrap(), dir.join("index.json"));
    let sums = fs::read_to_string(&index).unwrap();
    let last_signature = r#"\n","publications""#;
    for (from, to) in [
        (r#"{"format""#, r#"{"more":1,"format""#),
        (r#"{"leaf""#, r#"{"more":1,"leaf""#),
        (r#""text":{"salt""#, r#""text":{"more":1,"salt""#),
        (last_signature, r#"","publications""#),
    ] {
        let changed = proof.replacen(from, to, 1);
        assert_ne!(changed, proof, "{from}");
        fs::write(dir.join("proof.json"), &changed).unwrap();
        let size = |text: &str| format!("\"size\": {},", text.len());
        let sum = |text: &str| Hex32(Sha256::digest(text).into()).to_string();
        let fitting = sums.replace(&size(&proof), &size(&changed)).replace(&sum(&proof), &sum(&changed));
        assert_ne!(fitting, sums);
        fs::write(&index, fitting).unwrap();
        assert!(!taken(), "{to}");
        setup.refused(Exit::VerificationFailed, "FR", Operator, &verify, &["NOT PROVEN"]).await;
    }
}
