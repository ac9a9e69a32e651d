package org.vexor.quic.tls;

import static org.vexor.quic.tls.Der.text;
import static org.vexor.quic.tls.Der.value;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import javax.security.auth.x500.X500Principal;

/// Creates X.509 certificates (RFC 5280 §4.1) and signs them with a P-256 key.
///
/// @param issuer the name of the CA that owns `key`
record CertificateSigner(X500Principal issuer, PrivateKey key, SecureRandom random) {
  private static final byte[] ECDSA_WITH_SHA256 =
      value(Der.SEQUENCE, Der.oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02));
  private static final byte[] VERSION_3 = {Der.INTEGER, 1, 2};
  private static final int SERIAL_BITS = 63;

  /// How long before its creation a certificate becomes valid, to allow for clock skew.
  private static final Duration BACKDATED = Duration.ofHours(1);

  /// Dates from 2050 on are encoded as GeneralizedTime instead of UTCTime (RFC 5280 §4.1.2.5).
  private static final Instant GENERALIZED_TIME_FROM = Instant.parse("2050-01-01T00:00:00Z");

  /// Issues a certificate for `subjectKey` that expires at `now` plus `validity`.
  ///
  /// @param extensions the DER-encoded X.509 extensions
  X509Certificate sign(
      X500Principal subject,
      PublicKey subjectKey,
      Instant now,
      Duration validity,
      byte[]... extensions)
      throws GeneralSecurityException {
    byte[] toBeSigned =
        value(
            Der.SEQUENCE,
            value(Der.CONTEXT_0, VERSION_3),
            value(
                Der.INTEGER, new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE).toByteArray()),
            ECDSA_WITH_SHA256,
            issuer.getEncoded(),
            value(Der.SEQUENCE, encodeTime(now.minus(BACKDATED)), encodeTime(now.plus(validity))),
            subject.getEncoded(),
            subjectKey.getEncoded(),
            value(Der.CONTEXT_3, value(Der.SEQUENCE, extensions)));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key, random);
    signature.update(toBeSigned);
    byte[] certificate =
        value(Der.SEQUENCE, toBeSigned, ECDSA_WITH_SHA256, Der.bits(signature.sign()));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(certificate));
  }

  private static byte[] encodeTime(Instant instant) {
    boolean generalized = !instant.isBefore(GENERALIZED_TIME_FROM);
    String pattern = generalized ? "yyyyMMddHHmmss'Z'" : "yyMMddHHmmss'Z'";
    String text = DateTimeFormatter.ofPattern(pattern).withZone(ZoneOffset.UTC).format(instant);
    return text(generalized ? Der.GENERALIZED_TIME : Der.UTC_TIME, text);
  }
}
