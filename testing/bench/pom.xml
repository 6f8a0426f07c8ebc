<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>bench</artifactId>
  <description>The benchmark: a load generator that measures Quorate and Apache ZooKeeper in one run.</description>

  <dependencies>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>ensemble</artifactId>
    </dependency>
    <dependency>
      <!-- Stages the files of the server's image. The libraries that write an image are not needed for that. -->
      <groupId>dev.quorate</groupId>
      <artifactId>images</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-statistics-distribution</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- bin/benchmark uses one class path for itself and one for each server, so neither server loads the other's libraries.
             The files list libraries only. The script adds this project's classes.
             ZooKeeper uses Netty only for the TLS row, and otherwise its default NIO connection factory. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>benchmark-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>dev.quorate</excludeGroupIds>
              <!-- No logger, because the client library's logging would count toward its CPU time. -->
              <excludeArtifactIds>logback-classic,logback-core</excludeArtifactIds>
              <outputFile>${project.build.directory}/benchmark.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>quorate-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>dev.quorate,org.apache.commons,org.apache.curator,com.google,org.checkerframework</excludeGroupIds>
              <excludeArtifactIds>zookeeper,zookeeper-jute,audience-annotations,metrics-core,snappy-java,commons-io,picocli,HdrHistogram,bcpkix-jdk18on,bcprov-jdk18on,bcutil-jdk18on,netty-tcnative-boringssl-static,netty-tcnative-classes</excludeArtifactIds>
              <outputFile>${project.build.directory}/quorate.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>zookeeper-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>zookeeper,zookeeper-jute,audience-annotations,metrics-core,snappy-java,commons-io,slf4j-api,logback-classic,logback-core,netty-handler,netty-common,netty-resolver,netty-buffer,netty-transport,netty-codec-base,netty-transport-native-unix-common,netty-transport-classes-epoll,netty-transport-native-epoll</includeArtifactIds>
              <outputFile>${project.build.directory}/zookeeper.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
