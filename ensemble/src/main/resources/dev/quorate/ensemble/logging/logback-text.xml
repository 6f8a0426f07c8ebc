<!-- quorate.logFormat=text: one line per event. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <!-- Applies the level to io.netty too, which has a level of its own. -->
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${quorate.logback.level}</level>
    </filter>
    <encoder>
      <!-- Control characters and line separators become a space in the message and " | " in the stack trace,
           so text from a client cannot forge a line. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0}: %replace(%msg){'[\p{Cc}\p{Zl}\p{Zp}]+', ' '}%replace(%replace( %ex){'\s+\z', ''}){'[\p{Cc}\p{Zl}\p{Zp}]+', ' | '}%nopex%n</pattern>
    </encoder>
  </appender>
  <logger name="io.netty" level="WARN"/>
  <root level="${quorate.logback.level}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
