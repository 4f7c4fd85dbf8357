//! Receives the whole output of a command in a pod.
//!
//! Kubernetes can drop the output that is on its way when a command exits, and still report success (its issue 124571). So the
//! command prints an end marker, and exits only after a line on its input has acknowledged that.

use std::io;
use std::path::Path;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, duplex};

use super::watchdog::DISMISSAL;
use super::{Api, exec};
use crate::error::{Error, Result};

const END_MARKER: &str = "rqchart-end-of-output";
const BUFFER: usize = 1 << 20;

impl Api {
    /// Runs a script without input for as long as data flows. Fails unless it exits with 0, and all of its output has arrived.
    pub(crate) async fn receive(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        output: &mut (dyn AsyncWrite + Unpin + Send),
    ) -> Result<()> {
        let socket = self.start(at, script, arguments, END_MARKER).await?;
        let ((acknowledgement, input), (sink, source)) = (duplex(DISMISSAL.len()), duplex(BUFFER));
        let copy = async {
            let copied = copy_without_marker(source, output, acknowledgement).await;
            copied.map_err(|error| Error::cannot(&format!("pass on the data of {}", at.0), error))
        };
        let exchange = Box::pin(socket.exchange(input, sink, self.connection.timeout));
        let (is_whole, ending) = tokio::try_join!(copy, exchange)?;
        exec::check(at.0, &ending)?;
        let cut = || Error::failed(format!("the connection to {} lost the end of a download", at.0));
        if is_whole { Ok(()) } else { Err(cut().into_transport_error()) }
    }

    /// Writes the output of a script into a file that only its owner may read.
    pub(crate) async fn download(&self, at: (&str, &str), script: &str, arguments: &[&str], path: &Path) -> Result<()> {
        let mut options = tokio::fs::File::options();
        #[cfg(unix)]
        options.mode(0o600);
        let file = options.write(true).create(true).truncate(true).open(path).await;
        self.receive(at, script, arguments, &mut file.map_err(|error| Error::file("write", path, error))?).await
    }
}

/// Returns whether the source has ended with the marker.
async fn copy_without_marker(
    mut source: impl AsyncRead + Unpin,
    mut output: impl AsyncWrite + Unpin,
    acknowledgement: impl AsyncWrite + Unpin,
) -> io::Result<bool> {
    let (mut pending, mut acknowledgement) = (Vec::with_capacity(BUFFER), Some(acknowledgement));
    while source.read_buf(&mut pending).await? > 0 {
        let count = pending.len().saturating_sub(END_MARKER.len());
        output.write_all(&pending[..count]).await?;
        pending.drain(..count);
        if let Some(mut input) = acknowledgement.take_if(|_| pending == END_MARKER.as_bytes()) {
            _ = input.write_all(DISMISSAL).await; // the exchange reports a broken connection
        }
    }
    output.flush().await?;
    Ok(pending == END_MARKER.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn output_is_whole_only_with_its_marker_wherever_it_is_split() {
        let data = format!("a row with {END_MARKER} in it");
        let sent = format!("{data}{END_MARKER}");
        for (first, rest) in (0..sent.len()).map(|at| sent.as_bytes().split_at(at)) {
            let (mut output, mut input) = (Vec::new(), Vec::new());
            assert!(copy_without_marker(first.chain(rest), &mut output, &mut input).await.unwrap());
            assert_eq!((&output[..], &input[..]), (data.as_bytes(), DISMISSAL));
        }
        for length in [0, 5, data.len(), sent.len() - 1] {
            let mut input = Vec::new();
            assert!(!copy_without_marker(&sent.as_bytes()[..length], Vec::new(), &mut input).await.unwrap());
            assert_eq!(input.len(), 0);
        }
    }
}
