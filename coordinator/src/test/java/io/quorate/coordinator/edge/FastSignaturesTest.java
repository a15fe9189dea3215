package io.quorate.coordinator.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.SignatureException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library stays installed, as in a coordinator. */
class FastSignaturesTest {
  private static final String ALGORITHM = "SHA256withECDSA";
  private static final String FAST = "FastSignatures";
  private final KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);

  @BeforeAll
  static void install(@TempDir Path directory) {
    FastSignatures.install(directory);
  }

  @Test
  void theJdkAndTheLibraryAcceptEachOthersSignatures() throws GeneralSecurityException {
    assertEquals(FAST, Signature.getInstance(ALGORITHM).getProvider().getName());
    assertTrue(accepts(FAST, sign("SunEC")));
    assertTrue(accepts("SunEC", sign(FAST)));
  }

  @Test
  void forgedSignaturesAreRefused() throws GeneralSecurityException {
    assertFalse(accepts(FAST, HexFormat.of().parseHex("3006020100020100")), "r = s = 0");
    byte[] genuine = sign(FAST);
    for (int i = 0; i < genuine.length; i++) {
      byte[] changed = genuine.clone();
      changed[i] ^= 1;
      assertFalse(accepts(FAST, changed));
      assertFalse(accepts(FAST, Arrays.copyOf(genuine, i)));
    }
  }

  private byte[] sign(String provider) throws GeneralSecurityException {
    Signature signer = Signature.getInstance(ALGORITHM, provider);
    signer.initSign(keys.getPrivate());
    signer.update((byte) 1);
    return signer.sign();
  }

  private boolean accepts(String provider, byte[] signature) throws GeneralSecurityException {
    Signature checker = Signature.getInstance(ALGORITHM, provider);
    checker.initVerify(keys.getPublic());
    checker.update((byte) 1);
    try {
      return checker.verify(signature);
    } catch (SignatureException malformed) {
      return false;
    }
  }
}
