//! The kinds of note, and what erases each.

/// Defines [`NoteKind`] with the list of all its variants, so that none can be missing from that.
macro_rules! note_kinds {
    ($($(#[$comment:meta])* $variant:ident = $stored:literal,)*) => {
        /// What a note is about.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum NoteKind {
            $($(#[$comment])* $variant,)*
        }

        impl NoteKind {
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// The text in the column `kind`. It never changes.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $stored,)*
                }
            }
        }
    };
}

note_kinds! {
    /// The conditions that the provider of evidence has set.
    Conditions = "conditions",
    /// Who wrote a request for delisting.
    Petitioner = "delisting_wrote",
    /// Two people have decided to erase a record.
    DueErasure = "due_erasure",
    /// The links that edits have removed from a record.
    DroppedLinks = "dropped_links",
    /// The links from own evidence to numbers that no entry had yet.
    EarlyLinks = "early_links",
    /// The text of an entry from which an amendment was drafted.
    AmendmentBase = "amendment_base",
    /// An approver has excluded a draft from a batch.
    Struck = "struck",
    /// A filter has left a draft out because of its marking.
    LeftOut = "left_out",
    /// The official records of a draft that a person has joined by name alone.
    JoinedByName = "joined_by_name",
    /// A proposal was drafted for a gap. The document has the proposal's id.
    GapDraft = "draft",
    /// The reasons of a review.
    ReviewReasons = "review_reasons",
    /// A person has dismissed or reopened a gap. The document is a `GapNote`.
    Gap = "gap",
    /// The entry that a draft is meant to amend.
    Amends = "amends",
    /// A gap is dismissed because its draft was erased. The document is the draft's marking, and was empty up to
    /// 0.8.0.
    ErasedDraft = "erased_draft",
    /// The ids of the drafts on one page of an export.
    Exported = "exported",
    /// Two official records are about the same subject, or are not.
    Match = "match",
    /// Which official programmes concern the Partnership.
    Scope = "scope",
    /// The approval of an entry's review that has reasons.
    ReviewOfEntry = "review_of_entry",
    /// A person has typed the first day of a measure.
    TypedDate = "typed_date",
    /// An attempt to correct a measure.
    Replacement = "replacement",
    /// Digests of the passages in which other entries name an annulled subject.
    StillNamed = "still_named",
    /// The other entries of a delisted subject.
    SameSubjectEntries = "same_subject_entries",
    /// Keyed digests of an annulled subject.
    AnnulledSubject = "annulled_subject",
    /// Keyed digests of what amendments have removed from an entry.
    RemovedDetails = "removed_details",
    /// A dossier was written.
    DossierWritten = "dossier_written",
    /// The links from a partner's evidence to numbers that this node did not know yet.
    EarlyLinksOfCopy = "early_links_of_copy",
}

/// What deletes the notes of one kind, including the superseded ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErasedBy {
    /// The erasure of the own record whose id is the note's matter.
    RecordErasure,
    /// The erasure of the proposal whose id is in the note's document.
    ProposalErasure,
    /// The erasure of the reasons of the review whose approval is the note's matter.
    ReviewErasure,
    /// The annulment of the entry whose number is in the note's document.
    Annulment,
    Nothing,
}

impl NoteKind {
    /// INVARIANT: this has no default arm, so that nobody can add a kind without deciding how long it is kept.
    pub const fn erased_by(self) -> ErasedBy {
        match self {
            Self::Conditions
            | Self::Petitioner
            | Self::DueErasure
            | Self::DroppedLinks
            | Self::EarlyLinks
            | Self::AmendmentBase
            | Self::Struck
            | Self::LeftOut
            | Self::JoinedByName => ErasedBy::RecordErasure,
            Self::GapDraft => ErasedBy::ProposalErasure,
            Self::ReviewReasons => ErasedBy::ReviewErasure,
            Self::Gap => ErasedBy::Annulment,
            // An erased draft stays in its entry's case, as a tabled proposal does. Otherwise an annulment would no
            // longer pause the evidence that links to it.
            Self::Amends
            // These hold a standing decision on the official lists, or only ids, times, markings and digests.
            | Self::ErasedDraft
            | Self::Exported
            | Self::Match
            | Self::Scope
            | Self::ReviewOfEntry
            | Self::TypedDate
            | Self::Replacement
            | Self::StillNamed
            | Self::SameSubjectEntries
            | Self::AnnulledSubject
            | Self::RemovedDetails
            | Self::DossierWritten
            | Self::EarlyLinksOfCopy => ErasedBy::Nothing,
        }
    }

    /// The kinds that this deletes.
    pub(crate) fn all_erased_by(cause: ErasedBy) -> impl Iterator<Item = Self> {
        Self::ALL.iter().copied().filter(move |kind| kind.erased_by() == cause)
    }
}
