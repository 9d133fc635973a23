use clap::CommandFactory as _;
use comity_core::{RecordId, RecordKind};

use super::CommandLine;
use crate::input::short_ids::ShortIds;
use crate::node::demonstration::no_demonstration;
use crate::{CapturedOutput, Exit, Output};

async fn comity(args: &str) -> (Exit, CapturedOutput) {
    let (mut output, captured) = Output::captured();
    let args = std::iter::once("comity").chain(args.split_whitespace());
    (crate::run(args, &mut output, no_demonstration).await, captured)
}

#[test]
fn the_command_line_is_sound() {
    CommandLine::command().debug_assert();
    crate::input::typed::command(CommandLine::command(), &ShortIds::default()).debug_assert();
}

/// Global options are looked up by name, so a command's own option with the same name would break parsing.
#[test]
fn no_command_takes_the_name_of_a_global_option() {
    fn walk(command: &clap::Command, global: &[String], path: &str) {
        for sub in command.get_subcommands() {
            let path = format!("{path} {}", sub.get_name());
            for argument in sub.get_arguments().filter(|argument| !argument.is_global_set()) {
                assert!(!global.contains(&argument.get_id().to_string()), "{path}: {}", argument.get_id());
            }
            walk(sub, global, &path);
        }
    }
    let command = CommandLine::command();
    let global = command.get_arguments().filter(|argument| argument.is_global_set());
    let global: Vec<String> = global.map(|argument| argument.get_id().to_string()).collect();
    assert!(global.contains(&"state".to_owned()));
    walk(&command, &global, "comity");
}

#[test]
fn a_status_is_not_accepted_as_the_state_folder() {
    fn walk(command: &clap::Command) -> usize {
        let mut filters = 0;
        for argument in command.get_arguments().filter(|argument| argument.get_long() == Some("status")) {
            filters += 1;
            for value in argument.get_possible_values() {
                let typed = ["comity", "node", "status", "--state", value.get_name()];
                let refused = CommandLine::command().try_get_matches_from(typed).unwrap_err().to_string();
                assert!(refused.contains(&format!("--status {}", value.get_name())), "{refused}");
            }
        }
        filters + command.get_subcommands().map(walk).sum::<usize>()
    }
    assert!(walk(&CommandLine::command()) > 0);
}

#[test]
fn every_command_says_what_it_does_and_every_option_too() {
    fn walk(command: &clap::Command, path: &str) {
        let path = format!("{path} {}", command.get_name());
        assert!(command.get_about().is_some(), "{path} says nothing");
        for argument in command.get_arguments().filter(|a| !a.is_hide_set()) {
            assert!(argument.get_help().is_some(), "{path} {} says nothing", argument.get_id());
        }
        for sub in command.get_subcommands() {
            walk(sub, &path);
        }
    }
    walk(&CommandLine::command(), "");
}

#[test]
fn copied_ids_and_keywords_are_accepted() {
    let typed = [
        "comity proposal show  fr-p-8k3m9qxt2v4n6r7w ",
        "comity gaps include US-OFAC-SDN:9352 --reason x",
        "comity match show un-sc:qdi.399",
        "comity audit log --role Auditor --partner de --record a-7k3m9qxt",
        "comity approve yes 7k3m9qxt",
        "comity match show agreed:cw-2026-1",
        "comity list show agreed:cw-2026-1",
        "comity ballot show 3F9A01",
        "comity proposal show fr-p-8k3m",
    ];
    for line in typed {
        // Copied spaces end up inside an argument.
        let args = line.split(' ').filter(|word| !word.is_empty()).map(|word| format!("\u{A0}{word}").into());
        let args = std::iter::once("comity".into()).chain(args.skip(1).map(|arg: std::ffi::OsString| {
            let text = arg.to_string_lossy().into_owned();
            let is_value = text.contains(['-', ':', '7']) && !text.contains("--");
            if is_value { arg } else { text.trim().into() }
        }));
        if let Err(error) = CommandLine::of(args, &ShortIds::default()) {
            panic!("{line}: {error}");
        }
    }
}

