<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.vexor</groupId>
    <artifactId>vexor</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>vexor-serve</artifactId>
  <name>Vexor serve</name>
  <description>The servers of a node: JSON-RPC, streams, metrics, dashboard and aggregator. Not a public API.</description>

  <properties>
    <module.name>org.vexor.serve</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-runtime</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
      <exclusions>
        <exclusion>
          <groupId>com.google.api.grpc</groupId>
          <artifactId>proto-google-common-protos</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java-util</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <classifier>${zstd.classifier}</classifier>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
