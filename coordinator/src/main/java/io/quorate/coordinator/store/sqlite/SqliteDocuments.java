package io.quorate.coordinator.store.sqlite;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.coordinator.store.DocumentStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Stores the documents in one table of an SQLite file. */
final class SqliteDocuments implements DocumentStore {
  /** The version of the tables. A file with a higher version was written by a newer coordinator. */
  private static final int FORMAT = 1;

  private static final String TABLES =
      """
      CREATE TABLE documents (
        key TEXT NOT NULL UNIQUE,
        version INTEGER NOT NULL,
        text TEXT NOT NULL
      ) STRICT;
      CREATE TRIGGER audit_is_not_changed BEFORE UPDATE ON documents
        WHEN OLD.key GLOB 'audit/[0-9]*'
        BEGIN SELECT RAISE(ABORT, 'the audit trail is append only'); END;
      CREATE TRIGGER audit_is_not_deleted BEFORE DELETE ON documents
        WHEN OLD.key GLOB 'audit/[0-9]*'
        BEGIN SELECT RAISE(ABORT, 'the audit trail is append only'); END;
      PRAGMA user_version = %d;
      """
          .formatted(FORMAT);

  /**
   * Matches SQLite's messages about a value of a wrong type. Only that one document cannot be read,
   * so the file does not count as damaged.
   */
  private static final Pattern WRONG_VALUE =
      Pattern.compile("(NULL|non-\\w+) value in \\w+\\.\\w+");

  /**
   * Higher than all real versions, but so low that adding to it cannot overflow. Higher versions in
   * the file are ignored.
   */
  private static final long LARGEST = 1L << 53;

  /**
   * Reads any value in the column as a text. A text that is longer than a commit allows was not
   * written by a coordinator, and is read as an empty one.
   */
  private static final String TEXT =
      "CASE WHEN octet_length(text) <= %d THEN CAST(text AS TEXT) ELSE '' END"
          .formatted(MOST_BYTES);

  /**
   * Gives a new key to each document whose key is not valid. Otherwise the coordinator could
   * neither read nor replace the document.
   */
  private static final String MEND_KEYS =
      """
      UPDATE documents SET key = 'unreadable/' || rowid
        WHERE coalesce(key, '') NOT GLOB 'audit/[0-9]*'
          AND (typeof(key) <> 'text' OR length(key) NOT BETWEEN 1 AND 300
            OR key GLOB '*[^-A-Za-z0-9._/]*');
      """;

  final Database database;
  private final AutoCloseable lock;

  /** The version of the last commit. Only the thread that writes uses it. */
  private long version;

  /**
   * @param lock is closed together with this store
   */
  SqliteDocuments(Path file, AutoCloseable lock) {
    this.database = Database.open(file, connection -> prepare(connection, file));
    this.lock = lock;
  }

  private boolean prepare(Connection connection, Path file) throws SQLException {
    int format = (int) number(connection, "PRAGMA user_version");
    if (format > FORMAT) {
      throw refusal(file, "was written by a newer coordinator", "run the newer coordinator")
          .asException();
    }
    refuseDamage(connection, file);
    if (format == 0) {
      if (number(connection, "SELECT count(*) FROM sqlite_schema") > 0) {
        throw refusal(
                file,
                "was written by a version from before the first release, and cannot be read",
                "move the data directory away, start with a new one, and join the hosts again")
            .asException();
      }
      Database.run(connection, "BEGIN IMMEDIATE; " + TABLES + " COMMIT;");
    } else {
      Database.run(connection, MEND_KEYS);
    }
    version = number(connection, "SELECT max(version) FROM documents WHERE version < " + LARGEST);
    return true;
  }