#[test]
fn the_command_suggested_for_each_kind_of_record_exists() {
    for kind in RecordKind::ALL {
        let line = crate::records::show_command(RecordId::new("FR".parse().unwrap(), kind, [0; 10]));
        if let Err(error) = CommandLine::command().try_get_matches_from(line.split(' ')) {
            panic!("{line}: {error}");
        }
    }
}

#[tokio::test]
async fn help_lists_the_nouns_and_the_exit_codes() {
    let (exit, said) = comity("--help").await;
    assert_eq!(exit, Exit::Ok);
    for noun in [
        "proposal", "opinion", "incident", "evidence", "release", "recall", "import", "match", "gaps", "approve",
        "ballot", "list", "measure", "policy", "audit", "member", "node", "pki", "context",
    ] {
        assert!(said.out().contains(&format!("\n  {noun} ")), "{noun}: {}", said.out());
    }
    assert!(said.out().contains("8 verification failed"));
    assert_eq!(said.err(), "");
}

#[tokio::test]
async fn misuse_exits_with_2_and_names_the_argument() {
    for (args, named) in [
        ("", "Usage"),
        ("proposal show nonsense", "FR-P-8K3M9QXT2V4N6R7W"),
        ("proposal share FR-P-8K3M9QXT2V4N6R7W", "--with"),
        ("proposal share FR-P-8K3M9QXT2V4N6R7W --with Germany", "Germany"),
        ("proposal draft", "--file"),
        ("approve no A-7K3M9QXT", "--reason"),
        ("recall start --reason x", "RECORD"),
        ("recall start FR-P-8K3M9QXT2V4N6R7W --lost --reason x", "--lost"),
        ("ballot vote 3f9a perhaps", "abstain"),
        ("audit log --since yesterday", "7d"),
        ("audit export", "--out"),
        ("audit export -o jsn", "jsn"),
        ("audit prove last", "last"),
        ("audit verify --genesis genesis.json", "is for a bundle"),
        ("pki issue --member FR --role king --name x", "operator"),
        ("pki init --member XX", "ISO 3166-1"),
        ("import ofac-csv . --record 1 --tier private", "confidential"),
        ("import ofac-csv . --record 1 --draft", "--tier"),
        ("import ofac-csv . --record 1 --releasable-to DE", "--tier"),
        ("import un-xml", "FILE"),
        ("gaps --apply drafts", "--tier"),
        ("gaps dismiss G-8K3M9QXT", "--reason"),
        ("gaps dismiss nonsense --reason x", "G-8K3M9QXT"),
        ("match same us-ofac-sdn:9352 9352 --reason x", "us-ofac-sdn:9352"),
        ("proposal list --timeout-ms 0", "timeout-ms"),
        ("proposal list --state draft", "--status draft"),
    ] {
        let (exit, said) = comity(args).await;
        assert_eq!(exit, Exit::Usage, "{args}: {}", said.err());
        assert!(said.err().contains(named), "{args}: {}", said.err());
        assert_eq!(said.out(), "", "{args}");
    }
}

#[tokio::test]
async fn the_suggested_import_keeps_the_option_that_prevents_storing() {
    let folder = tempfile::tempdir().unwrap();
    let list = folder.path().join("list.xml");
    std::fs::write(&list, "<CONSOLIDATED_LIST><INDIVIDUALS/></CONSOLIDATED_LIST>").unwrap();
    for option in ["--dry-run", "--record QDi.901"] {
        let (exit, said) = comity(&format!("import uk-xml {} {option}", list.display())).await;
        let next = format!("import un-xml {} {option}\n", list.display());
        assert!(exit == Exit::Error && said.err().contains(&next), "{}", said.err());
    }
}

#[tokio::test]
async fn without_contexts_adding_one_is_suggested() {
    let folder = tempfile::tempdir().unwrap();
    let config = folder.path().join("contexts.toml");
    let (exit, said) = comity(&format!("--config {} node status", config.display())).await;
    assert_eq!(exit, Exit::Error);
    let next = format!("next:  comity --config {} context add", config.display());
    assert!(said.err().contains("no contexts yet") && said.err().contains(&next), "{}", said.err());
    let (exit, said) = comity(&format!("--config {} context list -o json", config.display())).await;
    assert_eq!((exit, said.out().contains("\"contexts\": []")), (Exit::Ok, true));
}

