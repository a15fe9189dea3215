package io.quorate.coordinator.state;

import static io.quorate.coordinator.store.etcd.EtcdDocuments.PKI;
import static io.quorate.coordinator.store.etcd.EtcdDocuments.RECORDS;

import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.KeyDirectory;
import io.quorate.coordinator.pki.KeyDocuments;
import io.quorate.coordinator.pki.KeyFiles;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.DocumentStore.Document;
import io.quorate.coordinator.store.DocumentStore.Write;
import io.quorate.coordinator.store.etcd.ControlKeys;
import io.quorate.coordinator.store.etcd.EtcdDocuments;
import io.quorate.coordinator.store.etcd.EtcdStore;
import io.quorate.coordinator.store.sqlite.SqliteStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * All records and certificate authorities of a coordinator, at one moment. Releases and snapshots
 * are not a part of it.
 */
public interface WholeState {

  /** Passes on each name and its text. A name begins with {@code records/} or {@code pki/}. */
  void forEach(BiConsumer<String, String> reader) throws IOException;

  /** The records come first, because an authority exists before a record refers to it. */
  static WholeState inSqlite(CoordinatorDirectory data) {
    return reader -> {
      SqliteStore.readAll(data.path(), (key, text) -> reader.accept(RECORDS + key, text));
      readAuthorities(new KeyDirectory(data.pki()), reader);
    };
  }

  static WholeState inEtcd(EtcdStore store, ControlKeys moment) {
    return reader -> {
      DocumentStore records = store.documentsAt(moment, RECORDS);
      List<Document> page = records.first("", "~", DocumentStore.MOST_WRITES);
      while (!page.isEmpty()) {
        page.stream()
            .filter(document -> !isForgedLogEntry(document))
            .forEach(document -> reader.accept(RECORDS + document.key(), document.text()));
        page = records.first(page.getLast().key() + "\0", "~", DocumentStore.MOST_WRITES);
      }
      readAuthorities(new KeyDocuments(store.documentsAt(moment, PKI)), reader);
    };
  }

  /**
   * Such an entry could claim the last number of its log, and so block the log in the next store,
   * too.
   */
  private static boolean isForgedLogEntry(Document document) {
    return document.text().equals(EtcdDocuments.UNREADABLE)
        && document.key().matches("(audit|event)/.*");
  }

  private static void readAuthorities(KeyFiles files, BiConsumer<String, String> reader)
      throws IOException {
    List<String> own = files.own();
    for (String name : Stream.concat(own.stream(), files.ofClusters().stream()).toList()) {
      if (!name.equals(Authorities.SERVER_FILE)) {
        reader.accept(
            PKI + name,
            files.read(name).orElseThrow(() -> new IOException(name + " has just been removed")));
      }
    }
    if (!own.equals(files.own())) {
      throw new IOException("the coordinator's authorities have just changed");
    }
  }

  /** Takes many commits, so nobody may use the target before this has returned. */
  default void copyTo(DocumentStore records, KeyFiles authorities) throws IOException {
    List<Write> batch = new ArrayList<>();
    Map<String, String> files = new TreeMap<>();
    forEach(
        (name, text) -> {
          if (name.startsWith(RECORDS)) {
            batch.add(new Write(name.substring(RECORDS.length()), Optional.of(text)));
            if (!DocumentStore.fits(batch)) {
              List<Write> full = batch.subList(0, batch.size() - 1);
              records.commit(full, Map.of());
              full.clear();
            }
          } else if (name.startsWith(PKI)
              && KeyFiles.NAME.matcher(name.substring(PKI.length())).matches()) {
            files.put(name.substring(PKI.length()), text);
          }
        });
    records.commit(batch, Map.of());
    for (Map.Entry<String, String> file : files.entrySet()) {
      authorities.write(file.getKey(), file.getValue());
    }
  }
}
