package io.quorate.coordinator.state;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.files.PrivateFiles;
import io.quorate.coordinator.store.DocumentStore;
import io.quorate.coordinator.store.StoreKey;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * An encrypted file with the whole state. It begins with its format and a random id. Then follow
 * encrypted entries, each after its length; the last one is empty. The encryption binds each entry
 * to the id and to its position. So nobody can change, remove or reorder entries, or cut off the
 * end, without the key.
 */
public record BackupFile(Path file, StoreKey key) implements WholeState {
  private static final String FORMAT = "quorate coordinator backup 1";
  private static final int LONGEST_ENTRY = 2 * DocumentStore.MOST_BYTES;

  /** The file appears only when it is complete. Returns the number of entries. */
  public long write(WholeState state) throws IOException {
    String id = UUID.randomUUID().toString();
    Path unfinished = file.resolveSibling("." + file.getFileName() + "." + id);
    AtomicLong count = new AtomicLong();
    try (FileChannel channel = PrivateFiles.create(unfinished)) {
      DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
      out.writeUTF(FORMAT);
      out.writeUTF(id);
      state.forEach((name, text) -> append(out, id + count.getAndIncrement(), name + "\n" + text));
      append(out, id + count.get(), "");
      out.flush();
      channel.force(true);
      PrivateFiles.publish(unfinished, file);
      return count.get();
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  private void append(DataOutputStream out, String position, String entry) {
    String encrypted = key.encrypt(position, entry);
    try {
      out.writeInt(encrypted.length());
      out.writeBytes(encrypted);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the whole file, and refuses with Q1328 if something is wrong with it. */
  public void verify() {
    forEach((name, text) -> {});
  }

  @Override
  public void forEach(BiConsumer<String, String> reader) {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      if (!in.readUTF().equals(FORMAT)) {
        throw new IOException("it is no backup, or one of a newer coordinator");
      }
      String id = in.readUTF();
      long count = 0;
      for (String entry = next(in, id + count); !entry.isEmpty(); entry = next(in, id + ++count)) {
        String[] parts = entry.split("\n", 2);
        reader.accept(parts[0], parts[1]);
      }
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1328, "the backup %s cannot be used".formatted(file))
              .withCause(
                  e instanceof EOFException
                      ? "it is no backup, or its end is missing"
                      : e.toString())
              .withRemedy("check --file and --key-file, or use another backup"),
          e);
    }
  }

  private String next(DataInputStream in, String position) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > LONGEST_ENTRY) {
      throw new IOException("it is damaged");
    }
    byte[] entry = new byte[length];
    in.readFully(entry);
    return key.decrypt(position, new String(entry, StandardCharsets.US_ASCII))
        .orElseThrow(() -> new IOException("it was made with another key, or is damaged"));
  }
}
