package io.quorate.coordinator.pki;

import io.quorate.common.pki.SecretFiles;
import io.quorate.coordinator.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the certificate authorities in a directory that only the coordinator can read. */
public record KeyDirectory(Path directory) implements KeyFiles {

  @Override
  public Optional<String> read(String name) throws IOException {
    return SecretFiles.read(directory.resolve(name));
  }

  @Override
  public void write(String name, String text) throws IOException {
    Path file = directory;
    for (Path part : Path.of(name)) {
      PrivateFiles.ensureDirectory(file);
      file = file.resolve(part);
    }
    SecretFiles.write(file, text);
  }

  @Override
  public void delete(String name) throws IOException {
    SecretFiles.delete(directory.resolve(name));
  }

  @Override
  public List<String> own() throws IOException {
    return names(directory, 1);
  }

  @Override
  public List<String> ofClusters() throws IOException {
    return names(directory.resolve(CLUSTERS), 2);
  }

  private List<String> names(Path below, int depth) throws IOException {
    if (Files.notExists(below)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(below, depth, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(file -> !Files.isDirectory(file))
          .map(file -> directory.relativize(file).toString())
          .filter(NAME.asMatchPredicate())
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void renameDirectory(String from, String to) throws IOException {
    PrivateFiles.publish(directory.resolve(from), directory.resolve(to));
  }

  @Override
  public String describe(String name) {
    return directory.resolve(name).toString();
  }
}
