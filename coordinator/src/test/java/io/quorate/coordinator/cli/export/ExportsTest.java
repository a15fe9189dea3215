package io.quorate.coordinator.cli.export;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.spec.SpecFile;
import org.junit.jupiter.api.Test;

/**
 * {@code ExportTest} in the lab gives the exports to the real programs. These are the rare
 * addresses.
 */
class ExportsTest {
  private final Exports exports =
      new Exports(
          SpecFile.require(
              """
      cluster: prod
      version: 3.5.30
      members:
        - {name: a, host: node-1, address: 10.0.0.1}
        - {name: b, host: node-2, address: 'fd00::2', ports: {client: 2479}}
        - {name: c, host: node-3, address: c.example}
      certificates: {names: [etcd.example, node-1.etcd.example, node-2.etcd.example]}
      """,
              "prod.yaml"));

  @Test
  void eachKindOfAddressHasItsRecord() {
    assertEquals(
        """
        _etcd-client-ssl._tcp.etcd.example. 300 IN SRV 0 0 2379 node-1.etcd.example.
        node-1.etcd.example. 300 IN A 10.0.0.1
        _etcd-client-ssl._tcp.etcd.example. 300 IN SRV 0 0 2479 node-2.etcd.example.
        node-2.etcd.example. 300 IN AAAA fd00::2
        _etcd-client-ssl._tcp.etcd.example. 300 IN SRV 0 0 2379 c.example.
        """,
        exports.dns("etcd.example"));
    assertEquals(
        "# etcd cluster prod\n10.0.0.1 node-1 a\nfd00::2 node-2 b\n# c has the name c.example\n",
        exports.hosts());
    assertTrue(
        exports
            .kubeadm("/pki")
            .contains(
                "      - https://[fd00::2]:2479\n      - https://c.example:2379\n    caFile: /pki/ca.crt\n"));
  }

  @Test
  void recordsThatClientsWouldRejectAreRefused() {
    Problem problem =
        assertThrows(QuorateException.class, () -> exports.dns("other.example")).problem();

    assertTrue(
        problem.remedy().endsWith("other.example, node-1.other.example, node-2.other.example"),
        problem::toString);
  }
}
