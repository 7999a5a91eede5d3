//! Watchers of Rust's etcd-client. test/interop/clients/access/watcher-program.ts has the protocol.

use etcd_client::{Client, ConnectOptions, Error, WatchResponse};
use tokio::io::{AsyncBufReadExt, BufReader, stdin};

#[tokio::main(flavor = "current_thread")]
async fn main() -> std::io::Result<()> {
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        tokio::spawn(serve(line));
    }
    Ok(())
}

async fn serve(line: String) {
    let words: Vec<&str> = line.split(' ').collect();
    let [id, url, user, password, ref keys @ ..] = words[..] else {
        panic!("invalid command: {line}");
    };
    let mut options = ConnectOptions::new();
    if !user.is_empty() {
        options = options.with_user(user, password);
    }
    if let Err(error) = watch(id, url, options, keys).await {
        for key in keys {
            println!("{id} {key} error {error}");
        }
    }
}

/// The server numbers the watchers of a stream from 0, and rejects one with the ID -1.
async fn watch(id: &str, url: &str, options: ConnectOptions, keys: &[&str]) -> Result<(), Error> {
    let mut client = Client::connect([url], Some(options)).await?;
    let mut stream = client.watch(keys[0], None).await?;
    for key in &keys[1..] {
        stream.watch(*key, None).await?;
    }
    while let Some(response) = stream.message().await? {
        match usize::try_from(response.watch_id()) {
            Ok(index) => report(id, keys[index], &response)?,
            Err(_) => return Err(Error::WatchError(response.cancel_reason().into())),
        }
    }
    Ok(())
}

/// The crate leaves `canceled` to the application, and its example checks that field.
fn report(id: &str, key: &str, response: &WatchResponse) -> Result<(), Error> {
    if response.canceled() {
        println!("{id} {key} error {}", response.cancel_reason());
    } else if response.created() {
        println!("{id} {key} created");
    }
    for pair in response.events().iter().filter_map(|event| event.kv()) {
        println!("{id} {key} value {}", pair.value_str()?);
    }
    Ok(())
}
