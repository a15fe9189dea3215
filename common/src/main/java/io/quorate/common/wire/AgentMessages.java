package io.quorate.common.wire;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.wire.v1.HostReport;
import io.quorate.common.wire.v1.OperationOutcome;
import io.quorate.common.wire.v1.Pong;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Limits what an agent may send in its session and at the start of a tunnel. A host can be hostile,
 * so the coordinator {@link #check checks} each message before it uses anything in it. An agent
 * {@link #shortenToLimits changes} its messages so that they keep to the limits before it sends
 * them.
 *
 * <p>The rules depend only on the type and the name of a field. So they also apply to every new
 * field:
 *
 * <ol>
 *   <li>A list has at most {@value #MOST} elements.
 *   <li>A text has at most {@value #LONGEST} characters and no control characters. Lines of logs
 *       may contain control characters, and up to {@value #LOG} characters.
 *   <li>{@code sha256} is 64 hexadecimal digits, or empty.
 *   <li>{@code millis} is a time between 1970 and 9999. Other numbers are finite and not negative.
 *       There are two exceptions: a 64-bit number may be -1, which means that it is unknown, and an
 *       exit code can be any number.
 * </ol>
 */
public final class AgentMessages {
  private static final int MOST = 1_000;
  private static final int LONGEST = 4_096;
  private static final int LOG = 512 * 1024;
  private static final long YEAR_10000 = 253_402_300_800_000L;
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
  private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{64})?");

  /** Texts that may be long and contain control characters. */
  private static final Set<FieldDescriptor> LOGS =
      Set.of(
          HostReport.Failure.getDescriptor()
              .findFieldByNumber(HostReport.Failure.LAST_LINES_FIELD_NUMBER),
          OperationOutcome.LogText.getDescriptor()
              .findFieldByNumber(OperationOutcome.LogText.TEXT_FIELD_NUMBER));

  /** Numbers that may have any value. A nonce comes back as the coordinator sent it. */
  private static final Set<FieldDescriptor> ANY =
      Set.of(
          HostReport.Failure.getDescriptor()
              .findFieldByNumber(HostReport.Failure.EXIT_CODE_FIELD_NUMBER),
          Pong.getDescriptor().findFieldByNumber(Pong.NONCE_FIELD_NUMBER));

  private AgentMessages() {}

  /** Throws Q1319 with the name of the field if the message exceeds a limit. */
  public static void check(Message message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        int count = message.getRepeatedFieldCount(field);
        if (count > MOST) {
          throw wrong(field, "more than %d elements".formatted(MOST));
        }
        for (int i = 0; i < count; i++) {
          checkOne(field, message.getRepeatedField(field, i));
        }
      } else if (!field.hasPresence() || message.hasField(field)) {
        checkOne(field, message.getField(field));
      }
    }
  }

  private static void checkOne(FieldDescriptor field, Object value) {
    if (value instanceof Message message) {
      check(message);
    } else if (!conforming(field, value).equals(value)) {
      throw wrong(field, "an impossible value");
    }
  }

  private static RuntimeException wrong(FieldDescriptor field, String what) {
    return Problem.of(Code.Q1319, "the agent sent %s in '%s'".formatted(what, field.getFullName()))
        .withRemedy(
            "upgrade the agent; if it is up to date, check whether somebody else controls its host")
        .asException();
  }

  /**
   * Returns the same message within the limits. Texts and lists are shortened. Impossible values
   * are replaced by possible ones.
   */
  @SuppressWarnings("unchecked") // the result has the type of the argument
  public static <T extends Message> T shortenToLimits(T message) {
    try {
      check(message); // much faster than a copy
      return message;
    } catch (QuorateException exceeded) {
      return (T) conformAll(message);
    }
  }

  private static Message conformAll(Message message) {
    Message.Builder builder = message.toBuilder();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      FieldDescriptor name = field.getKey();
      if (field.getValue() instanceof List<?> list) {
        List<Object> some = new ArrayList<>();
        list.stream().limit(MOST).forEach(value -> some.add(conformOne(name, value)));
        builder.setField(name, some);
      } else {
        builder.setField(name, conformOne(name, field.getValue()));
      }
    }
    return builder.build();
  }

  private static Object conformOne(FieldDescriptor field, Object value) {
    return value instanceof Message message ? conformAll(message) : conforming(field, value);
  }

  /** Returns the value itself if it is within the limits, and otherwise a similar one that is. */
  private static Object conforming(FieldDescriptor field, Object value) {
    return switch (value) {
      case String text when LOGS.contains(field) ->
          text.length() <= LOG ? text : text.substring(text.length() - LOG);
      case String text when field.getName().endsWith("sha256") ->
          DIGEST.matcher(text).matches() ? text : "";
      case String text -> {
        String plain = CONTROL.matcher(text).replaceAll(" ");
        yield plain.length() <= LONGEST ? plain : plain.substring(0, LONGEST);
      }
      case Number number when ANY.contains(field) -> number;
      case Long time when field.getName().endsWith("_millis") ->
          Math.clamp(time, 0L, YEAR_10000 - 1);
      case Long whole -> Math.max(-1L, whole);
      case Integer whole -> Math.max(0, whole);
      case Double real -> Double.isFinite(real) && real >= 0 ? real : Double.valueOf(0);
      default -> value;
    };
  }
}
