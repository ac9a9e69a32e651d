//! Shared by the peers: allocator, command line, keys, sockets and JSON output.
use {
    sha2::{Digest, Sha256},
    solana_keypair::Keypair,
    solana_net_utils::sockets::{SocketConfiguration, bind_to_with_config},
    std::{collections::HashMap, fmt::Display, net::UdpSocket, process::exit, str::FromStr, time::UNIX_EPOCH},
};

/// The allocator of agave-validator.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// A command line of `--name VALUE` pairs. The valid options are those in the help text.
pub struct Args(HashMap<String, String>);

impl Args {
    pub fn parse(help: &str) -> Self {
        let mut values = HashMap::new();
        let mut args = std::env::args().skip(1);
        while let Some(name) = args.next() {
            if name == "--help" || name == "-h" {
                print!("{help}");
                exit(0);
            }
            if !help.contains(&format!("\n  {name} ")) {
                usage(format!("unknown option {name}"));
            }
            let value = args.next().unwrap_or_else(|| usage(format!("{name} needs a value")));
            values.insert(name, value);
        }
        Self(values)
    }

    pub fn get<T: FromStr<Err: Display>>(&self, name: &str, default: T) -> T {
        match self.0.get(&format!("--{name}")) {
            Some(text) => text.parse().unwrap_or_else(|e| usage(format!("--{name} {text}: {e}"))),
            None => default,
        }
    }
}

fn usage(message: impl Display) -> ! {
    eprintln!("{message} (see --help)");
    exit(2)
}

/// Key whose 32-byte Ed25519 seed is sha256(text).
pub fn seeded_keypair(text: &str) -> Keypair {
    Keypair::new_from_array(Sha256::digest(text.as_bytes()).into())
}

/// A loopback socket with Vexor's default buffer sizes.
pub fn bind(port: u16) -> UdpSocket {
    let config = SocketConfiguration::default().recv_buffer_size(4 << 20).send_buffer_size(1 << 20);
    bind_to_with_config([127, 0, 0, 1].into(), port, config)
        .unwrap_or_else(|e| usage(format!("cannot bind UDP port {port}: {e}")))
}

/// The wall clock, which the kernel's packet timestamps use too.
pub fn epoch_ns() -> u64 {
    UNIX_EPOCH.elapsed().expect("the clock is after 1970").as_nanos() as u64
}

/// Prints one JSON object on a line.
#[macro_export]
macro_rules! line {
    ($($json:tt)+) => {{
        use std::io::Write;
        let mut out = std::io::stdout().lock();
        let _ = writeln!(out, "{}", serde_json::json!({$($json)+}));
        let _ = out.flush();
    }};
}
