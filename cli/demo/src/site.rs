//! Publishes the demonstration's list, keeps it up to date, and serves it as the public site.

use comity_cli::Exit;
use comity_console::{BankHit, BankResult};
use comity_core::Role;
use serde_json::Value;

use crate::federation::Federation;
use crate::ports::free_ports;
use crate::runner::{CommandRunner, StepError, rows, text};

/// A published folder, and the address at which it is to be served.
#[derive(Debug)]
pub(crate) struct Site {
    runner: CommandRunner,
    context: String,
    folder: String,
    genesis: String,
    listen: String,
}

impl Site {
    pub(crate) async fn publish(federation: &Federation) -> Result<Self, StepError> {
        let host = federation.hosts.first().ok_or(StepError::Broken("the demonstration has no member"))?;
        let site = Self {
            runner: CommandRunner::new(&federation.folder),
            context: host.context(Role::Operator, "desk-1"),
            folder: federation.folder.join("public-site").display().to_string(),
            genesis: federation.folder.join("genesis.json").display().to_string(),
            listen: format!("127.0.0.1:{}", free_ports(1)?.pop().unwrap_or_default()),
        };
        site.runner.expect(Exit::Ok, &site.context, &["list", "publish", &site.folder]).await?;
        Ok(site)
    }

    pub(crate) fn address(&self) -> String {
        format!("http://{}/", self.listen)
    }

    /// Writes a bank's invented customers, and returns the command that screens them.
    pub(crate) fn screening(&self, federation: &Federation) -> std::io::Result<String> {
        let customers = federation.folder.join("customers.csv");
        std::fs::write(&customers, include_str!("customers.csv"))?;
        Ok(format!(
            "comity screen --customers {} --folder {} --genesis {}",
            customers.display(),
            self.folder,
            self.genesis
        ))
    }

    pub(crate) async fn until_published(&self, entry: &str) -> Result<(), StepError> {
        let verify = ["list", "verify", &format!("{}/proof.json", self.folder), "--genesis", &self.genesis];
        let has_entry = |list: &Value| rows(list, "entries").iter().any(|it| text(it, "id") == entry);
        self.runner.until("the publication of the entry", &self.context, &verify, has_entry).await.map(drop)
    }

    /// Proves the published folder and screens a name, as a bank does.
    pub(crate) async fn screen(&self, name: &str) -> Result<BankResult, StepError> {
        let screen =
            ["screen", &format!("--name={name}"), "--folder", &self.folder, "--genesis", &self.genesis, "-ojsonl"];
        let answer = self.runner.run(&self.context, &screen).await;
        let Ok(customer) = serde_json::from_str::<Value>(&answer.out) else {
            let found = answer.exit.code();
            return Err(StepError::Exit { command: screen.join(" "), found, expected: 0, err: answer.err });
        };
        let hits = rows(&customer, "hits").iter().map(|hit| BankHit {
            entry: text(hit, "record").to_owned(),
            listed_name: text(hit, "primary_name").to_owned(),
            is_former: hit.get("former") == Some(&Value::Bool(true)),
            score: hit.get("score").and_then(Value::as_f64).unwrap_or_default(),
        });
        let is_checked = matches!(answer.exit, Exit::Ok | Exit::Hit);
        Ok(if is_checked { BankResult::Checked(hits.collect()) } else { BankResult::NotChecked })
    }

    /// Runs until Ctrl-C.
    pub(crate) async fn serve(&self) -> Result<(), StepError> {
        let serve = ["list", "serve", &self.folder, "--listen", &self.listen];
        let watch = ["list", "publish", &self.folder, "--watch"];
        let run = |command| Box::pin(self.runner.expect(Exit::Ok, &self.context, command));
        tokio::try_join!(run(serve.as_slice()), run(watch.as_slice())).map(drop)
    }
}
