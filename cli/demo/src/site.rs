//! Publishes the demonstration's list, keeps it up to date, and serves it as the public site.

use comity_cli::Exit;
use comity_core::Role;

use crate::federation::Federation;
use crate::ports::free_ports;
use crate::runner::{CommandRunner, StepError};

/// A published folder, and the address at which it is to be served.
#[derive(Debug)]
pub(crate) struct Site {
    runner: CommandRunner,
    context: String,
    folder: String,
    listen: String,
}

impl Site {
    pub(crate) async fn publish(federation: &Federation) -> Result<Self, StepError> {
        let host = federation.hosts.first().ok_or(StepError::Broken("the demonstration has no member"))?;
        let site = Self {
            runner: CommandRunner::new(&federation.folder),
            context: host.context(Role::Operator, "desk-1"),
            folder: federation.folder.join("public-site").display().to_string(),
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
        let (customers, genesis) = (federation.folder.join("customers.csv"), federation.folder.join("genesis.json"));
        std::fs::write(&customers, include_str!("customers.csv"))?;
        Ok(format!(
            "comity screen --customers {} --folder {} --genesis {}",
            customers.display(),
            self.folder,
            genesis.display()
        ))
    }

    /// Runs until Ctrl-C.
    pub(crate) async fn serve(&self) -> Result<(), StepError> {
        let serve = ["list", "serve", &self.folder, "--listen", &self.listen];
        let watch = ["list", "publish", &self.folder, "--watch"];
        let run = |command| Box::pin(self.runner.expect(Exit::Ok, &self.context, command));
        tokio::try_join!(run(serve.as_slice()), run(watch.as_slice())).map(drop)
    }
}
