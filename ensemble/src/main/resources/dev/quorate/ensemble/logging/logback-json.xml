<!-- quorate.logFormat=json: one JSON object per line. The encoder escapes line breaks. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <!-- Applies the level to io.netty too, which has a level of its own. -->
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${quorate.logback.level}</level>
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
  <logger name="io.netty" level="WARN"/>
  <root level="${quorate.logback.level}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
