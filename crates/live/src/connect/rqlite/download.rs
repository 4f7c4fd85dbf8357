//! Downloads a backup, and decompresses it if necessary.

use std::collections::VecDeque;
use std::io::{self, Write as _};
use std::path::Path;

use flate2::write::MultiGzDecoder;
use http_body_util::BodyExt as _;
use hyper::Method;
use hyper::body::{Bytes, Incoming};
use tokio::io::AsyncWriteExt as _;
use tokio::time::{Instant, timeout, timeout_at};

use super::http::{Body, Connection};
use super::link::Encoding;
use crate::error::{Error, Result};

/// A SQLite file begins with another byte.
const GZIP_START: u8 = 0x1f;
/// How many bytes are decompressed at once. They can grow a thousandfold.
const SLICE: usize = 8 << 10;

/// A backup that a node has begun to send.
pub(crate) struct Download<'a> {
    connection: Connection<'a>,
    body: Incoming,
    encoding: Encoding,
    /// The parts that have arrived while the link was measured.
    sample: VecDeque<Bytes>,
}

impl<'a> Connection<'a> {
    /// Asks for the node's own database. With `must_lead`, it refuses unless it is the leader.
    pub(crate) async fn back_up(self, must_lead: bool, encoding: Encoding) -> Result<Download<'a>> {
        self.download(must_lead, "", encoding).await
    }

    /// The same without a snapshot, so that neither a read nor a write can prevent it. The node first writes a copy to its volume.
    pub(crate) async fn back_up_by_copy(self, must_lead: bool, encoding: Encoding) -> Result<Download<'a>> {
        self.download(must_lead, "fmt=delete&", encoding).await
    }

    async fn download(mut self, must_lead: bool, options: &str, encoding: Encoding) -> Result<Download<'a>> {
        let node = self.node;
        let compress = if encoding == Encoding::Gzip { "compress&" } else { "" };
        let path = format!("/db/backup?{options}{compress}{}", if must_lead { "redirect" } else { "noleader" });
        // The node first takes a snapshot, or makes its copy.
        let request = self.send(Method::GET, &path, "backup", Body::default());
        let body = timeout(node.api.connection.timeout, request).await.map_err(|_| node.silent())??;
        Ok(Download { connection: self, body, encoding, sample: VecDeque::new() })
    }
}

impl Download<'_> {
    /// Watches the start of a download of `total` bytes. Returns whether a new one with gzip would end sooner.
    pub(crate) async fn needs_gzip(&mut self, total: u64) -> Result<bool> {
        if self.encoding == Encoding::Gzip {
            return Ok(false);
        }
        let link = self.connection.node.link();
        let end = Instant::now() + link.sample_time();
        let mut received = 0;
        while link.gzip_helps(received, total) {
            let Ok(part) = timeout_at(end, self.receive()).await else { return Ok(true) };
            let Some(part) = part? else { break };
            received += part.len() as u64;
            self.sample.push_back(part);
        }
        Ok(false)
    }

    /// Writes the database into a file. `progress` gets its bytes so far.
    pub(crate) async fn save(mut self, path: &Path, progress: impl Fn(u64)) -> Result<()> {
        let pod = &self.connection.node.pod;
        let unwritable = |error| Error::file("write", path, error);
        let damaged = |error| Error::cannot(&format!("decompress the backup of {pod}"), error);
        let file = tokio::fs::File::create(path).await.map_err(unwritable)?;
        let mut file = tokio::io::BufWriter::with_capacity(1 << 20, file);
        let mut decoder = Decoder::Unknown;
        let mut bytes = 0;
        while let Some(mut part) = self.next_part().await? {
            while !part.is_empty() {
                let data = decoder.decode(&mut part).map_err(damaged)?;
                file.write_all(&data).await.map_err(unwritable)?;
                bytes += data.len() as u64;
            }
            progress(bytes);
        }
        let rest = decoder.finish().map_err(damaged)?;
        file.write_all(&rest).await.map_err(unwritable)?;
        progress(bytes + rest.len() as u64);
        file.flush().await.map_err(unwritable)
    }

    async fn next_part(&mut self) -> Result<Option<Bytes>> {
        match self.sample.pop_front() {
            Some(part) => Ok(Some(part)),
            None => self.receive().await,
        }
    }

    async fn receive(&mut self) -> Result<Option<Bytes>> {
        let node = self.connection.node;
        let frame = timeout(node.api.connection.timeout, self.body.frame()).await.map_err(|_| node.silent())?;
        let frame = frame.transpose().map_err(|error| self.connection.broken(error))?;
        Ok(frame.map(|frame| frame.into_data().unwrap_or_default()))
    }
}

/// Decompresses a download if it begins as gzip does.
enum Decoder {
    Unknown,
    Plain,
    Gzip(Box<MultiGzDecoder<Vec<u8>>>),
}

impl Decoder {
    /// Takes some bytes from the start of the input, which isn't empty.
    fn decode(&mut self, input: &mut Bytes) -> io::Result<Bytes> {
        if matches!(self, Self::Unknown) {
            *self =
                if input[0] == GZIP_START { Self::Gzip(MultiGzDecoder::new(Vec::new()).into()) } else { Self::Plain };
        }
        let Self::Gzip(decoder) = self else { return Ok(std::mem::take(input)) };
        decoder.write_all(&input.split_to(SLICE.min(input.len())))?;
        Ok(std::mem::take(decoder.get_mut()).into())
    }

    /// Returns the last bytes. Fails if gzip's checksum is missing or wrong.
    fn finish(self) -> io::Result<Vec<u8>> {
        if let Self::Gzip(decoder) = self { decoder.finish() } else { Ok(Vec::new()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(input: &[u8]) -> io::Result<Vec<u8>> {
        let mut decoder = Decoder::Unknown;
        let mut output = Vec::new();
        for part in input.chunks(7) {
            output.extend(decoder.decode(&mut Bytes::copy_from_slice(part))?);
        }
        Ok([output, decoder.finish()?].concat())
    }

    #[test]
    fn only_a_whole_download_is_decompressed() {
        let database = b"SQLite \x1f".repeat(5000);
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(&database).unwrap();
        let compressed = encoder.finish().unwrap();
        assert_eq!(decode(&compressed).unwrap(), database);
        assert_eq!(decode(&database).unwrap(), database);
        assert!((1..compressed.len()).all(|length| decode(&compressed[..length]).is_err()));
        assert!(decode(&[&compressed[..], b"input/output error"].concat()).is_err());
    }
}
