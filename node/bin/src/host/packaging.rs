//! The hidden commands `man` and `completions`, whose output goes into the package.

use std::io;
use std::path::PathBuf;

use clap_complete::Shell;

#[derive(Debug, clap::Subcommand)]
pub(crate) enum PackagingCommand {
    /// Write a man page for each command into a folder
    #[command(hide = true, after_long_help = "Example:\n  comity-node man /usr/local/share/man/man1")]
    Man {
        /// The folder
        dir: PathBuf,
    },
    /// Print a completion script for a shell
    #[command(hide = true, after_long_help = "Example:\n  comity-node completions bash > comity-node.bash")]
    Completions {
        /// Which shell
        #[arg(value_enum)]
        shell: Shell,
    },
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum PackagingError {
    #[error("cannot write the man pages into {}", dir.display())]
    Man { dir: PathBuf, source: io::Error },
    #[error("cannot write the completion script")]
    Completions(#[source] io::Error),
}

pub(crate) fn run(command: PackagingCommand, mut command_line: clap::Command) -> Result<(), PackagingError> {
    match command {
        PackagingCommand::Man { dir } => std::fs::create_dir_all(&dir)
            .and_then(|()| clap_mangen::generate_to(command_line, &dir))
            .map_err(|source| PackagingError::Man { dir, source }),
        PackagingCommand::Completions { shell } => {
            // Into memory first: clap_complete panics if it cannot write.
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut command_line, "comity-node", &mut script);
            io::Write::write_all(&mut io::stdout(), &script).map_err(PackagingError::Completions)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_visible_command_gets_a_man_page() {
        let folder = tempfile::tempdir().unwrap();
        let dir = folder.path().join("man1");
        let command_line = clap::Command::new("comity-node")
            .subcommand(clap::Command::new("run"))
            .subcommand(clap::Command::new("man").hide(true));
        run(PackagingCommand::Man { dir: dir.clone() }, command_line).unwrap();
        assert!(dir.join("comity-node.1").exists() && dir.join("comity-node-run.1").exists());
        assert!(!dir.join("comity-node-man.1").exists());
    }

    #[test]
    fn a_folder_that_cannot_be_made_is_named() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let error = run(PackagingCommand::Man { dir: file.path().join("man1") }, clap::Command::new("comity-node"));
        assert!(error.unwrap_err().to_string().ends_with("/man1"));
    }
}
