package io.quorate.coordinator.store.sqlite;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * Opens an SQLite file with two connections. Each has its own thread.
 *
 * <ul>
 *   <li>One connection writes, one transaction at a time. A transaction is on the disk before the
 *       caller gets its result.
 *   <li>The other connection reads. Each read sees one committed state, and never waits for writes
 *       to a slow disk.
 * </ul>
 *
 * The threads are platform threads. A virtual thread that waits for the disk inside SQLite would
 * block its carrier thread.
 */
final class Database implements AutoCloseable {
  private final Path file;
  private final ConnectionThread writing;
  private final ConnectionThread reading;

  private Database(Path file, ConnectionThread writing, ConnectionThread reading) {
    this.file = file;
    this.writing = writing;
    this.reading = reading;
  }

  interface Work<T extends @Nullable Object> {
    T on(Connection connection) throws SQLException;
  }

  /**
   * Opens a file, which must exist but may be empty.
   *
   * @param prepare creates the tables before anybody reads
   */
  static Database open(Path file, Work<?> prepare) {
    ConnectionThread writing = null;
    ConnectionThread reading = null;
    try {
      writing = new ConnectionThread("quorate-store-write", connect(file, false));
      Object unused = writing.run(prepare);
      reading = new ConnectionThread("quorate-store-read", connect(file, true));
      return new Database(file, writing, reading);
    } catch (SQLException e) {
      if (writing != null) {
        writing.close();
      }
      throw failed(file, e);
    } catch (RuntimeException e) {
      if (writing != null) {
        writing.close();
      }
      throw e;
    }
  }

  /**
   * Runs the work in one transaction, which is on the disk when this method returns. If the work
   * throws an exception, nothing is written.
   */
  <T extends @Nullable Object> T write(Work<T> work) {
    return on(writing, "BEGIN IMMEDIATE", work);
  }

  /** Runs work that only reads. It sees one consistent state. */
  <T extends @Nullable Object> T read(Work<T> work) {
    return on(reading, "BEGIN", work);
  }

  @Override
  public void close() {
    reading.close();
    writing.close();
  }

  private <T extends @Nullable Object> T on(ConnectionThread lane, String begin, Work<T> work) {
    try {
      return transaction(lane, begin, work);
    } catch (SQLException e) {
      throw failed(file, e);
    }
  }

  private static <T extends @Nullable Object> T transaction(
      ConnectionThread lane, String begin, Work<T> work) throws SQLException {
    return lane.run(
        connection -> {
          run(connection, begin);
          try {
            T result = work.on(connection);
            run(connection, "COMMIT");
            return result;
          } catch (SQLException | RuntimeException | Error e) {
            rollBack(connection, e);
            throw e;
          }
        });
  }

  /**
   * Ends the transaction without its changes. After some failures, for example a full disk, SQLite
   * has already done so by itself. Then this statement fails, which does no harm.
   */
  private static void rollBack(Connection connection, Throwable reason) {
    try {
      run(connection, "ROLLBACK");
    } catch (SQLException e) {
      reason.addSuppressed(e);
    }
  }

  /** Runs one or several statements that have no parameters. */
  static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  static Connection connect(Path file, boolean readOnly) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
    config.enforceForeignKeys(true);
    // Only a person who uses sqlite3 can block the file. Another coordinator cannot: see
    // DirectoryLock.
    config.setBusyTimeout(10_000);
    Connection connection = config.createConnection("jdbc:sqlite:" + file);
    if (readOnly) {
      run(connection, "PRAGMA query_only = ON");
    }
    return connection;
  }

  static QuorateException failed(Path file, SQLException cause) {
    return new QuorateException(
        Problem.of(Code.Q1315, "the store %s cannot be read or written".formatted(file))
            .withCause(String.valueOf(cause.getMessage()))
            .withState("nothing was changed")
            .withRemedy("df -h %s".formatted(file.getParent())),
        cause);
  }

  /** A connection, and the only thread that uses it. */
  private static final class ConnectionThread implements AutoCloseable {
    private final Connection connection;
    private final ExecutorService executor;

    ConnectionThread(String name, Connection connection) {
      this.connection = connection;
      this.executor =
          Executors.newSingleThreadExecutor(
              work -> Thread.ofPlatform().name(name).daemon().unstarted(work));
    }

    <T extends @Nullable Object> T run(Work<T> work) throws SQLException {
      Future<T> answer;
      try {
        answer = executor.submit(() -> work.on(connection));
      } catch (RejectedExecutionException e) {
        throw new SQLException("the store is closed", e);
      }
      try {
        return uninterrupted(answer);
      } catch (ExecutionException e) {
        throw rethrown(e);
      }
    }

    /**
     * Waits for the result even if the calling thread is interrupted. Otherwise the caller would
     * not know whether its write has happened.
     */
    private static <T extends @Nullable Object> T uninterrupted(Future<T> answer)
        throws ExecutionException {
      boolean interrupted = false;
      try {
        while (true) {
          try {
            return answer.get();
          } catch (InterruptedException e) {
            interrupted = true;
          }
        }
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    /**
     * Throws exceptions and errors of the work again as they are, and returns others as an {@link
     * SQLException}. An exception of the work also gets the stack trace of the calling thread.
     */
    private static SQLException rethrown(ExecutionException e) throws SQLException {
      Throwable cause = e.getCause();
      if (cause instanceof RuntimeException known) {
        known.addSuppressed(new CalledFrom());
        throw known;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      if (cause instanceof SQLException known) {
        return known;
      }
      return new SQLException(cause);
    }

    @Override
    public void close() {
      try {
        run(
            c -> {
              c.close();
              return true;
            });
      } catch (SQLException e) {
        throw new IllegalStateException("the store cannot be closed", e);
      } finally {
        executor.shutdown();
      }
    }
  }

  private static final class CalledFrom extends Exception {
    private static final long serialVersionUID = 1L;

    CalledFrom() {
      super("called from here");
    }
  }
}
