package io.quorate.coordinator.cli.http;

import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.common.pki.SecretFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses in a context, and those that a coordinator has sent. The latter are kept in a cache
 * file, so that a context with one address still works when that machine is lost. A wrong address
 * does no harm, because TLS checks each server.
 */
public final class KnownCoordinators {
  private final List<Address> configured;
  private final Optional<Path> cache;
  private List<String> learned;

  /**
   * @param configured separated by commas
   */
  public KnownCoordinators(String configured, Optional<Path> cache) {
    this.configured =
        Stream.of(configured.split(",", -1)).map(it -> Address.parse(it.strip())).toList();
    this.cache = cache;
    this.learned = cache.map(KnownCoordinators::read).orElse(List.of());
  }

  private static List<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return CoordinatorAddresses.parse(new String(in.readNBytes(4096), StandardCharsets.US_ASCII));
    } catch (IOException e) {
      return List.of();
    }
  }

  /** The one that was active last comes first. */
  List<Address> all() {
    return Stream.concat(learned.stream().map(Address::parse), configured.stream())
        .distinct()
        .toList();
  }

  void learn(List<String> told) {
    if (told.equals(learned)) {
      return;
    }
    learned = told;
    try {
      if (cache.isPresent()) {
        Files.createDirectories(cache.get().resolveSibling("."));
        SecretFiles.write(cache.get(), String.join(",", told));
      }
    } catch (IOException e) {
      // The next command begins with the addresses in the context.
    }
  }
}
