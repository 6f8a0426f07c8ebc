<configuration>
  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
    <file>${quorate.log}</file>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="FILE"/></root>
</configuration>
