//! Connects the WebSocket of a command or a forwarded port to a [`MockCluster`].

use std::sync::Mutex;

use futures_util::{SinkExt as _, StreamExt as _};
use tokio::io::{
    AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader, DuplexStream,
};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::Role;
use tokio_tungstenite::tungstenite::{Message, handshake};

use super::mock::MockCluster;

/// Commands with a long output print this at their end.
const END_MARKER: &str = "rqchart-end-of-output";

/// Answers the request for a WebSocket. `head` has its first line and its headers.
pub async fn serve(
    head: &str,
    mut client: impl AsyncRead + AsyncWrite + Unpin,
    cluster: &Mutex<MockCluster>,
) -> Option<()> {
    let key = handshake::derive_accept_key(header(head, "sec-websocket-key")?.as_bytes());
    let headers = "upgrade: websocket\r\nconnection: upgrade\r\nsec-websocket-protocol: v4.channel.k8s.io";
    client
        .write_all(format!("HTTP/1.1 101 OK\r\n{headers}\r\nsec-websocket-accept: {key}\r\n\r\n").as_bytes())
        .await
        .ok()?;
    let (mut sink, mut stream) = WebSocketStream::from_raw_socket(client, Role::Server, None).await.split();
    let message = |channel: u8, bytes: &[u8]| Message::binary([&[channel], bytes].concat());
    let (pod, action) = head.split(' ').nth(1)?.split_once("/pods/")?.1.split_once('/')?;
    if let Some(argument) = action.rsplit('&').find_map(|field| field.strip_prefix("command=")) {
        let output = cluster.lock().unwrap().run(pod, argument);
        let status = if output.is_some() { "Success" } else { "Failure" };
        for part in output.unwrap_or_default().chunks(1 << 16) {
            sink.send(message(1, part)).await.ok()?;
        }
        if action.contains(END_MARKER) {
            sink.send(message(1, END_MARKER.as_bytes())).await.ok()?;
        }
        sink.send(message(3, format!(r#"{{"status":"{status}"}}"#).as_bytes())).await.ok()?;
        return stream.next().await.map(drop);
    }
    for channel in [0, 1] {
        sink.send(message(channel, &4001_u16.to_le_bytes())).await.ok()?;
    }
    let (mut writer, reader) = tokio::io::duplex(1 << 16);
    let receive = async {
        loop {
            writer.write_all(stream.next().await?.ok()?.into_data().get(1..).unwrap_or_default()).await.ok()?;
        }
    };
    let answer = async {
        let mut reader = BufReader::new(reader);
        loop {
            let (path, body) = read_request(&mut reader).await?;
            let answer = cluster.lock().unwrap().answer(pod, &path, &body);
            let (status, body) = answer.map_or((500, Vec::new()), |body| (200, body));
            let head = format!("HTTP/1.1 {status} OK\r\ncontent-length: {}\r\n\r\n", body.len());
            for part in [head.as_bytes()].into_iter().chain(body.chunks(1 << 16)) {
                sink.send(message(0, part)).await.ok()?;
            }
        }
    };
    tokio::select! { end = receive => end, end = answer => end }
}

/// Returns the path and the body.
async fn read_request(reader: &mut BufReader<DuplexStream>) -> Option<(String, Vec<u8>)> {
    let (mut head, mut body) = (String::new(), Vec::new());
    while reader.read_line(&mut head).await.ok()? > 2 {}
    reader.take(header(&head, "content-length").unwrap_or("0").parse().ok()?).read_to_end(&mut body).await.ok()?;
    let mut has_chunks = header(&head, "transfer-encoding").is_some();
    while has_chunks {
        let mut line = String::new();
        reader.read_line(&mut line).await.ok()?;
        has_chunks = reader.take(u64::from_str_radix(line.trim(), 16).ok()?).read_to_end(&mut body).await.ok()? > 0;
        reader.read_line(&mut line).await.ok()?;
    }
    Some((head.split([' ', '?']).nth(1)?.to_owned(), body))
}

fn header<'a>(head: &'a str, name: &str) -> Option<&'a str> {
    head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
}
