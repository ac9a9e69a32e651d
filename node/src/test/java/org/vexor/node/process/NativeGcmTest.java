package org.vexor.node.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.Security;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class NativeGcmTest {
  @Test
  void isPreferredAndAgreesWithTheJdk() throws Exception {
    var key = new SecretKeySpec(new byte[32], "AES");
    var nonce = new GCMParameterSpec(128, new byte[12]);
    byte[] plaintext = {1, 2, 3};
    Cipher jdk = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
    jdk.init(Cipher.ENCRYPT_MODE, key, nonce);
    byte[] sealed = jdk.doFinal(plaintext);
    NativeGcm.install();
    try {
      Cipher preferred = Cipher.getInstance("AES/GCM/NoPadding");
      preferred.init(Cipher.DECRYPT_MODE, key, nonce);
      assertEquals(NativeGcm.class, preferred.getProvider().getClass());
      assertArrayEquals(plaintext, preferred.doFinal(sealed));
      sealed[0] ^= 1;
      preferred.init(Cipher.DECRYPT_MODE, key, nonce);
      assertThrows(AEADBadTagException.class, () -> preferred.doFinal(sealed));
    } finally {
      Security.removeProvider("VexorNativeGcm");
    }
  }
}
