use std::collections::BTreeMap;
use std::io::{Cursor, Read as _, Write as _};

use proptest::prelude::*;
use proptest::sample::Index;
use zip::write::{FullFileOptions, SimpleFileOptions};
use zip::{CompressionMethod, ZipArchive, ZipWriter};

use super::*;

type Files = BTreeMap<String, Vec<u8>>;

fn files(index: &str) -> Files {
    [("bagit.txt", "BagIt"), ("data/empty", ""), ("data/index.html", index)]
        .map(|(name, text)| (name.to_owned(), text.repeat(5).into_bytes()))
        .into()
}

/// The same files, packed in each way that programs have: stored or deflated, with ZIP64, and with descriptors.
fn packed(files: &Files) -> Vec<Vec<u8>> {
    fn fill<W: std::io::Write + std::io::Seek>(
        mut writer: ZipWriter<W>,
        files: &Files,
        options: SimpleFileOptions,
    ) -> W {
        for (name, bytes) in files {
            writer.start_file(name, options).unwrap();
            writer.write_all(bytes).unwrap();
        }
        writer.finish().unwrap()
    }
    let mut all = Vec::new();
    for method in [CompressionMethod::Stored, CompressionMethod::Deflated] {
        let options = SimpleFileOptions::default().compression_method(method);
        all.push(fill(ZipWriter::new(Cursor::new(Vec::new())), files, options).into_inner());
        all.push(fill(ZipWriter::new(Cursor::new(Vec::new())), files, options.large_file(true)).into_inner());
        all.push(fill(ZipWriter::new_stream(Vec::new()), files, options).into_inner());
    }
    all
}

fn read(bytes: &[u8]) -> Result<Files, Ambiguity> {
    let unpack = |entry: Entry<'_>| {
        let mut contents = Vec::with_capacity(entry.size.min(10_000) as usize + 1);
        entry.unpack_into(&mut contents).map(|()| (entry.name, contents))
    };
    entries(bytes)?.into_iter().map(unpack).collect()
}

fn read_by_the_library(bytes: &[u8]) -> Files {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).unwrap();
    let unpack = |index| {
        let mut file = archive.by_index(index).unwrap();
        assert!(file.is_file(), "{}", file.name().unwrap());
        let mut contents = Vec::new();
        file.read_to_end(&mut contents).unwrap();
        (file.name().unwrap().into_owned(), contents)
    };
    (0..ZipArchive::new(Cursor::new(bytes)).unwrap().len()).map(unpack).collect()
}

fn places(bytes: &[u8], signature: &[u8]) -> Vec<usize> {
    (0..bytes.len()).filter(|at| bytes[*at..].starts_with(signature)).collect()
}

#[derive(Debug, Clone)]
enum Edit {
    Flip(Index, u8),
    Remove(Index, usize),
    /// Puts in a part of a forged file, or all of it.
    Insert(Index, Option<(Index, usize)>),
    /// Flips bits of one field in both headers of a file, so that they still agree.
    FlipTwice(Index, usize, u8),
    /// Flips bits in the fixed part of a header of the directory.
    FlipListed(Index, usize, u8),
}

fn edit() -> impl Strategy<Value = Edit> {
    let bits = || (0..8_u8).prop_map(|bit| 1_u8 << bit);
    prop_oneof![
        (any::<Index>(), bits()).prop_map(|(at, bits)| Edit::Flip(at, bits)),
        (any::<Index>(), 1..40_usize).prop_map(|(at, length)| Edit::Remove(at, length)),
        (any::<Index>(), prop::option::of((any::<Index>(), 1..200_usize)))
            .prop_map(|(at, part)| Edit::Insert(at, part)),
        (any::<Index>(), 4..30_usize, bits()).prop_map(|(file, at, bits)| Edit::FlipTwice(file, at, bits)),
        (any::<Index>(), 4..46_usize, bits()).prop_map(|(file, at, bits)| Edit::FlipListed(file, at, bits)),
    ]
}

fn apply(edit: &Edit, bytes: &mut Vec<u8>, forged: &[u8]) {
    let local = places(bytes, LOCAL_HEADER);
    let listed = places(bytes, DIRECTORY_HEADER);
    let length = bytes.len();
    let mut flip = |headers: &[usize], file: &Index, at: usize, bits: u8| {
        let header = headers.get(file.index(headers.len().max(1)));
        header.and_then(|header| bytes.get_mut(header + at)).into_iter().for_each(|byte| *byte ^= bits);
    };
    match edit {
        Edit::Flip(at, bits) => flip(&[0], at, at.index(length), *bits),
        Edit::FlipListed(file, at, bits) => flip(&listed, file, *at, *bits),
        Edit::FlipTwice(file, at, bits) => {
            flip(&local, file, *at, *bits);
            flip(&listed, file, at + 2, *bits);
        }
        Edit::Remove(at, count) => drop(bytes.drain(at.index(length)..length.min(at.index(length) + count))),
        Edit::Insert(at, part) => {
            let (from, count) = part.map_or((0, forged.len()), |(from, count)| (from.index(forged.len()), count));
            let at = at.index(length + 1);
            bytes.splice(at..at, forged.iter().skip(from).take(count).copied());
        }
    }
}

