//! `comity list publish`: writes the verified list as a folder for the public.

mod attempt;
mod cache;
mod options;
mod watch;

use std::sync::Arc;

use comity_core::list::export::KnownVoterRule;
use comity_offline::failure::Failure;
pub(super) use comity_offline::list::stable_path;
use comity_offline::output::in_shell;
use comity_publish::FollowedList;
use comity_system::roster_files::read_genesis;

use self::attempt::once;
pub(crate) use self::options::PublishOptions;
use crate::connection::session::Session;

pub(super) async fn run(session: &mut Session<'_>, options: PublishOptions) -> Result<(), Failure> {
    let options = PublishOptions { dir: stable_path(&options.dir), ..options };
    options.check_edition()?;
    let genesis_path = match &options.genesis {
        Some(path) => path.clone(),
        None => {
            let context = session.context().map_err(|f| f.next("comity list publish DIR --from FILE --genesis FILE"));
            context?.1.genesis
        }
    };
    let genesis = Arc::new(read_genesis(&genesis_path)?);
    let known = match &options.from {
        Some(file) => options.compared.known(session, (&genesis, &genesis_path), file)?,
        None => KnownVoterRule::OWN_NODE,
    };
    let mut list = FollowedList::new(&genesis, known, cache::list(session, &genesis).as_deref().and_then(cache::read));
    if options.watch {
        return watch::run(session, &options, &genesis, &mut list).await;
    }
    once(session, &options, &genesis, &mut list, None).await?;
    let [dir, genesis_path] = [&options.dir, &genesis_path].map(|path| in_shell(&path.display().to_string()));
    let state = &session.output.repeated_options().state;
    let next = format!("next:  comity list verify {dir} --genesis {genesis_path}{state}");
    session.output.note(&next);
    Ok(())
}
