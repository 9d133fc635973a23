//! Tests with generated archives, valid and damaged.

use super::pack::zip;
use super::*;
use crate::input::Input;

/// The first bytes of an entry in the table of contents.
const ENTRY: &[u8] = b"PK\x01\x02";

fn opened(bytes: &[u8]) -> Result<String, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, bytes).unwrap();
    let mut text = String::new();
    let input = Input::open(file.path(), None, &Progress::default()).map_err(|error| error.to_string())?;
    input.into_reader().read_to_string(&mut text).map_err(|error| error.to_string())?;
    Ok(text)
}

#[test]
fn the_one_file_of_an_archive_is_read() {
    for packed in [false, true] {
        let archive = zip(&[("lists/", b""), ("lists/LIST.XML", b"<list/>")], packed);
        assert_eq!(opened(&archive).as_deref(), Ok("<list/>"), "packed: {packed}");
    }
}

#[test]
fn an_archive_of_several_files_is_not_unpacked() {
    let archive = zip(&[("a", b"1"), ("b", b"2")], false);
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, &archive).unwrap();
    let mut input = Input::open(file.path(), None, &Progress::default()).unwrap();
    assert_eq!(input.peek().unwrap(), archive);
    let parts = Archive::open(file.path(), &Progress::default()).unwrap();
    assert_eq!(parts.part("b").unwrap().unwrap().fill_buf().unwrap(), b"2");
    assert!(parts.part("c").unwrap().is_none());
}

#[test]
fn damaged_archives_are_refused() {
    let archive = zip(&[("LIST.XML", b"<list>a text that is long enough to be packed, a text that is</list>")], true);
    for length in 4..archive.len() {
        let told = opened(&archive[..length]).unwrap_err();
        assert!(told.contains("download it again"), "cut after {length} bytes: {told}");
    }
    for at in 14..18 {
        let mut changed = archive.clone();
        let table = memchr::memmem::find(&archive, ENTRY).unwrap();
        changed[table + 2 + at] ^= 1;
        assert!(opened(&changed).unwrap_err().contains("download it again"), "checksum, byte {at}");
    }
}

#[test]
fn an_oversized_table_of_contents_is_refused() {
    let with_files = |count: usize| {
        let names: Vec<String> = (0..count).map(|number| format!("xl/worksheets/sheet{number}.xml")).collect();
        let files: Vec<(&str, &[u8])> = names.iter().map(|name| (name.as_str(), b"".as_slice())).collect();
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, zip(&files, false)).unwrap();
        Archive::open(file.path(), &Progress::default()).map(|archive| archive.parts().count())
    };
    assert_eq!(with_files(10_000).unwrap(), 10_000);
    assert!(with_files(20_000).unwrap_err().to_string().contains("more files than any list"));
}

#[test]
fn two_parts_of_one_name_are_refused() {
    let archive = zip(&[("LIST.XML", b"<list>one</list>"), ("LIST.XML", b"<list/>")], false);
    assert!(opened(&archive).unwrap_err().contains("two files of the same name"));
}

#[test]
fn an_archive_inside_one_that_is_cut_short_is_not_read_in_its_place() {
    let inner = zip(&[("OLD.XML", b"<list/>")], false);
    let outer = zip(&[("old.zip", &inner), ("NEW.XML", b"<list>new</list>")], false);
    let cut = memchr::memmem::find(&outer, b"NEW.XML").unwrap();
    assert!(opened(&outer[..cut]).unwrap_err().contains("download it again"));
}

#[test]
fn an_archive_in_the_format_for_large_files_is_read() {
    let mut writer = ::zip::ZipWriter::new(io::Cursor::new(Vec::new()));
    writer.start_file("LIST.XML", ::zip::write::SimpleFileOptions::default().large_file(true)).unwrap();
    io::Write::write_all(&mut writer, b"<list/>").unwrap();
    assert_eq!(opened(writer.finish().unwrap().get_ref()).as_deref(), Ok("<list/>"));
}

#[test]
fn parts_that_unpack_to_too_much_are_refused() {
    let with_size = |names: &[&str], bytes: u32| {
        let files: Vec<(&str, &[u8])> = names.iter().map(|name| (*name, b"<list/>".as_slice())).collect();
        let mut archive = zip(&files, true);
        for at in memchr::memmem::find_iter(&archive.clone(), ENTRY) {
            archive[at + 24..at + 28].copy_from_slice(&bytes.to_le_bytes());
        }
        archive
    };
    for archive in [with_size(&["a"], 3 << 30), with_size(&["a", "b", "c"], 30 << 20)] {
        assert!(opened(&archive).unwrap_err().contains("unpacks to more than"));
    }
    assert!(opened(&with_size(&["a"], 6)).unwrap_err().contains("damaged"), "a part is larger than it says");
}
