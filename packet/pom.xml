<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.vexor</groupId>
    <artifactId>vexor</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>vexor-packet</artifactId>
  <name>Vexor packet</name>
  <description>Batched UDP I/O over AF_XDP, io_uring or sockets.</description>

  <properties>
    <module.name>org.vexor.packet</module.name>
    <vexor.test.jit/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-linux</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The contract suite, for the implementations in other modules. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
