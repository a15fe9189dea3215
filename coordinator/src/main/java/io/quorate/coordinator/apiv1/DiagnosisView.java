package io.quorate.coordinator.apiv1;

import java.util.List;

/**
 * What is wrong with a cluster.
 *
 * @param notExamined what the diagnosis could not look at
 */
public record DiagnosisView(
    String cluster, List<Conclusion> conclusions, List<String> notExamined) {
  public DiagnosisView {
    conclusions = List.copyOf(conclusions);
    notExamined = List.copyOf(notExamined);
  }

  public record Conclusion(
      String code, String sentence, List<String> evidence, List<String> remedies) {
    public Conclusion {
      evidence = List.copyOf(evidence);
      remedies = List.copyOf(remedies);
    }
  }
}
