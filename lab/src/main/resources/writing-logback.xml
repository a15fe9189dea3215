<configuration>
  <!-- Standard output carries the summary. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Otherwise 10,000 modelled hosts would each report a failover. -->
  <logger name="io.quorate.agent.session.CoordinatorLink" level="error"/>
  <root level="warn">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
