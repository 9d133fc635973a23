use std::fs;
use std::path::Path;

use comity_core::Role;
use comity_identity::pki::{ReceivedRequest, days};
use comity_identity::{Authority, TrustStore};

use super::*;
use crate::keys::certificate_files;

fn days_ago(count: i64) -> Timestamp {
    Timestamp::from_micros(now().as_micros() - count * 86_400_000_000).unwrap()
}

fn authority() -> Authority {
    Authority::create("FR".parse().unwrap(), &"fr.comity.example".parse().unwrap(), days_ago(100), 700).unwrap()
}

/// A node whose certificate is due. Its command stores the request, and prints the file `answer`.
struct Due {
    folder: tempfile::TempDir,
    authority: Authority,
    old: Credentials,
    fetcher: Fetcher,
}

impl Due {
    /// After a first attempt, for which the PKI had no answer yet.
    async fn new() -> Self {
        let (folder, authority) = (tempfile::tempdir().unwrap(), authority());
        let issued = authority.issue(Role::Node, "node-1", days_ago(16), days(30)).unwrap();
        let saved = issued.save(folder.path(), false).unwrap();
        let files = Tls { certificate: saved.chain, key: saved.key };
        let trust = SharedTrust::new(TrustStore::new(&[authority.anchors()]).unwrap());
        let old = certificate_files::load(&files).unwrap();
        assert!(due_at(&old, &trust) < now());
        let fetcher =
            Fetcher::new(shell(folder.path(), "cat > request; cat answer", 600), files, authority.member(), trust);
        let mut due = Self { folder, authority, old, fetcher };
        assert!(due.refusal().await.contains("exited with code 1"));
        due
    }

    fn requested_key(&self) -> Vec<u8> {
        let request = ReceivedRequest::from_pem(&fs::read(self.folder.path().join("request")).unwrap()).unwrap();
        assert_eq!(request.asks_for.as_ref(), Some(self.old.id()));
        request.public_key
    }

    fn answer(&self, text: &str) {
        fs::write(self.folder.path().join("answer"), text).unwrap();
    }

    fn contents(&self) -> [Vec<u8>; 2] {
        [&self.fetcher.files.certificate, &self.fetcher.files.key].map(|path| fs::read(path).unwrap())
    }

    /// Why an attempt fails. The files must stay as they are.
    async fn refusal(&mut self) -> String {
        let before = self.contents();
        let error = self.fetcher.renew(&self.old).await.unwrap_err();
        assert_eq!(self.contents(), before, "{error}");
        error.to_string()
    }
}

fn shell(folder: &Path, script: &str, time_limit_s: u64) -> Renewal {
    let script = format!("cd '{}'; {script}", folder.display());
    Renewal { command: vec!["/bin/sh".to_owned(), "-c".to_owned(), script], time_limit_s }
}

#[tokio::test]
async fn a_request_is_repeated_until_it_is_answered_and_only_certificates_are_kept() {
    let mut due = Due::new().await;
    let (key, [_, old_key]) = (due.requested_key(), due.contents());
    let chain = due.authority.certify(due.old.id(), &[], &key, now(), days(30)).unwrap();
    due.answer(&format!("token: secret\n{}done\n", chain.replace('\n', "\r\n")));
    let renewed = due.fetcher.renew(&due.old).await.unwrap();
    assert!(due_at(&renewed, due.fetcher.trust()) > now());
    assert!(Credentials::load(&due.fetcher.files.certificate, &due.fetcher.files.key).unwrap().is_same_chain(&renewed));
    let [written, new_key] = due.contents();
    assert!(written == chain.as_bytes() && new_key != old_key);

    // The next request is for another key. A certificate for the present one is accepted, too.
    due.answer(&due.authority.certify(due.old.id(), &[], &key, now(), days(40)).unwrap());
    due.fetcher.renew(&renewed).await.unwrap();
    assert!(due.requested_key() != key && due.contents()[1] == new_key);
}

#[tokio::test]
async fn a_wrong_answer_changes_no_file() {
    let mut due = Due::new().await;
    let (key, own) = (due.requested_key(), due.old.id().clone());
    let other: SpiffeId = "spiffe://fr.comity.example/node/node-2".parse().unwrap();
    let certify = |id, at| due.authority.certify(id, &[], &key, at, days(30)).unwrap();
    let answers = [
        (String::new(), "printed no certificate"),
        ("<html>Sign in</html>".to_owned(), "printed no certificate"),
        (certify(&own, now()).chars().take(200).collect(), "printed no certificate"),
        ("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n".to_owned(), "not readable X.509"),
        (due.authority.issue(Role::Node, "node-1", now(), days(30)).unwrap().chain_pem, "for another key"),
        (certify(&other, now()), "node/node-2, and this node is"),
        (authority().certify(&own, &[], &key, now(), days(30)).unwrap(), "no authority that the member list names"),
        (certify(&own, days_ago(40)), "expired at"),
        (certify(&own, days_ago(-1)), "not valid before"),
        (certify(&own, days_ago(20)), "an old certificate"),
    ];
    for (answer, words) in answers {
        due.answer(&answer);
        let refusal = due.refusal().await;
        assert!(refusal.contains(words), "{words}: {refusal}");
    }
}

#[tokio::test]
async fn a_command_that_hangs_or_never_stops_printing_is_stopped() {
    let mut due = Due::new().await;
    for (script, time_limit_s, words) in
        [("sleep 600", 1, "did not exit within 1 s"), ("yes 2>&-", 600, "printed more than")]
    {
        due.fetcher.settings = shell(due.folder.path(), script, time_limit_s);
        let refusal = due.refusal().await;
        assert!(refusal.contains(words), "{refusal}");
    }
}
