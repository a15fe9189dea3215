package io.quorate.coordinator.pki;

import io.quorate.common.pki.Authority;
import io.quorate.common.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * The three certificate authorities of the coordinator. They are separate, so that none of them can
 * issue certificates for the purpose of another. They are always replaced together.
 *
 * @param number 1 for the first set. No number is used twice
 */
record AuthoritySet(int number, Authority coordinator, Authority agents, Authority operators) {
  /**
   * Creates the authorities that are missing. The coordinator's file comes last: it says that the
   * set exists.
   */
  static AuthoritySet open(Path directory, int number, Instant now) {
    Authority agents = open(directory, "agents", number, now);
    Authority operators = open(directory, "operators", number, now);
    return new AuthoritySet(number, open(directory, "coordinator", number, now), agents, operators);
  }

  private static Authority open(Path directory, String purpose, int number, Instant now) {
    String name = "Quorate %s authority%s".formatted(purpose, number == 1 ? "" : " " + number);
    return AuthorityFile.openOrCreate(file(directory, purpose, number), name, now);
  }

  static void delete(Path directory, int number) throws IOException {
    for (String purpose : List.of("agents", "operators", "coordinator")) {
      SecretFiles.delete(file(directory, purpose, number));
    }
  }

  private static Path file(Path directory, String purpose, int number) {
    return directory.resolve(purpose + (number == 1 ? "-ca" : "-ca." + number) + ".pem");
  }
}