#[tokio::test]
async fn keys_genesis_and_context_are_made_without_a_node() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path().display().to_string();
    for (member, port) in [("FR", 7101), ("DE", 7201), ("CA", 7301)] {
        let (exit, said) =
            comity(&format!("pki init --member {member} --dir {at}/pki --endpoint 127.0.0.1:{port}")).await;
        assert_eq!(exit, Exit::Ok, "{}", said.err());
        assert!(said.err().contains("next:  comity pki issue"));
    }
    let (exit, said) = comity(&format!("pki init --member FR --dir {at}/pki")).await;
    assert_eq!(exit, Exit::Error);
    assert!(said.err().contains("already exists"), "{}", said.err());
    let (exit, said) = comity(&format!("pki init --member FR --dir {at}/pki --force")).await;
    assert_eq!(exit, Exit::Usage, "nobody can be asked: {}", said.err());

    let (exit, said) = comity(&format!("pki issue --member FR --role operator --name desk-7 --dir {at}/pki")).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    assert!(said.out().contains("spiffe://fr.comity.example/operator/desk-7"), "{}", said.out());
    let (_, said) = comity(&format!("pki show {at}/pki/fr/operator-desk-7.pem -o json")).await;
    assert!(said.out().contains("\"id\": \"spiffe://fr.comity.example/operator/desk-7\""), "{}", said.out());
    let (_, said) = comity(&format!("pki show {at}/pki/fr/ca.pem")).await;
    assert!(said.out().contains("certificate authority"), "{}", said.out());

    let (mut output, said) = Output::captured();
    let fragments = ["fr", "de", "ca"].map(|m| format!("{at}/pki/{m}/member.json"));
    let genesis = format!("{at}/genesis.json");
    let mut args = vec!["comity", "member", "genesis", "--name", "Trial Partnership", "-O", &genesis, "-o", "json"];
    args.extend(fragments.iter().map(String::as_str));
    assert_eq!(crate::run(args, &mut output, no_demonstration).await, Exit::Ok, "{}", said.err());
    assert!(
        said.out().contains("\"yes_needed\": 2") && said.out().contains("\"cosigners_needed\": 2"),
        "{}",
        said.out()
    );
    let (_, said) = comity(&format!("member list --genesis {genesis}")).await;
    assert_eq!(said.out().lines().take_while(|line| !line.is_empty()).count(), 4, "{}", said.out());
    assert!(said.out().contains("quorum(2/3)"), "{}", said.out());

    let config = format!("--config {at}/contexts.toml");
    let (key, certificate) = (format!("{at}/pki/fr/operator-desk-7.key"), format!("{at}/pki/fr/operator-desk-7.pem"));
    // Nothing listens on port 1.
    let add = format!(
        "context add desk --endpoint 127.0.0.1:1 --certificate {certificate} --key {key} --genesis {genesis} {config}"
    );
    let (exit, said) = comity(&add).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    let (_, said) = comity(&format!("context list {config}")).await;
    assert!(said.out().contains("spiffe://fr.comity.example/operator/desk-7"), "{}", said.out());
    let (exit, said) = comity(&format!("context check {config}")).await;
    assert_eq!(exit, Exit::Error);
    assert!(
        said.err().contains("127.0.0.1:1: cannot connect") && !said.err().contains("transport error"),
        "{}",
        said.err()
    );
}

#[tokio::test]
async fn completions_and_man_pages_are_made() {
    let (exit, said) = comity("completions bash").await;
    assert_eq!(exit, Exit::Ok);
    assert!(said.out().contains("comity"));
    let folder = tempfile::tempdir().unwrap();
    let (exit, _) = comity(&format!("man {}", folder.path().display())).await;
    assert_eq!(exit, Exit::Ok);
    assert!(folder.path().join("comity-proposal-draft.1").exists());
}

