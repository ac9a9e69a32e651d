package org.vexor.node.process;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import org.jspecify.annotations.Nullable;

/// A security provider that gives TLS over TCP the AES-GCM of Corretto's native library. The JDK's
/// own uses the CPU's instructions only once it is compiled, which takes hundreds of megabytes of
/// traffic. Without the library, the JDK selects its own.
public final class NativeGcm extends Provider {
  private static final long serialVersionUID = 1L;
  private static final String TRANSFORMATION = "AES/GCM/NoPadding";

  private NativeGcm() {
    super("VexorNativeGcm", "1", "AES-GCM of the Amazon Corretto Crypto Provider");
    putService(
        new Service(this, "Cipher", TRANSFORMATION, NativeGcm.class.getName(), null, null) {
          @Override
          public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
            AmazonCorrettoCryptoProvider corretto = AmazonCorrettoCryptoProvider.INSTANCE;
            if (corretto.getLoadingError() != null) {
              throw new NoSuchAlgorithmException(corretto.getLoadingError());
            }
            return corretto.getService("Cipher", TRANSFORMATION).newInstance(parameter);
          }
        });
  }

  /// Prefers this provider. The library is loaded when TLS is first used.
  public static void install() {
    int _ = Security.insertProviderAt(new NativeGcm(), 1);
  }
}
