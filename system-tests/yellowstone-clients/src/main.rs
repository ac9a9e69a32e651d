//! An application on yellowstone-grpc-client. The arguments and the output are described in
//! ClientApplications.java.

use futures::{future::join_all, SinkExt, StreamExt};
use std::{error::Error, time::Duration};
use yellowstone_grpc_client::{Backoff, GeyserGrpcClient, ReconnectConfig, ReconnectEvent};
use yellowstone_grpc_proto::prelude::{subscribe_update::UpdateOneof, *};

fn print_transaction(name: &str, slot: u64, transaction: &SubscribeUpdateTransactionInfo) {
    let signature: String = transaction.signature.iter().map(|b| format!("{b:02x}")).collect();
    println!("{name} transaction {slot} {signature}");
}

fn print_update(name: &str, update: SubscribeUpdate) {
    match update.update_oneof {
        Some(UpdateOneof::Transaction(update)) => {
            print_transaction(name, update.slot, &update.transaction.unwrap())
        }
        Some(UpdateOneof::Block(block)) => {
            block.transactions.iter().for_each(|each| print_transaction(name, block.slot, each))
        }
        Some(UpdateOneof::Slot(SubscribeUpdateSlot { slot, dead_error: Some(text), .. })) => {
            println!("{name} dead {slot} {text}")
        }
        _ => {}
    }
}

async fn subscribe(url: &str, from_slot: Option<u64>, name: &str) -> Result<(), Box<dyn Error>> {
    let has = |option| name.split(',').any(|each| each == option);
    let mut request = SubscribeRequest { from_slot, ..Default::default() };
    if has("finalized") {
        request.set_commitment(CommitmentLevel::Finalized);
    }
    if has("transactions") {
        request.transactions.insert("t".into(), Default::default());
    }
    if has("blocks") {
        request.blocks.insert("b".into(), Default::default());
    }
    if has("meta") {
        request.blocks_meta.insert("m".into(), Default::default());
    }
    if has("slots") {
        request.slots.insert("s".into(), Default::default());
    }
    let backoff = Backoff::new(Duration::from_millis(100), 1.0, 300);
    let mut client = GeyserGrpcClient::build_from_shared(url.to_owned())?
        .set_reconnect_config(ReconnectConfig::default().with_backoff(backoff))
        .connect()
        .await?;
    let needs_reply = |update: &SubscribeUpdate| {
        has("ping") && matches!(update.update_oneof, Some(UpdateOneof::Ping(_)))
    };
    let ping = SubscribeRequest { ping: Some(SubscribeRequestPing { id: 1 }), ..Default::default() };
    if has("reconnect") {
        let (mut sink, mut events) = client.subscribe_with_reconnect(Some(request)).await?;
        while let Some(event) = events.next().await {
            if let ReconnectEvent::Update(update) = event? {
                if needs_reply(&update) {
                    sink.send(ping.clone()).await?;
                }
                print_update(name, update);
            }
        }
    } else {
        let (mut sink, mut updates) = client.subscribe_with_request(Some(request)).await?;
        while let Some(update) = updates.next().await {
            let update = update?;
            if needs_reply(&update) {
                sink.send(ping.clone()).await?;
            }
            print_update(name, update);
        }
    }
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let args: Vec<String> = std::env::args().collect();
    let (url, from_slot) = (&args[1], args[2].parse().ok());
    join_all(args[3..].iter().map(|name| async move {
        if let Err(error) = subscribe(url, from_slot, name).await {
            println!("{name} error {error}");
        }
    }))
    .await;
}