#[tokio::test]
async fn an_invalid_list_is_not_proven() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path().display().to_string();
    let (exit, said) = comity(&format!("list verify {at}/list.json --genesis {at}/genesis.json")).await;
    assert_eq!(exit, Exit::Error, "{}", said.err());
    comity(&format!("pki init --member FR --dir {at} --endpoint 127.0.0.1:7101")).await;
    let (exit, said) = comity(&format!("member genesis {at}/fr/member.json --name Trial -O {at}/genesis.json")).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    std::fs::write(folder.path().join("list.json"), "{}").unwrap();
    let (exit, said) = comity(&format!("list verify {at}/list.json --genesis {at}/genesis.json")).await;
    assert_eq!(exit, Exit::VerificationFailed, "{}", said.err());
    assert!(said.err().contains("NOT PROVEN"), "{}", said.err());
    // It is not published either.
    let publish = format!("list publish {at}/public --from {at}/list.json --genesis {at}/genesis.json");
    let (exit, said) = comity(&publish).await;
    assert_eq!(exit, Exit::VerificationFailed, "{}", said.err());
    assert!(said.err().contains("NOT PROVEN") && !folder.path().join("public").exists(), "{}", said.err());
}

#[tokio::test]
async fn audit_commands_accept_a_file_or_a_format_after_o() {
    let folder = tempfile::tempdir().unwrap();
    let config = format!("--config {}/contexts.toml", folder.path().display());
    // These parse, and fail only because there is no node.
    for args in ["audit export -o march.bundle", "audit export -o json -O march.bundle", "audit prove 7 -o ./seven"] {
        let (exit, said) = comity(&format!("{config} {args}")).await;
        assert_eq!(exit, Exit::Error, "{args}: {}", said.err());
        assert!(said.err().contains("no contexts yet"), "{args}: {}", said.err());
    }
}

#[tokio::test]
async fn an_invalid_bundle_is_not_proven() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path().display().to_string();
    comity(&format!("pki init --member FR --dir {at} --endpoint 127.0.0.1:7101")).await;
    comity(&format!("member genesis {at}/fr/member.json --name Trial -O {at}/genesis.json")).await;
    for (bytes, told) in
        [("", "CUT SHORT"), ("{}", "not an access bundle"), ("comity/access-bundle/v1\nx\n\n", "line 2")]
    {
        std::fs::write(folder.path().join("a.bundle"), bytes).unwrap();
        let (exit, said) =
            comity(&format!("--state {at} audit verify {at}/a.bundle --genesis {at}/genesis.json")).await;
        assert_eq!(exit, Exit::VerificationFailed, "{}", said.err());
        assert!(said.err().contains("NOT PROVEN") && said.err().contains(told), "{}", said.err());
    }
}

#[tokio::test]
async fn an_imported_subject_is_a_draft_that_reads_back() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path().display().to_string();
    comity_import::ofac_csv::sample::write(folder.path()).unwrap();
    let uid = comity_import::ofac_csv::sample::GENERAL;
    let (exit, said) = comity(&format!("import ofac-csv {at} --record {uid}")).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    assert!(said.out().contains("born") && said.out().contains("passport"), "{}", said.out());
    let (exit, said) =
        comity(&format!("import ofac-csv {at} --record {uid} --tier confidential --releasable-to DE,NO --orcon")).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    let draft = folder.path().join("draft.yaml");
    std::fs::write(&draft, said.out()).unwrap();
    let (exit, said) = comity(&format!("proposal draft -f {} --dry-run", draft.display())).await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    assert!(said.out().contains("CONFIDENTIAL//ORCON//REL TO DE, NO"), "{}", said.out());
    let (exit, said) = comity(&format!("import ofac-csv {at} --record 1 --tier official")).await;
    assert_eq!(exit, Exit::NotFound, "{}", said.err());
}

#[tokio::test]
async fn an_invalid_draft_is_refused_before_any_node_is_called() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("draft.yaml");
    let (exit, said) = comity("proposal draft --example").await;
    assert_eq!(exit, Exit::Ok);
    let name = "x".repeat(10 * 1024 * 1024);
    let large = said.out().replacen("full: ", &format!("full: {name}"), 1);
    std::fs::write(&file, large).unwrap();
    let (exit, said) = comity(&format!("proposal draft -f {}", file.display())).await;
    assert_eq!(exit, Exit::Error);
    assert!(said.err().len() < 4_000, "{} bytes", said.err().len());
    assert!(said.err().contains("next:  comity proposal draft --example"), "{}", said.err());
}
