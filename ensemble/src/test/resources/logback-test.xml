<!-- Logs enough to diagnose a failed test, without a line for every request. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.zookeeper" level="WARN"/>
  <!-- ZooKeeper's server logs a stack trace for each invalid request of the differential test. -->
  <logger name="org.apache.zookeeper.server" level="OFF"/>
  <logger name="org.apache.zookeeper.CreateMode" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <!-- The storage tests recover from thousands of damaged disks. -->
  <logger name="dev.quorate.ensemble.storage" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
</configuration>
