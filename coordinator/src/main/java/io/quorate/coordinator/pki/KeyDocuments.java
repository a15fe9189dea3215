package io.quorate.coordinator.pki;

import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.DocumentStore.Write;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the certificate authorities in etcd, where all documents are encrypted. */
public record KeyDocuments(DocumentStore documents) implements KeyFiles {
  private static final String END = "~";

  @Override
  public Optional<String> read(String name) {
    return documents.get(name).map(Document::text);
  }

  @Override
  public void write(String name, String text) {
    documents.commit(List.of(new Write(name, Optional.of(text))), Map.of());
  }

  @Override
  public void delete(String name) {
    documents.commit(List.of(new Write(name, Optional.empty())), Map.of());
  }

  @Override
  public List<String> own() {
    return Stream.concat(between("", CLUSTERS), between(CLUSTERS + END, END))
        .filter(KeyDocuments::isGenuine)
        .map(Document::key)
        .toList();
  }

  @Override
  public List<String> ofClusters() {
    return between(CLUSTERS, CLUSTERS + END)
        .filter(it -> isGenuine(it) || it.key().endsWith(".pem"))
        .map(Document::key)
        .toList();
  }

  /** Forged documents must not count, because the mere name of a file can remove an authority. */
  private static boolean isGenuine(Document document) {
    return !document.text().equals(EtcdDocuments.UNREADABLE);
  }

  private Stream<Document> between(String from, String before) {
    return documents.first(from, before, Integer.MAX_VALUE).stream()
        .filter(it -> NAME.matcher(it.key()).matches());
  }

  @Override
  public void renameDirectory(String from, String to) {
    List<Write> writes = new ArrayList<>();
    for (Document file : between(from + "/", from + "/" + END).toList()) {
      writes.add(new Write(file.key(), Optional.empty()));
      writes.add(new Write(to + file.key().substring(from.length()), Optional.of(file.text())));
    }
    documents.commit(writes, Map.of());
  }

  @Override
  public String describe(String name) {
    return "pki/" + name + " in the store";
  }
}
