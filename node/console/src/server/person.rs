//! The people who can use a console, and their connections to their nodes.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use comity_client::{CallSettings, Context, Freshness, Node};
use comity_core::{MemberId, Role};
use comity_system::known_lists::known_at_desk;
use tokio::sync::Mutex;

use crate::messages::problem::Problem;

/// People do not wait longer for a call, except for imports and sets.
pub const CALLING: CallSettings =
    CallSettings { timeout: Duration::from_secs(30), stale_ok: false, long_calls_ok: true };

/// A person, and how to reach their node.
#[derive(Debug, Clone)]
pub struct Person {
    /// The name of the context. On a node, the SPIFFE id.
    pub id: String,
    /// Their member state or body.
    pub member: MemberId,
    /// The role in their certificate.
    pub role: Role,
    /// The name in their certificate.
    pub name: String,
    /// The address of the node, and the certificate. Empty on a node, which makes the connection itself.
    pub context: Context,
    /// Where the commands remember the lists that they have verified. `None` on a node.
    pub state_folder: Option<PathBuf>,
}

/// One connection for each person, made at the first use.
#[derive(Default)]
pub(crate) struct Connections(Mutex<HashMap<String, Arc<Node>>>);

impl Connections {
    pub(crate) async fn of(&self, person: &Person) -> Result<Arc<Node>, Problem> {
        if let Some(node) = self.0.lock().await.get(&person.id) {
            return Ok(Arc::clone(node));
        }
        let node = Box::pin(Node::connect(&person.context, CALLING, Freshness::default())).await?;
        let known = known_at_desk(person.state_folder.as_deref(), &person.context.genesis, node.genesis());
        let node = Arc::new(node.knowing(known));
        self.0.lock().await.insert(person.id.clone(), Arc::clone(&node));
        Ok(node)
    }

    /// Closes the connection. The next one reads the certificate again, which may have been renewed.
    pub(crate) async fn forget(&self, person: &Person) {
        self.0.lock().await.remove(&person.id);
    }
}
