package io.quorate.coordinator.pki;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.KeyAlgorithm;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Stores one authority in one file. The authority is created when it is first needed. Its file is
 * always either complete or missing, so a crash at any time does no harm.
 */
final class AuthorityFile {
  private static final Duration VALIDITY = Duration.ofDays(3650);

  private AuthorityFile() {}

  /** Returns empty if the file is missing. */
  static Optional<Authority> open(KeyFiles files, String file) {
    try {
      return files.read(file).map(Authority::fromPem);
    } catch (IOException | IllegalArgumentException e) {
      throw failed(files.describe(file), e);
    }
  }

  static Authority openOrCreate(KeyFiles files, String file, String name, Instant now) {
    Optional<Authority> stored = open(files, file);
    if (stored.isPresent()) {
      return stored.get();
    }
    try {
      Authority fresh = Authority.create(name, KeyAlgorithm.ECDSA_P256, VALIDITY, now);
      files.write(file, fresh.toPem());
      return fresh;
    } catch (IOException e) {
      throw failed(files.describe(file), e);
    }
  }

  /**
   * Returns the exception for a file that cannot be used. An unreadable authority is never
   * replaced, because all certificates that it has signed would become invalid.
   */
  static QuorateException failed(String file, Exception cause) {
    return new QuorateException(
        Problem.of(
                Code.Q1301, "%s cannot be read or written: %s".formatted(file, cause.getMessage()))
            .withRemedy("check that it belongs to the coordinator's user, mode 0600")
            .withRemedy("restore the pki directory from a backup if it is damaged"),
        cause);
  }
}