  static void readAll(Path file, BiConsumer<String, String> reader) {
    try (Connection connection = Database.connect(file, true)) {
      if (number(connection, "PRAGMA user_version") != FORMAT) {
        throw refusal(file, "was written by another version", "use that version").asException();
      }
      try (PreparedStatement statement =
              connection.prepareStatement(
                  "SELECT key, %s FROM documents ORDER BY key".formatted(TEXT));
          ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          reader.accept(rows.getString(1), Objects.requireNonNullElse(rows.getString(2), ""));
        }
      }
    } catch (SQLException e) {
      throw Database.failed(file, e);
    }
  }

  private static Problem refusal(Path file, String why, String remedy) {
    return Problem.of(Code.Q1315, "the store %s %s".formatted(file, why))
        .withState("nothing was changed")
        .withRemedy(remedy);
  }

  private static void refuseDamage(Connection connection, Path file) throws SQLException {
    List<String> found = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement("PRAGMA quick_check(10000)");
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        String line = String.valueOf(rows.getString(1));
        if (!line.equals("ok") && !WRONG_VALUE.matcher(line).matches()) {
          found.add(line);
        }
      }
    }
    if (!found.isEmpty()) {
      throw refusal(
              file, "is damaged", "stop the coordinator and restore a backup of its data directory")
          .withCause(String.join("; ", found.subList(0, Math.min(3, found.size()))))
          .asException();
    }
  }

  private static long number(Connection connection, String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? rows.getLong(1) : 0;
    }
  }

  @Override
  public Optional<Document> get(String key) {
    return first(key, key + "\0", 1).stream().findFirst();
  }

  @Override
  public List<Document> first(String from, String before, int limit) {
    return read("ORDER BY key LIMIT ?", from, before, limit);
  }

  @Override
  public List<Document> last(String from, String before, int limit) {
    return read("ORDER BY key DESC LIMIT ?", from, before, limit);
  }

  private List<Document> read(String order, String from, String before, int limit) {
    return database.read(
        connection -> {
          try (PreparedStatement statement =
              connection.prepareStatement(
                  "SELECT key, version, %s FROM documents WHERE key >= ? AND key < ? %s"
                      .formatted(TEXT, order))) {
            statement.setString(1, from);
            statement.setString(2, before);
            statement.setInt(3, limit);
            try (ResultSet rows = statement.executeQuery()) {
              List<Document> found = new ArrayList<>();
              while (rows.next()) {
                found.add(
                    new Document(
                        rows.getString(1),
                        rows.getLong(2),
                        Objects.requireNonNullElse(rows.getString(3), "")));
              }
              return found;
            }
          }
        });
  }

  @Override
  public long commit(List<Write> writes, Map<String, Long> expectedVersions) {
    return database.write(
        connection -> {
          for (Map.Entry<String, Long> expected : expectedVersions.entrySet()) {
            if (version(connection, expected.getKey()) != expected.getValue()) {
              throw Problem.of(
                      Code.Q1315,
                      "another process has changed %s in the store".formatted(expected.getKey()))
                  .withState("nothing was changed")
                  .withRemedy("make sure that only one coordinator uses the store, and restart it")
                  .asException();
            }
          }
          version++;
          for (Write write : writes) {
            write(connection, write, version);
          }
          return version;
        });
  }

  private static long version(Connection connection, String key) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT version FROM documents WHERE key = ?")) {
      statement.setString(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? rows.getLong(1) : 0;
      }
    }
  }

  private static void write(Connection connection, Write write, long version) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            write.text().isEmpty()
                ? "DELETE FROM documents WHERE key = ?"
                : """
                INSERT INTO documents (key, version, text) VALUES (?, ?, ?)
                ON CONFLICT (key) DO UPDATE SET version = excluded.version, text = excluded.text
                """)) {
      statement.setString(1, write.key());
      if (write.text().isPresent()) {
        statement.setLong(2, version);
        statement.setString(3, write.text().get());
      }
      int unused = statement.executeUpdate();
    }
  }

  @Override
  public void close() {
    try (lock) {
      database.close();
    } catch (Exception e) {
      throw new IllegalStateException("the store cannot be closed", e);
    }
  }
}
