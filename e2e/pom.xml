<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2e</artifactId>
  <description>The local cluster, the quickstart, and the scenarios that run on it and on Kubernetes.</description>

  <properties>
    <!-- while one test waits, for an election or a timeout, another one has the processor -->
    <forkCount>2</forkCount>
    <!-- much code that runs briefly: the second compiler would take more CPU time than it saves, from the members, too -->
    <test.jit.level>1</test.jit.level>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>ensemble</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>operator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>sim</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>cel</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- zkCli needs it and does not bring it -->
      <groupId>commons-cli</groupId>
      <artifactId>commons-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers-k3s</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <quorate.archive>${project.build.directory}/member-tests.jsa</quorate.archive>
            <quorate.classes>${maven.multiModuleProjectDirectory}/images/src/main/resources/dev/quorate/images/ensemble.classes</quorate.classes>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- bin/quickstart starts from this class path -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>quickstart-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/quickstart.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <!-- hundreds of operators that were killed half way leave threads behind, which would disturb other tests -->
        <reuseForks>false</reuseForks>
        <!-- the long forms say how long clients waited -->
        <forkCount>1</forkCount>
      </properties>
    </profile>
    <profile>
      <!-- the scenarios a second time, on a real Kubernetes -->
      <id>kubernetes</id>
      <dependencies>
        <!-- built before, and no part of the class path -->
        <dependency>
          <groupId>dev.quorate</groupId>
          <artifactId>images</artifactId>
          <version>${project.version}</version>
          <scope>provided</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <!-- the longest scenarios run once, there -->
                  <excludedGroups>longest</excludedGroups>
                </configuration>
              </execution>
              <execution>
                <id>kubernetes</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>cluster</groups>
                  <!-- one Kubernetes for all classes: it lives as long as the JVM that started it -->
                  <forkCount>1</forkCount>
                  <reuseForks>true</reuseForks>
                  <reportNameSuffix>kubernetes</reportNameSuffix>
                  <systemPropertyVariables>
                    <quorate.cluster>kubernetes</quorate.cluster>
                    <quorate.full>true</quorate.full>
                    <quorate.test.image>quorate/ensemble:${project.version}</quorate.test.image>
                    <quorate.test.operatorImage>quorate/operator:${project.version}</quorate.test.operatorImage>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
