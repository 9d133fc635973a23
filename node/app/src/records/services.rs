//! Makes the services for records. Each may use only those before it.

use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::cursor::Tokens;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::cautions::{self, RecordCautions};
use crate::records::drafting::{self, RecordEditor};
use crate::records::notes::{self, RecordNotes};
use crate::records::reading::{self, RecordReader};
use crate::records::sharing::{self, RecordSharing};
use crate::records::visibility::{self, RecordVisibility};

/// The services for records. Another service keeps only those that it uses.
#[derive(Clone)]
pub struct RecordServices {
    pub visibility: RecordVisibility,
    pub notes: RecordNotes,
    pub reader: RecordReader,
    pub editor: RecordEditor,
    pub cautions: RecordCautions,
    pub sharing: RecordSharing,
}

impl RecordServices {
    pub(crate) fn new(members: &Members, store: &NationalStore, agreed_list: &AgreedList, policies: &Policies) -> Self {
        let visibility = RecordVisibility::from(visibility::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            policies: policies.clone(),
        });
        let notes = RecordNotes::from(notes::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            policies: policies.clone(),
            visibility: visibility.clone(),
        });
        let reader = RecordReader::from(reading::Fields {
            tokens: Tokens::new(members.keys().node.as_bytes()),
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            policies: policies.clone(),
            visibility: visibility.clone(),
            notes: notes.clone(),
            mentions: Default::default(),
        });
        let editor = RecordEditor::from(drafting::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            policies: policies.clone(),
            visibility: visibility.clone(),
            notes: notes.clone(),
            reader: reader.clone(),
        });
        let cautions = RecordCautions::from(cautions::Fields {
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            agreed_list: agreed_list.clone(),
            policies: policies.clone(),
            visibility: visibility.clone(),
            notes: notes.clone(),
            reader: reader.clone(),
            editor: editor.clone(),
        });
        let sharing = RecordSharing::from(sharing::Fields {
            members: members.clone(),
            store: store.clone(),
            consensus: agreed_list.consensus().clone(),
            policies: policies.clone(),
            visibility: visibility.clone(),
            notes: notes.clone(),
            reader: reader.clone(),
            editor: editor.clone(),
            cautions: cautions.clone(),
        });
        Self { visibility, notes, reader, editor, cautions, sharing }
    }
}
