//! The programs of released versions publish a list with every case in which editions differ. Today's version proves it.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use comity_core::export::Known;
use comity_core::list::{Ground, Motion};
use comity_core::rule::BallotKind;
use comity_core::testing::{Depth, Say, is_thorough, member};
use comity_publish::{Edition, verify};
use comity_testkit::{Need, need};

use crate::independent::{self, hard_cases};
use crate::support::large::everything;
use crate::support::person;

#[test]
#[ignore = "slow; needs xz, outside test data, Python"]
fn data_files_that_released_programs_write_are_proven() {
    let xz = need(Need::Program("xz"));
    let mut coalition = hard_cases();
    let list_by_votes = Motion::ChangeRule { kind: BallotKind::List, rule: "quorum(2/3)".parse().unwrap() };
    coalition.history.decide(member("FR"), list_by_votes);
    let ada = coalition.list(&everything("Ada"));
    let [bob, double, wrong] = ["Bob", "Double", "Wrong"].map(|name| coalition.list(&person(name)));
    let mut successor = person("Successor");
    successor["subject"]["links"] = serde_json::json!([{ "relation": "successor_of", "name": ada }]);
    coalition.list(&successor);
    coalition.attach("DE", &double, "moved");
    coalition.attach_so("FR", &ada, "later", |measure| measure.from = "2099".parse().unwrap());
    coalition.attach_so("FR", &ada, "over", |measure| measure.until = Some("2026-11-02".parse().unwrap()));
    coalition.attach_so("FR", &ada, "until", |measure| measure.until = Some("2099".parse().unwrap()));
    coalition.attach_so("FR", &ada, "odd", |measure| measure.imposes = vec!["asset_freez".parse().unwrap()]);
    coalition.attach("CA", &ada, "ended");
    coalition.history.say(member("CA"), Say::End(ada.clone(), "ended".to_owned()));
    coalition.merge(&double, &ada);
    coalition.delist(&bob, Ground::Death);
    coalition.delist(&wrong, Ground::MistakenIdentity);

    let mut releases = vec![("b2f7a5d", 1), ("3cd0faff", 10)];
    if is_thorough() {
        releases.extend([("0f55eb7c", 5), ("b081b2f0", 6), ("22a40dc0", 7), ("9992f157", 8), ("afb6d8a6", 9)]);
    }
    for (release, edition) in releases {
        let packed = need(Need::Released { commit: release, program: "comity" });
        let home = tempfile::tempdir().unwrap();
        let home = home.path();
        // Another process writes the program: a file that this one has open for writing could not be run.
        fs::copy(packed, home.join("comity.xz")).unwrap();
        assert!(Command::new(&xz).arg("-d").arg(home.join("comity.xz")).status().unwrap().success());
        fs::set_permissions(home.join("comity"), Permissions::from_mode(0o755)).unwrap();
        fs::write(home.join("genesis.json"), &coalition.history.federation.bytes).unwrap();
        fs::write(home.join("list.json"), coalition.export(Depth::Public)).unwrap();
        let publish = "--state state list publish list --from list.json --genesis genesis.json".split(' ');
        let output = Command::new(home.join("comity")).args(publish).current_dir(home).output().unwrap();
        assert!(output.status.success(), "{release}: {}", String::from_utf8_lossy(&output.stderr));
        let verified = verify(&home.join("list"), &coalition.history.federation.genesis, &Known::FOUNDERS).unwrap();
        assert_eq!(verified.index.edition_number(), edition, "{release}");
        assert_eq!(verified.pages_proven, edition == Edition::NEWEST.number(), "{release}");
        let python = need(Need::Python);
        let (taken, said) = independent::verify(&python, &home.join("list"), &home.join("genesis.json"));
        assert!(taken, "{release}: {said}");
    }
}
