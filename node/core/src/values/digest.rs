//! SHA-256. Programs that link aws-lc for TLS take it from there, because that is about twice as fast on processors
//! without SHA instructions. The checker's WebAssembly cannot link it.

/// SHA-256 of one byte string.
pub fn sha256(bytes: &[u8]) -> [u8; 32] {
    #[cfg(feature = "aws-lc")]
    return to_array(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, bytes));
    #[cfg(not(feature = "aws-lc"))]
    sha256_of([bytes])
}

/// SHA-256 of everything that is left in a reader.
///
/// # Errors
/// Those of the reader.
pub fn sha256_of_reader(mut reader: impl std::io::Read) -> std::io::Result<[u8; 32]> {
    use sha2::Digest as _;
    let mut hasher = digest_io::IoWrapper(sha2::Sha256::new());
    std::io::copy(&mut reader, &mut hasher)?;
    Ok(hasher.0.finalize().into())
}

/// SHA-256 of byte strings that follow each other. They are not copied together.
#[cfg(feature = "aws-lc")]
pub(crate) fn sha256_of<'a>(pieces: impl IntoIterator<Item = &'a [u8]>) -> [u8; 32] {
    let mut hash = aws_lc_rs::digest::Context::new(&aws_lc_rs::digest::SHA256);
    pieces.into_iter().for_each(|piece| hash.update(piece));
    to_array(hash.finish())
}

#[cfg(not(feature = "aws-lc"))]
pub(crate) fn sha256_of<'a>(pieces: impl IntoIterator<Item = &'a [u8]>) -> [u8; 32] {
    use sha2::Digest as _;
    pieces.into_iter().fold(sha2::Sha256::new(), sha2::Sha256::chain_update).finalize().into()
}

#[cfg(feature = "aws-lc")]
fn to_array(digest: aws_lc_rs::digest::Digest) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest.as_ref());
    bytes
}
