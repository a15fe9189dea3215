<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-lab</artifactId>
  <name>Quorate lab: real hosts on one machine, and the tests that run on them</name>

  <properties>
    <!-- Tests that bring up hosts need root: mvn verify -Plab, or bin/test. -->
    <tests.left.out>lab</tests.left.out>
    <tests.patience>1500</tests.patience>
    <tests.jvm>-XX:+UseSerialGC</tests.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-agent</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-coordinator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-common</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- The simulator runs on the modules' fakes. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-agent</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-coordinator</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>lab</id>
      <properties>
        <tests.left.out>soak</tests.left.out>
        <tests.patience>3000</tests.patience>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <!-- The better compiler does not pay for coordinators that run a few minutes. The long tests use it. -->
                <QUORATE_JAVA_OPTIONS>-XX:TieredStopAtLevel=1</QUORATE_JAVA_OPTIONS>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What takes too long for every build; the lab's tests, too. -->
      <id>soak</id>
      <properties>
        <tests.left.out/>
        <tests.seed/>
        <!-- One class after another. Two large labs would ask for more than two processors have, and writes would fail. -->
        <tests.jvm>-XX:+UseSerialGC -Djunit.jupiter.execution.parallel.enabled=false</tests.jvm>
        <tests.patience>28800</tests.patience>
      </properties>
    </profile>
  </profiles>
</project>
