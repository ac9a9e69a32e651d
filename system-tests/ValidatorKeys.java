import java.nio.file.Path;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.crypto.KeypairFile;

/// Prints the compressed BLS public key that Agave derives from each given keypair file.
void main(String[] files) throws Exception {
  for (String file : files) {
    IO.println(BlsSecretKey.derive(KeypairFile.read(Path.of(file))).publicKey());
  }
}
