//! The download and datagram jobs of bench/quic on quinn: both endpoints in one process, one thread each.
use {
    agave_peers::{Args, bind, line, seeded_keypair},
    bytes::Bytes,
    quinn::{
        ClientConfig, Connection, Endpoint, ServerConfig, TransportConfig, VarInt,
        crypto::rustls::{QuicClientConfig, QuicServerConfig},
    },
    solana_tls_utils::{new_dummy_x509_certificate, tls_client_config_builder, tls_server_config_builder},
    std::{
        error::Error,
        net::{SocketAddr, UdpSocket},
        process::exit,
        sync::{
            Arc,
            atomic::{AtomicU64, Ordering::Relaxed},
        },
        thread,
        time::{Duration, Instant},
    },
};

const HELP: &str = "\
quinn-rates: QUIC throughput on loopback; prints one JSON line

  --job NAME    download or datagrams, default download
  --seconds N   duration of the measurement, after 1 s of warm-up, default 3
";
const DATAGRAM_BYTES: usize = 1_200;
static PAYLOAD: [u8; 65_536] = [0; 65_536];
/// Stream bytes or datagrams.
static RECEIVED: AtomicU64 = AtomicU64::new(0);

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

/// The packet size, windows and queues of QuicRates.java.
fn transport() -> Arc<TransportConfig> {
    let mut config = TransportConfig::default();
    config
        .initial_mtu(1_452)
        .min_mtu(1_452)
        .mtu_discovery_config(None)
        .receive_window(VarInt::from_u32(8 << 20))
        .stream_receive_window(VarInt::from_u32(4 << 20))
        .datagram_send_buffer_size(1_024 * DATAGRAM_BYTES)
        .datagram_receive_buffer_size(Some(1_024 * DATAGRAM_BYTES));
    Arc::new(config)
}

async fn accept(socket: UdpSocket) -> Outcome<Connection> {
    let (certificate, key) = new_dummy_x509_certificate(&seeded_keypair("server"));
    let tls = tls_server_config_builder().with_single_cert(vec![certificate], key)?;
    let mut config = ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls)?));
    config.transport_config(transport());
    let endpoint = Endpoint::new(Default::default(), Some(config), socket, Arc::new(quinn::TokioRuntime))?;
    Ok(endpoint.accept().await.ok_or("endpoint closed")?.await?)
}

async fn connect(server: SocketAddr) -> Outcome<Connection> {
    let (certificate, key) = new_dummy_x509_certificate(&seeded_keypair("client"));
    let tls = tls_client_config_builder().with_client_auth_cert(vec![certificate], key)?;
    let mut config = ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls)?));
    config.transport_config(transport());
    let endpoint = Endpoint::new(Default::default(), None, bind(0), Arc::new(quinn::TokioRuntime))?;
    Ok(endpoint.connect_with(config, server, "localhost")?.await?)
}

/// Copies each payload into the connection, as Vexor does.
async fn send(server: SocketAddr, datagrams: bool) -> Outcome {
    let connection = connect(server).await?;
    if datagrams {
        loop {
            connection.send_datagram_wait(Bytes::copy_from_slice(&PAYLOAD[..DATAGRAM_BYTES])).await?;
        }
    }
    let mut stream = connection.open_uni().await?;
    loop {
        stream.write_all(&PAYLOAD).await?;
    }
}

async fn receive(socket: UdpSocket, datagrams: bool) -> Outcome {
    let connection = accept(socket).await?;
    if datagrams {
        loop {
            connection.read_datagram().await?;
            RECEIVED.fetch_add(1, Relaxed);
        }
    }
    let mut stream = connection.accept_uni().await?;
    while let Some(chunk) = stream.read_chunk(usize::MAX, true).await? {
        RECEIVED.fetch_add(chunk.bytes.len() as u64, Relaxed);
    }
    Ok(())
}

/// Runs one endpoint on the current thread. It is a task, so that it is scheduled like quinn's own drivers.
fn run(endpoint: impl Future<Output = Outcome> + Send + 'static) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("tokio runtime");
    let task = runtime.spawn(async { endpoint.await.map_err(|error| error.to_string()) });
    eprintln!("quinn-rates: an endpoint stopped: {:?}", runtime.block_on(task));
    exit(1);
}

fn cpu_ns() -> f64 {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the pointer refers to a live timespec.
    unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &mut time) };
    time.tv_sec as f64 * 1e9 + time.tv_nsec as f64
}

fn main() -> Outcome {
    let args = Args::parse(HELP);
    let datagrams = match args.get("job", String::from("download")).as_str() {
        "download" => false,
        "datagrams" => true,
        other => return Err(format!("--job {other}: expected download or datagrams").into()),
    };
    let socket = bind(0);
    let server = socket.local_addr()?;
    thread::spawn(move || run(receive(socket, datagrams)));
    thread::spawn(move || run(send(server, datagrams)));

    thread::sleep(Duration::from_secs(1));
    let (start, cpu, before) = (Instant::now(), cpu_ns(), RECEIVED.load(Relaxed));
    thread::sleep(Duration::from_secs(args.get("seconds", 3)));
    let amount = (RECEIVED.load(Relaxed) - before) as f64;
    line!("per_second": amount / start.elapsed().as_secs_f64(), "cpu_ns_per_unit": (cpu_ns() - cpu) / amount);
    Ok(())
}
