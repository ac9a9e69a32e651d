//! Agave's TPU QUIC server (solana-streamer with SWQoS) on one worker thread, without rate limits.
use {
    agave_peers::{Args, bind, epoch_ns, line, seeded_keypair},
    crossbeam_channel::bounded,
    solana_signer::Signer,
    solana_streamer::{
        nonblocking::swqos::SwQosConfig,
        quic::{QuicStreamerConfig, spawn_stake_weighted_qos_server},
        streamer::StakedNodes,
    },
    std::{
        collections::HashMap,
        num::NonZeroUsize,
        sync::{
            Arc, RwLock,
            atomic::{AtomicU64, Ordering::Relaxed},
        },
        thread,
        time::Duration,
    },
    tokio_util::sync::CancellationToken,
};

const HELP: &str = "\
tpu-server: counts transactions until it is killed; prints one JSON line per second. tpu-client has all the stake.

  --port N    UDP port on 127.0.0.1, default 9009
  --until N   print the arrival time of the Nth transaction
";
static RECEIVED: AtomicU64 = AtomicU64::new(0);

fn main() {
    let args = Args::parse(HELP);
    let socket = bind(args.get("port", 9009));
    let until = args.get("until", u64::MAX);
    let stakes = HashMap::from([(seeded_keypair("tpu-client").pubkey(), 1_000_000_000)]);
    let (sender, receiver) = bounded(65_536);
    let server = spawn_stake_weighted_qos_server(
        "tpuServer",
        "tpu_server",
        [socket.into()],
        &seeded_keypair("tpu-server"),
        sender,
        Arc::new(RwLock::new(StakedNodes::new(Arc::new(stakes), HashMap::new()))),
        QuicStreamerConfig {
            max_connections_per_ipaddr_per_min: 10_000_000,
            num_threads: NonZeroUsize::MIN,
            ..Default::default()
        },
        SwQosConfig { max_connections_per_staked_peer: 100_000, max_streams_per_ms: 10_000, ..Default::default() },
        CancellationToken::new(),
    )
    .expect("start the server");
    thread::spawn(move || {
        for batch in receiver {
            let count = batch.iter().count() as u64;
            let before = RECEIVED.fetch_add(count, Relaxed);
            if before < until && before + count >= until {
                line!("arrived_ns": epoch_ns());
            }
        }
    });
    loop {
        line!("total_transactions": RECEIVED.load(Relaxed), "open_connections": server.endpoints[0].open_connections());
        thread::sleep(Duration::from_secs(1));
    }
}
