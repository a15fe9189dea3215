package io.quorate.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.coordinator.files.FileDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the libraries in a package, with their versions, licences and digests (SBOM). The format is
 * CycloneDX. Maven has already made such a list for each module, which contains more.
 */
final class BillOfMaterials {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  private static final Pattern CLASSIFIER = Pattern.compile("[?&]classifier=([^&]+)");

  private final BuiltProject project;
  private final PackageRelease release;

  BillOfMaterials(BuiltProject project, PackageRelease release) {
    this.project = project;
    this.release = release;
  }

  /** Returns the list for the jars in a directory, and for the Java runtime. */
  String of(Product product, Path jars, JavaRuntime runtime) throws IOException {
    Map<String, JsonNode> known = new TreeMap<>();
    for (Program program : product.programs()) {
      for (JsonNode each : JSON.readTree(project.libraryList(program).toFile()).at("/components")) {
        known.put(fileName(each), each);
      }
    }
    ObjectNode list = JSON.createObjectNode();
    list.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
    ObjectNode metadata = list.putObject("metadata");
    metadata.put("timestamp", release.time().toString());
    describe(metadata.putObject("component"), "application", product.packageName())
        .put("version", release.version());
    ArrayNode components = list.putArray("components");
    for (Path jar : files(jars)) {
      String name = jar.getFileName().toString();
      JsonNode found = known.get(name);
      if (found != null) {
        components.add(withDigest((ObjectNode) found, jar));
      } else if (!name.startsWith("quorate-")) {
        throw new IOException("Maven's list of libraries does not contain " + name);
      }
    }
    ObjectNode java = describe(components.addObject(), "platform", "OpenJDK");
    java.put("version", runtime.version());
    java.putArray("licenses")
        .addObject()
        .put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
    return JSON.writeValueAsString(list) + "\n";
  }

  private static ObjectNode describe(ObjectNode component, String type, String name) {
    return component.put("type", type).put("name", name);
  }

  /** The digest must be that of the file in the package, which may be compiled anew. */
  private static JsonNode withDigest(ObjectNode component, Path jar) throws IOException {
    ObjectNode copy = component.deepCopy();
    copy.putArray("hashes").addObject().put("alg", "SHA-256").put("content", FileDigests.of(jar));
    return copy;
  }

  private static String fileName(JsonNode component) {
    Matcher classifier = CLASSIFIER.matcher(component.path("purl").asText());
    return "%s-%s%s.jar"
        .formatted(
            component.path("name").asText(),
            component.path("version").asText(),
            classifier.find() ? "-" + classifier.group(1) : "");
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}
