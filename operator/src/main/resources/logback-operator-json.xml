<!-- QUORATE_LOG_FORMAT=json: one JSON object per line -->
<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <!-- Applies the level to the libraries too, which have a level of their own. -->
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${quorate.logback.level:-INFO}</level>
    </filter>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withContext>false</withContext>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
    </encoder>
  </appender>
  <logger name="io.javaoperatorsdk" level="WARN"/>
  <logger name="io.fabric8" level="WARN"/>
  <!-- It warns that our own API version is an alpha, which no user can act on. -->
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR"/>
  <!-- It would log the whole spec each time a resource that cannot be decoded is copied. -->
  <logger name="io.fabric8.kubernetes.model.jackson.BeanPropertyWriterDelegate" level="ERROR"/>
  <root level="${quorate.logback.level:-INFO}">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
