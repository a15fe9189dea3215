package io.quorate.coordinator.pki;

import io.quorate.common.pki.Authority;
import java.io.IOException;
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
  static AuthoritySet open(KeyFiles files, int number, Instant now) {
    Authority agents = open(files, "agents", number, now);
    Authority operators = open(files, "operators", number, now);
    return new AuthoritySet(number, open(files, "coordinator", number, now), agents, operators);
  }

  private static Authority open(KeyFiles files, String purpose, int number, Instant now) {
    String name = "Quorate %s authority%s".formatted(purpose, number == 1 ? "" : " " + number);
    return AuthorityFile.openOrCreate(files, file(purpose, number), name, now);
  }

  static void delete(KeyFiles files, int number) throws IOException {
    for (String purpose : List.of("agents", "operators", "coordinator")) {
      files.delete(file(purpose, number));
    }
  }

  private static String file(String purpose, int number) {
    return purpose + (number == 1 ? "-ca" : "-ca." + number) + ".pem";
  }
}
