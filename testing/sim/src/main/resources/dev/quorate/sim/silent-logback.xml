<!-- The trace says what members do; their logs would only cost time. -->
<configuration>
  <root level="OFF"/>
</configuration>
