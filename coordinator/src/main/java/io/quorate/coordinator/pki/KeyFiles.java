package io.quorate.coordinator.pki;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stores the files of the certificate authorities: in a directory, or encrypted in etcd. A name is
 * either simple, or like {@code clusters/prod/peer-ca.pem}. Each change is atomic and durable.
 */
public interface KeyFiles {
  String CLUSTERS = "clusters/";

  /** Other names are ignored. None of these leads out of a directory. */
  Pattern NAME = Pattern.compile("(clusters/[a-z0-9][a-z0-9.-]{0,80}/)?[a-z][a-z0-9.-]{0,80}");

  Optional<String> read(String name) throws IOException;

  void write(String name, String text) throws IOException;

  void delete(String name) throws IOException;

  /** The names of the coordinator's own files. */
  List<String> own() throws IOException;

  /** The names of the files of all clusters. */
  List<String> ofClusters() throws IOException;

  /** Moves all files of a cluster at once. */
  void renameDirectory(String from, String to) throws IOException;

  /** Says where a file is, for messages. */
  String describe(String name);
}
