package io.quorate.coordinator.store;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.quorate.common.model.AgentVersion;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.common.model.Operation;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.Seed;
import io.quorate.common.model.Setting;
import java.io.IOException;
import java.io.Serial;
import java.util.List;
import java.util.function.Function;

/**
 * Converts records to JSON and back. Each component of a record becomes a field with the same name.
 *
 * <p>Reading is strict, because a record that was only partly understood would be wrong. It refuses
 * unknown fields, missing fields and values of another type. Only an {@code Optional} may be
 * missing, so that a new version of Quorate can add one to a record.
 */
public final class RecordJson {
  /**
   * Interfaces that several types of records implement. In the JSON of these records, the field
   * {@code kind} names the type.
   */
  private static final List<Class<?>> SEALED =
      List.of(Seed.class, Setting.class, Operation.Task.class, OperationOutcome.Result.class);

  private static final JsonMapper MAPPER = mapper();

  private RecordJson() {}

  public static String write(Object record) {
    try {
      return MAPPER.writeValueAsString(record);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("no JSON for " + record.getClass(), e);
    }
  }

  /**
   * Throws an {@link IllegalArgumentException} if the text is not exactly a record of this type.
   */
  public static <T> T read(String text, Class<T> type) {
    try {
      T record = MAPPER.readValue(text, type);
      if (record == null) {
        throw new IllegalArgumentException("null is no record");
      }
      return record;
    } catch (JsonProcessingException | RuntimeException | StackOverflowError e) {
      throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
    }
  }

  private static JsonMapper mapper() {
    SimpleModule names = new SimpleModule();
    addText(names, ClusterName.class, ClusterName::of);
    addText(names, HostName.class, HostName::of);
    addText(names, MemberName.class, MemberName::of);
    addText(names, EtcdVersion.class, EtcdVersion::parse);
    addText(names, AgentVersion.class, AgentVersion::parse);
    JsonMapper.Builder builder =
        JsonMapper.builder()
            .addModules(new Jdk8Module(), new JavaTimeModule(), names)
            // Use only the components. Records have other methods whose names look like getters.
            .visibility(PropertyAccessor.ALL, Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .visibility(PropertyAccessor.CREATOR, Visibility.ANY)
            // So an older version can still read a record that does not use a new component.
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(
                    JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
    for (Class<?> sealed : SEALED) {
      builder.addMixIn(sealed, WithKind.class).registerSubtypes(sealed.getPermittedSubclasses());
    }
    return builder.build();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
  private interface WithKind {}

  /** Writes and reads a type as a simple text, both as a value and as the key of a map. */
  private static <T> void addText(SimpleModule module, Class<T> type, Function<String, T> reader) {
    module.addSerializer(type, ToStringSerializer.instance);
    module.addDeserializer(type, new TextReader<>(type, reader));
    module.addKeyDeserializer(
        type,
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return reader.apply(key);
          }
        });
  }

  private static final class TextReader<T> extends StdScalarDeserializer<T> {
    @Serial private static final long serialVersionUID = 1L;
    private final transient Function<String, T> reader;

    TextReader(Class<T> type, Function<String, T> reader) {
      super(type);
      this.reader = reader;
    }

    @Override
    public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return reader.apply(parser.getText());
    }
  }
}
