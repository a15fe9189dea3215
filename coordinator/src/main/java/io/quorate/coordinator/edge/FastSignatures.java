package io.quorate.coordinator.edge;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.io.Serial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets AWS-LC make and check the ECDSA signatures of this process. That saves processor time for
 * each new connection, which matters when thousands of agents connect at once. Keys, certificates
 * and TLS remain the JDK's.
 */
public final class FastSignatures extends Provider {
  @Serial private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(FastSignatures.class);
  private static final String TYPE = "Signature";
  private static final String ALGORITHM = "SHA256withECDSA";

  private FastSignatures(Service fast) {
    super("FastSignatures", "1", ALGORITHM + " by AWS-LC");
    putService(
        new Service(this, TYPE, ALGORITHM, fast.getClassName(), List.of(), Map.of()) {
          @Override
          public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
            return fast.newInstance(parameter);
          }
        });
  }

  /**
   * If the library does not run on this machine, the JDK does the work.
   *
   * @param directory where the library is unpacked for a moment, if this directory exists. Many
   *     machines do not run code from /tmp
   */
  public static void install(Path directory) {
    if (Files.isDirectory(directory) && Files.isWritable(directory)) {
      System.setProperty(
          "com.amazon.corretto.crypto.provider.tmpdir", directory.toAbsolutePath().toString());
    }

    try {
      AmazonCorrettoCryptoProvider library = AmazonCorrettoCryptoProvider.INSTANCE;
      library.assertHealthy();
      Security.insertProviderAt(new FastSignatures(library.getService(TYPE, ALGORITHM)), 1);
    } catch (RuntimeException | LinkageError e) {
      LOG.warn(
          "AWS-LC cannot be used, so thousands of agents connect more slowly: {}", e.toString());
    }
  }
}
