//! Agave's transaction client (solana-tpu-client-next) as a sender to one fixed TPU address.
use {
    agave_peers::{Args, bind, epoch_ns, line, seeded_keypair},
    async_trait::async_trait,
    solana_tpu_client_next::{
        ClientBuilder, ConnectionWorkersSchedulerError, WireTransaction,
        connection_workers_scheduler::WorkersBroadcaster, leader_updater::LeaderUpdater, workers_cache::WorkersCache,
    },
    std::{net::SocketAddr, thread::sleep, time::Duration},
};

const HELP: &str = "\
tpu-client: sends transactions of mainnet's sizes as fast as possible, on one thread, until it is killed

  --target IP:PORT   TPU address on loopback, default 127.0.0.1:9009
  --count N          send N transactions from a second thread, print their submission times, and exit
  --gap-us N         with --count: pause before each transaction, default 0
";

/// As in TransactionMix.java.
const SIZES: [usize; 4] = [360, 680, 1_040, 1_232];
const SETTLE: Duration = Duration::from_secs(2);

struct OneLeader(SocketAddr);

impl LeaderUpdater for OneLeader {
    fn next_leaders(&mut self, _lookahead_leaders: usize, leaders: &mut Vec<SocketAddr>) {
        leaders.push(self.0);
    }
}

/// Applies backpressure when the worker's queue is full. The default broadcaster drops the transaction.
struct Waiting;

#[async_trait]
impl WorkersBroadcaster for Waiting {
    async fn send_to_workers(
        &self,
        workers: &mut WorkersCache,
        leaders: &[SocketAddr],
        transaction: WireTransaction,
    ) -> Result<(), ConnectionWorkersSchedulerError> {
        for leader in leaders {
            workers.send_transaction_to_address(leader, transaction.clone()).await?;
        }
        Ok(())
    }
}

fn transactions(count: usize) -> Vec<WireTransaction> {
    (0..count).map(|i| vec![1; SIZES[i % SIZES.len()]].into()).collect()
}

async fn run(target: SocketAddr, count: usize, gap: Duration) {
    let (sender, _client) = ClientBuilder::new(Box::new(OneLeader(target)))
        .bind_socket(bind(0))
        .leader_send_fanout(1)
        .identity(&seeded_keypair("tpu-client"))
        .broadcaster(Waiting)
        .build()
        .expect("start the client");
    if count > 0 {
        let runtime = tokio::runtime::Handle::current();
        let submit = move || {
            let send = |transaction| runtime.block_on(sender.send_transaction(transaction)).expect("send");
            let transactions = transactions(count);
            // The client connects when it gets its first transaction.
            send(vec![1; SIZES[0]].into());
            sleep(SETTLE);
            let mut submitted = Vec::with_capacity(count);
            for transaction in transactions {
                sleep(gap);
                submitted.push(epoch_ns());
                send(transaction);
            }
            sleep(SETTLE);
            line!("submitted_ns": submitted);
        };
        return tokio::task::spawn_blocking(submit).await.expect("submitting thread");
    }
    for transaction in transactions(SIZES.len()).iter().cycle() {
        sender.send_transaction(transaction.clone()).await.expect("send");
    }
}

fn main() {
    let args = Args::parse(HELP);
    let target = args.get("target", SocketAddr::from(([127, 0, 0, 1], 9009)));
    let client = run(target, args.get("count", 0), Duration::from_micros(args.get("gap-us", 0)));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("tokio runtime");
    runtime.block_on(runtime.spawn(client)).expect("client task");
}
