package io.quorate.coordinator.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.SecretFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts what leaves the coordinators' machines: all values in etcd, and backups. All
 * coordinators have the same key.
 *
 * <p>Each value has its own AES-GCM key, which is derived from this key, a random salt, and the
 * name under which the value is stored. So the number of values has no practical limit, and a value
 * cannot be moved to another name.
 */
public final class StoreKey {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int KEY_BYTES = 32;
  private static final int SALT_BYTES = 16;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final byte[] secret;

  private StoreKey(byte[] secret) {
    this.secret = secret;
  }

  public static StoreKey random() {
    return new StoreKey(randomBytes(KEY_BYTES));
  }

  public static StoreKey read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(4 * KEY_BYTES), UTF_8).strip();
      if (!text.matches("[0-9a-f]{64}")) {
        throw new IOException("it does not consist of 64 hexadecimal digits");
      }
      return new StoreKey(HexFormat.of().parseHex(text));
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1326, "the key %s cannot be read".formatted(file))
              .withCause(e.toString())
              .withState("nothing was changed")
              .withRemedy("copy store.key from another coordinator, or from where you keep it"),
          e);
    }
  }

  /** Returns true if the file was missing, and has a new key now. */
  public static boolean createIfMissing(Path file) throws IOException {
    boolean isMissing = Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    if (isMissing) {
      SecretFiles.write(file, HexFormat.of().formatHex(randomBytes(KEY_BYTES)) + "\n");
    }
    return isMissing;
  }

  /** Returns Base64. */
  public String encrypt(String name, String text) {
    byte[] salt = randomBytes(SALT_BYTES);
    try {
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, salt, name).doFinal(text.getBytes(UTF_8));
      return Base64.getEncoder()
          .encodeToString(
              ByteBuffer.allocate(SALT_BYTES + encrypted.length).put(salt).put(encrypted).array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  /**
   * Returns empty unless {@link #encrypt} has made exactly this value, with this key and for this
   * name.
   */
  public Optional<String> decrypt(String name, String value) {
    try {
      byte[] bytes = Base64.getDecoder().decode(value);
      if (bytes.length < SALT_BYTES + TAG_BYTES) {
        return Optional.empty();
      }
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(bytes, SALT_BYTES), name);
      return Optional.of(
          new String(cipher.doFinal(bytes, SALT_BYTES, bytes.length - SALT_BYTES), UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, byte[] salt, String name) throws GeneralSecurityException {
    Mac derivation = Mac.getInstance("HmacSHA256");
    derivation.init(new SecretKeySpec(secret, "HmacSHA256"));
    derivation.update(salt);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    // The nonce can be constant, because each derived key encrypts only once.
    cipher.init(
        mode,
        new SecretKeySpec(derivation.doFinal(name.getBytes(UTF_8)), "AES"),
        new GCMParameterSpec(8 * TAG_BYTES, new byte[NONCE_BYTES]));
    return cipher;
  }

  private static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
