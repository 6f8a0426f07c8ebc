<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>e2e</artifactId>
  <description>End-to-end tests: real processes, real clients, and the operator on the local cluster and on Kubernetes.</description>

  <properties>
    <!-- While one test waits for an election or a timeout, another can use the CPU. -->
    <forkCount>2</forkCount>
    <!-- Also with -Pfull, where the optimizing compiler would take CPU from the members that are timed. -->
    <test.jit.level>1</test.jit.level>
    <!-- All tests here start processes, so plain `mvn verify` runs only those tagged as smoke tests. -->
    <e2e.tier>smoke</e2e.tier>
    <e2e.kubernetes.tier>lifecycle</e2e.kubernetes.tier>
    <!-- Leaves only the tests on Kubernetes. -->
    <e2e.local.skip>false</e2e.local.skip>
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
      <groupId>dev.quorate</groupId>
      <artifactId>localcluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>cli</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only orders the build: the tarball, the images and the packaged chart must exist first. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>dist</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
      <!-- zkCli needs it, but ZooKeeper does not declare it. -->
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
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>crd-generator-api-v2</artifactId>
      <scope>test</scope>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <quorate.archive>${project.build.directory}/member-tests.jsa</quorate.archive>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <groups>(${test.tier}) &amp; (${e2e.tier})</groups>
              <skipTests>${e2e.local.skip}</skipTests>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>ci</id>
      <properties>
        <!-- CI runs the life cycle on Kubernetes instead. -->
        <e2e.tier>!lifecycle</e2e.tier>
      </properties>
    </profile>
    <profile>
      <id>named-tests</id>
      <activation>
        <property><name>test</name></property>
      </activation>
      <properties>
        <e2e.tier>any() | none()</e2e.tier>
        <e2e.kubernetes.tier>cluster</e2e.kubernetes.tier>
      </properties>
    </profile>
    <profile>
      <id>full</id>
      <properties>
        <e2e.tier>!timed</e2e.tier>
        <e2e.kubernetes.tier>cluster</e2e.kubernetes.tier>
        <!-- The failpoint tests kill hundreds of operators, whose leftover threads would disturb later tests. -->
        <reuseForks>false</reuseForks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <!-- Tests that check a duration run alone. -->
                <id>timed</id>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>timed</groups>
                  <skipTests>${e2e.local.skip}</skipTests>
                  <forkCount>1</forkCount>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs scenarios on a real Kubernetes. -->
      <id>kubernetes</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>kubernetes</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>(${test.tier}) &amp; (${e2e.kubernetes.tier})</groups>
                  <!-- All classes share one Kubernetes, which lives as long as this JVM. -->
                  <forkCount>1</forkCount>
                  <reuseForks>true</reuseForks>
                  <reportNameSuffix>kubernetes</reportNameSuffix>
                  <systemPropertyVariables>
                    <quorate.cluster>kubernetes</quorate.cluster>
                    <quorate.test.image>quorate/ensemble:${project.version}</quorate.test.image>
                    <quorate.test.toolsImage>quorate/tools:${project.version}</quorate.test.toolsImage>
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
