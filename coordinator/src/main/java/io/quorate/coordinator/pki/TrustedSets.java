package io.quorate.coordinator.pki;

import io.quorate.common.pki.Certificates;
import java.math.BigInteger;
import java.security.cert.X509Certificate;

/**
 * Says which {@link AuthoritySet sets of authorities} the coordinator trusts, by their numbers.
 * Usually there is one set. There are two while the authorities are replaced.
 *
 * <p>Both numbers are also a part of the serial number of each certificate for an agent or an
 * operator. The client receives its certificate together with the authorities that it must trust.
 * So the recorded serial numbers tell what each client uses, also if it is not connected.
 *
 * @param signer the set that signs new certificates for agents and operators
 * @param other the set that the replacement removes at its end; the same as {@code signer} without
 *     a replacement
 */
public record TrustedSets(int signer, int other) {
  /** The last bits of a serial number tell certificates apart. */
  private static final int UNIQUE_BITS = 128;

  /** A serial number may have 159 bits. */
  private static final int NUMBER_BITS = 15;

  /**
   * Returns the sets that were trusted when a certificate with this hexadecimal serial number was
   * signed.
   */
  public static TrustedSets inSerial(String serial) {
    int both = new BigInteger(serial, 16).shiftRight(UNIQUE_BITS).intValue();
    return new TrustedSets((both >> NUMBER_BITS) + 1, (both & ((1 << NUMBER_BITS) - 1)) + 1);
  }

  public static TrustedSets in(X509Certificate certificate) {
    return inSerial(Certificates.serial(certificate));
  }

  BigInteger serial(BigInteger unique) {
    int both = ((signer - 1) << NUMBER_BITS) | (other - 1);
    return BigInteger.valueOf(both).shiftLeft(UNIQUE_BITS).or(unique);
  }

  public boolean isReplacing() {
    return signer != other;
  }

  /** True if the replacement returns to the older set. */
  public boolean isReverting() {
    return signer < other;
  }

  public boolean contains(int number) {
    return number == signer || number == other;
  }
}
