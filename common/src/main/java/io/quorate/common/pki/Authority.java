package io.quorate.common.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority: a self-signed certificate and its private key. It signs certificates for
 * public keys. The content of a certificate comes from a {@link CertificateTemplate}, which the
 * caller fills from the coordinator's own records. Certificate requests have no influence on it.
 *
 * <p>A certificate is valid from a minute before it is signed, so that a host whose clock is a
 * little slow accepts it at once. It never ends later than the authority.
 */
public final class Authority {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The first byte of every certificate: the tag of an ASN.1 sequence. */
  private static final byte SEQUENCE = 0x30;

  private final X509Certificate certificate;
  private final PrivateKey key;

  private Authority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Creates an authority with this name. It cannot certify other authorities. */
  public static Authority create(
      String name, KeyAlgorithm algorithm, Duration validity, Instant now) {
    KeyPair keys = Keys.generate(algorithm);
    X500Name subject = subject(CertificateTemplate.of(name, validity).withOrganization("Quorate"));
    try {
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              subject,
              serial(),
              Date.from(now.minus(Duration.ofHours(1))),
              Date.from(now.plus(validity)),
              subject,
              keys.getPublic());
      JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          extensions.createSubjectKeyIdentifier(keys.getPublic()));
      return new Authority(sign(builder, keys.getPrivate()), keys.getPrivate());
    } catch (NoSuchAlgorithmException | CertIOException e) {
      throw new IllegalStateException("an authority of own making can be written", e);
    }
  }

  /** Reads what {@link #toPem()} wrote. */
  public static Authority fromPem(String text) {
    List<X509Certificate> certificates = Certificates.fromPem(text);
    if (certificates.size() != 1) {
      throw new IllegalArgumentException("not exactly one certificate");
    }
    return new Authority(certificates.get(0), Keys.privateFromPem(text));
  }

  /** Returns certificate and key in one text, so that one atomic write stores both. */
  public String toPem() {
    return Pem.encode(certificate) + Keys.toPem(key);
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public String keyPem() {
    return Keys.toPem(key);
  }

  /** True if this authority has signed the certificate. It may have expired. */
  public boolean signed(X509Certificate leaf) {
    try {
      leaf.verify(certificate.getPublicKey());
      return leaf.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Signs a message that is not a certificate. Every certificate begins with the tag of an ASN.1
   * sequence. This method refuses messages that begin with it, so nobody can use such a signature
   * for a certificate.
   */
  public byte[] sign(byte[] message) {
    requireNoCertificate(message);
    try {
      Signature signature = Signature.getInstance(Keys.signatureAlgorithm(key));
      signature.initSign(key);
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("an authority's key can sign", e);
    }
  }

  /** True if {@link #sign} of this authority made the signature for exactly this message. */
  public boolean signed(byte[] message, byte[] signature) {
    requireNoCertificate(message);
    try {
      Signature verifier = Signature.getInstance(Keys.signatureAlgorithm(key));
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(message);
      return verifier.verify(signature);
    } catch (SignatureException e) {
      return false; // it does not even have the form of a signature
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("an authority's key can verify", e);
    }
  }

  private static void requireNoCertificate(byte[] message) {
    if (message.length == 0 || message[0] == SEQUENCE) {
      throw new IllegalArgumentException("this message could be a certificate");
    }
  }

  public X509Certificate issue(CertificateTemplate leaf, PublicKey holder, Instant now) {
    Instant end = now.plus(leaf.validity());
    Instant last = certificate.getNotAfter().toInstant();
    try {
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              certificate,
              leaf.serial().orElseGet(Authority::serial),
              Date.from(now.minus(backdating(leaf))),
              Date.from(end.isBefore(last) ? end : last),
              subject(leaf),
              holder);
      extend(builder, leaf, holder);
      return sign(builder, key);
    } catch (NoSuchAlgorithmException | CertIOException e) {
      throw new IllegalStateException("a certificate of own making can be written", e);
    }
  }

  private void extend(X509v3CertificateBuilder builder, CertificateTemplate leaf, PublicKey holder)
      throws NoSuchAlgorithmException, CertIOException {
    JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    int usage = KeyUsage.digitalSignature;
    if (holder.getAlgorithm().equals("RSA")) {
      usage |= KeyUsage.keyEncipherment;
    }
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
    builder.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(
            leaf.usages().stream().sorted().map(Authority::purpose).toArray(KeyPurposeId[]::new)));
    List<GeneralName> names = new ArrayList<>();
    for (String name : leaf.names()) {
      int kind = IPAddress.isValid(name) ? GeneralName.iPAddress : GeneralName.dNSName;
      names.add(new GeneralName(kind, name));
    }
    leaf.uris()
        .forEach(uri -> names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
    if (!names.isEmpty()) {
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(names.toArray(GeneralName[]::new)));
    }
    builder.addExtension(
        Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(holder));
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        extensions.createAuthorityKeyIdentifier(certificate.getPublicKey()));
  }

  private static KeyPurposeId purpose(CertificateTemplate.Usage usage) {
    return switch (usage) {
      case SERVER -> KeyPurposeId.id_kp_serverAuth;
      case CLIENT -> KeyPurposeId.id_kp_clientAuth;
    };
  }

  private static X500Name subject(CertificateTemplate leaf) {
    X500NameBuilder name = new X500NameBuilder(BCStyle.INSTANCE);
    leaf.organization().ifPresent(organization -> name.addRDN(BCStyle.O, organization));
    return name.addRDN(BCStyle.CN, leaf.commonName()).build();
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) {
    try {
      return Certificates.fromDer(
          builder
              .build(new JcaContentSignerBuilder(Keys.signatureAlgorithm(key)).build(key))
              .getEncoded());
    } catch (OperatorCreationException | IOException e) {
      throw new IllegalStateException("an authority's key can sign", e);
    }
  }

  /** Returns a positive random number of 127 bits. */
  private static BigInteger serial() {
    return new BigInteger(127, RANDOM).setBit(126);
  }

  /**
   * A new certificate must work at once, also if the issuer's clock is ahead. But a short one would
   * be due for renewal from its start, and the begin of one with a URI tells when an agent or an
   * operator got it.
   */
  private static Duration backdating(CertificateTemplate leaf) {
    return leaf.validity().toDays() >= 7 && leaf.uris().isEmpty()
        ? Duration.ofHours(1)
        : Duration.ofMinutes(1);
  }
}