#[test]
fn whatever_is_read_as_the_genuine_files_gives_them_to_another_unpacker() {
    let genuine = files("He is named.");
    let all = packed(&genuine);
    let forged = packed(&files("He is clear."));
    let accepted = std::cell::Cell::new(0);
    let config = ProptestConfig::with_cases(comity_core::testing::tries(20_000));
    proptest!(config, |(way in 0..all.len(), edits in prop::collection::vec(edit(), 1..4))| {
        let mut bytes = all[way].clone();
        edits.iter().for_each(|edit| apply(edit, &mut bytes, &forged[way]));
        if read(&bytes).is_ok_and(|files| files == genuine) {
            accepted.set(accepted.get() + 1);
            prop_assert_eq!(&read_by_the_library(&bytes), &genuine);
            prop_assert_eq!(bytes.len(), all[way].len());
        }
    });
    assert!(accepted.get() > 20, "only {} were read", accepted.get());
}

#[test]
fn nothing_stands_before_or_after_it() {
    let genuine = files("He is named.");
    for (bytes, forged) in packed(&genuine).into_iter().zip(packed(&files("He is clear."))) {
        assert_eq!(read(&bytes), Ok(genuine.clone()));
        assert_eq!(read(&[bytes.clone(), forged.clone()].concat()), Err(Ambiguity::StrayBytes));
        assert_eq!(read(&[bytes.as_slice(), b"\n"].concat()), Err(Ambiguity::End));
        // The end of a forged file in the comment is the last that a program finds.
        let length = u16::try_from(forged.len()).unwrap().to_le_bytes();
        let with_comment = [&bytes[..bytes.len() - 2], &length, &forged].concat();
        assert_eq!(read(&with_comment), Err(Ambiguity::StrayBytes));
    }
}

#[test]
fn a_field_may_repeat_the_name_but_not_give_another() {
    let with_field = |id: u16, field: &[u8]| {
        // The library checks the fields that it knows, so the id is put in afterwards.
        let mut options = FullFileOptions::default();
        options.add_extra_field(0xbeef, field, false).unwrap();
        let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
        writer.start_file("data/a", options).unwrap();
        let mut bytes = writer.finish().unwrap().into_inner();
        for at in places(&bytes, &0xbeef_u16.to_le_bytes()) {
            bytes[at..at + 2].copy_from_slice(&id.to_le_bytes());
        }
        read(&bytes).map(|files| files.len())
    };
    assert_eq!(with_field(0x7075, b"\x01....data/a"), Ok(1));
    assert_eq!(with_field(0x7075, b"\x01....data/b"), Err(Ambiguity::Fields));
    assert_eq!(with_field(0x756e, b"a link"), Err(Ambiguity::Fields));
    assert_eq!(with_field(0x5455, &[0; 200]), Err(Ambiguity::Fields));
    assert_eq!(with_field(0x5455, &[1, 0, 0, 0, 0x6b]), Ok(1));
    assert_eq!(with_field(0x5455, &[1, 0, 0, 0, 0x80]), Err(Ambiguity::Fields));
    let on_windows = |time: u64| [0x0018_0001_0000_0000, time, 0, 0].map(u64::to_le_bytes).concat();
    assert_eq!(with_field(0x000a, &on_windows(134_400_000_000_000_000)), Ok(1));
    assert_eq!(with_field(0x000a, &on_windows(1)), Err(Ambiguity::Fields));
}

#[test]
fn a_stream_ends_exactly_with_its_data() {
    let bytes = &packed(&files("He is named."))[3];
    let entry = entries(bytes).unwrap().remove(0);
    let unpack = |data: &[u8]| Entry { data, name: String::new(), ..entry }.unpack_into(&mut Vec::with_capacity(100));
    assert_eq!(unpack(entry.data), Ok(()));
    assert_eq!(unpack(&[entry.data, LOCAL_HEADER].concat()), Err(Ambiguity::Contents));
    assert_eq!(unpack(&entry.data[..entry.data.len() - 1]), Err(Ambiguity::Contents));
}

#[test]
fn a_name_that_is_not_utf_8_is_read_as_windows_writes_it() {
    let mut bytes = packed(&files("")).remove(0);
    for at in places(&bytes, b"data/empty") {
        bytes[at + 5] = 0x82;
    }
    assert!(read(&bytes).unwrap().contains_key("data/émpty"));
    assert_eq!(CODE_PAGE_437.chars().count(), 128);
}
